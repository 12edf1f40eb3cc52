// One client of the cluster and the loop it runs on.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cluster/ancestry.hpp"
#include "cli/lockctl/cluster/history_recorder.hpp"
#include "net/client/client_driver.hpp"

namespace boost::asio {
class io_context;
}

namespace lockctl {

// The endpoints belong to several clusters: what one of them grants, another may have given away. Ends the
// program, which has asked for nothing yet, with cli::kMixture.
struct ClusterMismatch {
  std::string why;
};
// For ClientDriver::on_mismatch.
[[noreturn]] void throw_mismatch(const std::string& why);

// Of a session that runs under no other. `doing` as for ClusterClient.
client::Config config_of(const std::vector<std::string>& endpoints, lock::Millis session_ttl,
                         const std::string& doing);

class ClusterClient {
 public:
  // `doing` goes into what others see as the holder: host, pid, doing. The session enters the holds of what
  // this process runs under (ancestry.hpp), and the detached one whose token is shown.
  ClusterClient(std::vector<std::string> endpoints, lock::Millis session_ttl, const std::string& doing,
                std::optional<lock::Token> shown = {});
  ~ClusterClient();

  boost::asio::io_context& io() { return *io_; }
  net::ClientDriver& driver() { return driver_; }
  const std::vector<std::string>& endpoints() const { return endpoints_; }
  // What this process runs under.
  const client::AncestryMap& ancestry() const { return ancestry_; }

  // As driver().begin(), and recorded for --history; but a stale read promises nothing that could be judged.
  client::CallId begin(client::Question question, std::optional<base::Duration> within,
                       net::ClientDriver::OnFinished finished, net::ClientDriver::OnProgress progress = {},
                       lock::Consistency consistency = lock::Consistency::linearizable,
                       net::ClientDriver::OnNoticed noticed = {});
  // Runs the loop until the answer is there.
  client::Finished ask(client::Question question, std::optional<base::Duration> within,
                       lock::Consistency consistency = lock::Consistency::linearizable);
  // Ends the session, where there is one, so that nothing of it lingers for its ttl; gives up soon.
  void close();

 private:
  std::unique_ptr<boost::asio::io_context> io_;
  std::vector<std::string> endpoints_;
  client::AncestryMap ancestry_;
  std::string leader_;  // empty: none has answered
  std::vector<lock::Location> locations_;  // that it began with
  net::ClientDriver driver_;
  HistoryRecorder history_;
};

constexpr lock::Millis kSessionTtl{15'000};

}  // namespace lockctl
