// Requests a peer's version through its client port, because a peer connection carries nothing back.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/node/step/types.hpp"
#include "core/peers/transport.hpp"

namespace peers {

class VersionProbe {
 public:
  struct Target {
    base::ClusterId cluster;
    base::NodeId node;
    std::string address;
    bool is_plaintext = false;
  };
  // The probe calls this once, with an error if the version is no longer supported. Until then it retries,
  // even if a different server replies.
  using OnVersion = std::function<void(const base::Result<node::Announcement>&)>;

  VersionProbe(Transport& transport, Target target, OnVersion on_version);

 private:
  void connect();
  void on_hello(const wire::ServerHello& hello);
  void finish(const base::Result<node::Announcement>& version);

  Transport& transport_;
  Target target_;
  OnVersion on_version_;
  std::unique_ptr<Transport::ClientConnection> connection_;
  base::Duration timeout_;
  std::unique_ptr<client::Timer> retry_;
};

}  // namespace peers
