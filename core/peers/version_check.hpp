// Interprets the replies to a version probe. The probe uses a peer's client port, where a different server
// may be listening by now. Taking that server's level for the peer's could raise the cluster's level too
// soon.
#pragma once

#include <optional>

#include "core/wire/codec.hpp"

namespace peers {

class VersionCheck {
 public:
  // The arguments identify the peer that is probed.
  VersionCheck(base::ClusterId cluster, base::NodeId peer) : cluster_(cluster), peer_(peer) {}

  enum class Sender {
    peer,       // The hello states the peer's version.
    other,      // The caller must probe again later.
    anonymous,  // Version 0.1.0 sends an empty hello. Its reply to GetHealth identifies it.
  };
  Sender sender_of(const wire::ServerHello& hello) const;

  // Builds the hello of an anonymous server from its reply to GetHealth. Returns nullopt unless the reply is
  // the peer's health.
  std::optional<wire::ServerHello> hello_from(const lock::Reply& reply) const;

 private:
  base::ClusterId cluster_;
  base::NodeId peer_;
};

}  // namespace peers
