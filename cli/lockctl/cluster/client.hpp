// One client of the cluster and the loop it runs on.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cluster/history_recorder.hpp"
#include "cli/lockctl/script/local_shell.hpp"
#include "cli/lockctl/script/script.hpp"
#include "net/client/client_driver.hpp"
#include "net/client/event_loop.hpp"

namespace boost::asio {
class io_context;
}

namespace lockctl {

// The endpoints belong to several clusters: what one of them grants, another may have given away. Ends the
// program, which has asked for nothing yet, with cli::kMixture.
struct ClusterMismatch {
  std::string why;
};
// Thrown if every reachable server refuses the client's certificate before any has replied.
struct CertificateRefused {
  std::string why;
};
// For ClientDriver::on_mismatch.
[[noreturn]] void throw_mismatch(const std::string& why);

// Of a session that runs under no other. `doing` as for ClusterClient.
client::Config config_of(const std::vector<std::string>& endpoints, lock::Millis session_ttl,
                         const std::string& doing);

// Returns a hash of the endpoints and of this process's credentials.
std::uint64_t client_hash(const std::vector<std::string>& endpoints);

struct SessionOptions {
  std::optional<lock::Token> shown = {};   // a detached hold that the session re-acquires
  std::vector<lock::Token> excluded = {};  // inherited holds that it does not
  std::optional<pid_t> pid = {};           // Other clients see this instead of the id of this process.
  // The names that it may wait for, if all are known. See add_plain_holds_beside().
  std::vector<std::string> wanted = {};
  bool is_nested = true;  // Otherwise it runs under nothing.
};

// As a Driver it records its calls for --history, except stale reads. Those through driver() are not
// recorded.
class ClusterClient : public client::Driver {
 public:
  // `doing` goes into what others see as the holder: host, pid, doing. The session enters the holds of what
  // this process runs under (script/script.hpp).
  ClusterClient(std::vector<std::string> endpoints, lock::Millis session_ttl, const std::string& doing,
                const SessionOptions& options = {});
  ~ClusterClient() override;

  boost::asio::io_context& io() { return *io_; }
  client::EventLoop& loop() { return loop_; }
  net::ClientDriver& driver() { return driver_; }
  const std::vector<std::string>& endpoints() const { return endpoints_; }
  // What this process runs under.
  const client::AncestryMap& ancestry() const { return ancestry_; }

  void give_up(client::CallId call) override { driver_.give_up(call); }
  void on_lost(OnLost lost) override { driver_.on_lost(std::move(lost)); }
  const client::Client& protocol() const override;

  void run_until(const bool& is_done);
  // Calls `begin_step` with a callback, and runs the loop until that is called.
  void await(const std::function<void(std::function<void()>)>& begin_step);
  // Does the same for a callback that receives a result, and returns the result.
  template <class Result, class BeginStep>
  Result await_result(const BeginStep& begin_step) {
    std::optional<Result> result;
    await([&](const std::function<void()>& done) {
      begin_step([&result, done](const Result& its) {
        result = its;
        done();
      });
    });
    return std::move(*result);
  }
  // Runs the loop until the answer is there.
  client::Finished ask(client::Question question, std::optional<base::Duration> within,
                       lock::Consistency consistency = lock::Consistency::linearizable);
  // Each of its requests may take `within`.
  ShellServers for_shell(base::Duration within) {
    return {[this, within](client::Question question) { return ask(std::move(question), within).outcome; },
            [this] { return driver_.cluster(); }, endpoints_};
  }
  // Ends the session, where there is one, so that nothing of it lingers for its ttl; gives up soon.
  void close();
  // See holder::dismiss_session.
  void dismiss();

 private:
  client::CallId start(client::Question question, std::optional<base::Duration> within,
                       lock::Consistency consistency, Handlers handlers) override;

  std::unique_ptr<boost::asio::io_context> io_;
  net::EventLoop loop_{*io_};
  std::vector<std::string> endpoints_;
  client::AncestryMap ancestry_;
  std::string leader_;                     // empty: none has answered
  std::vector<lock::Location> locations_;  // that it began with
  net::ClientDriver driver_;
  HistoryRecorder history_;
};

using holder::kSessionTtl;

}  // namespace lockctl
