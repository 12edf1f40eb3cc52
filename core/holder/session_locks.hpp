// The requests and locks of one client of the C++ library. All of them share the client's session.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/holder/acquisition.hpp"
#include "core/holder/kill_plan.hpp"

namespace holder {

// No callback may call this class directly.
class SessionLocks {
 public:
  using Id = std::uint64_t;
  struct Request {
    std::string name;
    bool is_shared = false;
    std::optional<Duration> wait = {};  // 0 does not wait, and nullopt waits without a limit
    Acquisition::OnAcquired done = {};
    // The following concern a grant. This receives the local lease deadline from time to time.
    std::function<void(Instant)> on_deadline = {};
    // This is called at most once, if the lock ends or may soon end before release() is called. The lock is
    // not released until then.
    std::function<void(const std::string& why)> on_lost = {};
    // A holder that cannot be told keeps its lock until the deadline.
    bool wants_warning = true;
  };

  // `ttl` is the lease of the driver's session.
  SessionLocks(client::Driver& driver, client::EventLoop& loop, Duration ttl);

  // Returns nullopt, and calls nothing, if the name is held or requested. It releases a lost lock of that
  // name.
  std::optional<Id> acquire(Request request);
  // Ends a pending request with Verdict::interrupted.
  void cancel(Id id);
  void cancel_all();
  // Calls `done` once other clients can acquire the lock. It learns whether the lock was held until then.
  void release(Id id, std::function<void(bool was_held)> done);
  // Cancels all requests, reports all locks as lost, and then closes the session.
  void close(Done done);

 private:
  enum class State : std::uint8_t { requested, held, lost, released };
  struct Entry {
    Request request;
    std::optional<Acquisition> acquisition = {};
    State state = State::requested;
    Grant grant = {};
    std::optional<Instant> check_at = {};  // its key in `checks_`
    std::function<void(bool)> on_released = {};
  };

  void on_acquired(Id id, const Acquired& acquired);
  std::optional<Instant> deadline_of(const Entry& entry) const;
  void check(Id id);
  void check_due();
  void schedule(Id id, Entry& entry, std::optional<Instant> at);
  void arm_timer();
  void lose(Id id, const std::string& why);
  void send_release(Id id);
  void forget(Id id, bool was_held);
  void close_if_idle();

  client::Driver& driver_;
  client::EventLoop& loop_;
  Duration ttl_;
  KillPlan plan_;
  Id last_id_ = 0;
  std::map<Id, std::unique_ptr<Entry>> entries_;
  std::map<std::string, Id> by_name_;   // the entries that have not been released
  std::map<lock::Token, Id> by_token_;  // the entries that are held
  std::size_t requested_ = 0;
  // One timer serves all locks. A lock is checked when its own time comes, and when the session has changed.
  std::set<std::pair<Instant, Id>> checks_;
  std::pair<std::optional<lock::SessionId>, std::optional<Instant>> checked_session_;
  std::unique_ptr<client::Timer> timer_;
  std::optional<Instant> timer_at_;
  std::vector<std::unique_ptr<Entry>> retired_;  // until none of their callbacks is running
  Done on_closed_;                               // set while requests delay the close
  base::Lifeline lifeline_;
};

}  // namespace holder
