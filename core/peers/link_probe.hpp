// Finds the peers that receive small messages but no large one, as with a wrong MTU. Heartbeats do not show
// that. The probe has its own connections, so a lost message delays nothing else.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/peers/version_probe.hpp"

namespace peers {

class LinkProbe {
 public:
  using Done = std::function<void(const std::vector<std::string>& addresses)>;

  explicit LinkProbe(Transport& transport);

  // Joins the round that is under way, if there is one. Without targets, it calls `done` at once.
  void start(const std::vector<VersionProbe::Target>& targets, Done done);

 private:
  struct Link {
    std::unique_ptr<Transport::ClientConnection> connection;
    bool has_hello = false;
  };

  void connect(const VersionProbe::Target& target);
  void finish();

  Transport& transport_;
  std::unique_ptr<client::Timer> timer_;
  std::map<std::string, Link> pending_;  // by address
  std::vector<Done> waiters_;
};

}  // namespace peers
