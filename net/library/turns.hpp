// Queues the requests of one client for the same name. The servers see a client as one holder, so only the
// first request of each queue is sent to them.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/client/event_loop.hpp"
#include "net/library/hold.hpp"

namespace lockd {

class Turns {
 public:
  using OnTurn = std::function<void(bool has_turn)>;

  explicit Turns(client::EventLoop& loop) : loop_(loop) {}

  // Calls `on_turn` once: with true when the request is first, or with false if it leaves before that. It
  // leaves when `wait` has passed.
  void enter(std::shared_ptr<const Hold> hold, std::optional<base::Duration> wait, OnTurn on_turn);
  // Does nothing if the request has left. The next request gets its turn from the event loop.
  void leave(const Hold& hold);
  void leave_after(const Hold& hold, base::Duration time);
  // Makes all requests leave that have not had their turn.
  void dismiss_waiters();

  // Returns a request of the thread for the name, or null.
  const Hold* find(const std::string& name, std::uint64_t thread) const;
  // Returns whether the thread that has the name waits, directly or not, for a lock of this thread.
  bool would_deadlock(const std::string& name, std::uint64_t thread) const;

 private:
  struct Turn {
    std::shared_ptr<const Hold> hold;
    OnTurn on_turn = {};  // empty once it was called
    std::unique_ptr<client::Timer> timer = {};
  };

  Turn* turn_of(const Hold& hold);
  void start_timer(Turn& turn, base::Duration time, std::function<void()> expired);

  client::EventLoop& loop_;
  std::map<std::string, std::list<Turn>> queues_;  // by name; none is empty
  std::map<std::uint64_t, std::string> blocked_;   // by thread: the name for which it waits behind another
};

}  // namespace lockd
