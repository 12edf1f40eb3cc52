// Keeps the temporary sessions of requests without `Lockd-Session` open for a moment, so that the next
// request of the same caller needs no new one.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "core/api/identity.hpp"
#include "core/base/lifeline.hpp"
#include "core/client/driver.hpp"
#include "core/client/event_loop.hpp"

namespace http {

// Only requests with equal callers share a session.
struct Caller {
  lock::Identity identity;
  std::string who;  // the client's address, for display
  bool operator==(const Caller&) const = default;
};

// All methods may be called from a callback of the driver that they get.
class SessionPool {
 public:
  explicit SessionPool(client::EventLoop& loop, base::Duration idle_timeout = std::chrono::milliseconds(250))
      : loop_(loop), idle_timeout_(idle_timeout) {}

  // Beyond this number of idle sessions, put() closes the oldest.
  void set_idle_max(std::size_t sessions) { idle_max_ = sessions; }
  // Returns the caller's most recently used driver whose session holds no lock, or null.
  std::unique_ptr<client::Driver> take(const Caller& caller);
  // A session that was granted `hold` would re-acquire that lock, so it is not used while the hold may exist.
  void put(Caller caller, std::unique_ptr<client::Driver> driver, std::optional<lock::Token> hold);
  void on_hold_ended(lock::Token hold);
  // Closes the driver's session, if it has one, and then destroys the driver. If `may_abandon`, a session
  // that expires without a log entry is left open.
  void close(std::unique_ptr<client::Driver> driver, bool may_abandon = false);

  bool empty() const { return idle_.empty() && closing_.empty(); }

 private:
  struct Idle;
  using Position = std::list<Idle>::iterator;
  // The sessions without a hold, by the caller's address. Those of one address are in the order of their use.
  using Free = std::multimap<std::string, Position>;
  struct Idle {
    Caller caller;
    std::unique_ptr<client::Driver> driver;
    base::Instant until;
    std::optional<lock::Token> hold = {};
    std::optional<Free::iterator> free = {};
  };

  std::unique_ptr<client::Driver> remove(Position idle);
  void close_overdue();

  client::EventLoop& loop_;
  base::Duration idle_timeout_;
  std::size_t idle_max_ = 2;
  std::list<Idle> idle_;  // the oldest first
  Free free_;
  std::map<lock::Token, Position> holders_;
  std::list<std::unique_ptr<client::Driver>> closing_;
  std::unique_ptr<client::Timer> timer_ = loop_.make_timer();
  bool is_timer_running_ = false;
  base::Lifeline lifeline_;
};

}  // namespace http
