// Decides when a server ends by itself: the cluster has removed it, or its store is outdated.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "core/client/event_loop.hpp"
#include "core/node/step/types.hpp"

namespace host {

class Departure {
 public:
  enum class Reason : std::uint8_t { removed, outdated };
  using Done = std::function<void(Reason)>;

  // Calls `done` from the event loop when the server must stop, with the reason that was noted last. The
  // callback must not destroy this object.
  Departure(client::EventLoop& loop, Done done);

  // Must be called for each note of the host.
  void noted(base::GroupId group, const node::Note& note);

 private:
  void linger(Reason reason);

  Done done_;
  std::unique_ptr<client::Timer> timer_;
};

}  // namespace host
