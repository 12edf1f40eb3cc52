// Requests a peer's version through its client port. Version 0.1.0 sends nothing on a peer connection and
// closes one that carries a request.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/node/step/types.hpp"
#include "core/peers/transport.hpp"
#include "core/peers/version_check.hpp"

namespace peers {

class VersionProbe {
 public:
  struct Target {
    base::ClusterId cluster;
    base::NodeId node;
    std::string address;
    bool is_plaintext = false;
  };
  // The probe calls this once. Until then it retries, even if a different server replies.
  using OnVersion = std::function<void(const node::Announcement&)>;

  VersionProbe(Transport& transport, Target target, OnVersion on_version);

 private:
  void connect();
  void on_hello(const wire::ServerHello& hello);
  void on_reply(const lock::Reply& reply);
  void finish(const wire::ServerHello& hello);

  Transport& transport_;
  Target target_;
  VersionCheck check_;
  OnVersion on_version_;
  std::unique_ptr<Transport::ClientConnection> connection_;
  base::Duration timeout_;
  std::unique_ptr<client::Timer> retry_;
};

}  // namespace peers
