// The graceful shutdown of a server. It transfers the leadership of its groups and waits until it knows the
// new leaders, so that it can redirect its clients to them.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "core/client/event_loop.hpp"
#include "core/host/host.hpp"

namespace host {

class Shutdown {
 public:
  struct Result {
    bool has_transferred = false;
    std::string message;  // for the log; may be empty
  };
  using Done = std::function<void(const Result&)>;

  // Calls `done` once from the event loop, after at most two election timeouts. The callback may destroy this
  // object.
  Shutdown(Host& host, client::EventLoop& loop, const raft::Tuning& tuning, Done done);

  bool is_transferring() const { return !led_.empty(); }
  // Must be called after each Host::run().
  void after_run();

 private:
  void finish(const Result& result);

  Host& host_;
  Done done_;
  std::set<GroupId> led_;  // when the shutdown began
  std::unique_ptr<client::Timer> timeout_;
};

}  // namespace host
