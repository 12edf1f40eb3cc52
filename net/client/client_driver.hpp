// Runs the client protocol over TCP on an io_context: what lockctl and its load generator are made of.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/client/driver.hpp"
#include "net/os/clock.hpp"  // what instants of a driver are measured by
#include "net/tls/security.hpp"

namespace net {

// Of this process: its host, number and what it is doing go into what others see as the holder.
client::Config client_config(const std::vector<std::string>& endpoints, lock::Millis session_ttl,
                             const std::string& doing);

// Returns the pid in such a description if it names this host.
std::optional<int> local_pid_in(const std::string& who);

// Belongs to one thread: the one that runs the io_context.
class ClientDriver : public client::Driver {
 public:
  using OnMismatch = std::function<void(const std::string& why)>;
  using OnIncompatible = std::function<void(const std::string& endpoint, const std::string& why)>;

  ClientDriver(boost::asio::io_context& io, client::Config config, Security security = {});
  // Closes every connection; calls that are under way never finish.
  ~ClientDriver() override;

  void on_lost(OnLost lost) override;
  // The endpoints belong to several clusters (core/client/cluster_id_check.hpp), and nothing has been asked
  // of any: called from the loop itself, so that it may throw. A driver that knows its cluster stays with it
  // instead.
  void on_mismatch(OnMismatch mixture);
  // Sets a callback for when every endpoint has failed, no server has ever replied, and one endpoint uses
  // another protocol or other TLS settings. It is called at most once and must not use the driver, which
  // keeps retrying.
  void on_incompatible(OnIncompatible incompatible);
  // Returns the endpoint and reason if a server has refused this client's certificate and none has replied
  // since, and "" otherwise.
  const std::string& certificate_refusal() const;
  void give_up(client::CallId call) override;

 private:
  const client::Client& protocol() const override;
  client::CallId start(client::Question question, std::optional<base::Duration> within,
                       lock::Consistency consistency, Handlers handlers) override;

  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace net
