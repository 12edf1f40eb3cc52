// Requests a peer's version through its client port. Version 0.1.0 sends nothing on a peer connection and
// closes one that carries a request.
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <memory>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/node/step/types.hpp"
#include "core/peers/version_check.hpp"
#include "net/client/client_connection.hpp"
#include "net/os/timer.hpp"
#include "net/tls/security.hpp"
#include "net/transport/turn.hpp"

namespace net {

class VersionProbe {
 public:
  struct Target {
    base::ClusterId cluster;
    base::NodeId node;
    std::string endpoint;
  };
  // The probe calls this once. Until then it retries, even if a different server replies.
  using OnVersion = std::function<void(const node::Announcement&)>;

  VersionProbe(boost::asio::io_context& io, Turn& turn, Security security, Target target,
               OnVersion on_version);
  ~VersionProbe();

 private:
  void connect();
  void on_hello(const wire::ServerHello& hello);
  void on_reply(const lock::Reply& reply);
  void finish(const wire::ServerHello& hello);

  boost::asio::io_context& io_;
  Turn& turn_;
  Security security_;
  peers::VersionCheck check_;
  std::string endpoint_;
  OnVersion on_version_;
  std::shared_ptr<ClientConnection> connection_;
  base::Duration timeout_;
  Timer retry_;
  base::Lifeline lifeline_;
};

}  // namespace net
