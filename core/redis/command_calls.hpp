// The calls to the cluster that one command makes. They share one deadline, however often the command
// retries.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <set>

#include "core/client/driver.hpp"
#include "core/client/event_loop.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

inline constexpr std::chrono::seconds kCommandTimeout{10};
// This replaces kCommandTimeout once the client has hung up. It may have closed only its sending side, or may
// not care about replies, so its commands do not end at once.
inline constexpr std::chrono::seconds kHangUpGrace{1};

// Returns the cluster's reply if it has this type, and otherwise nullptr.
template <class Type>
const Type* reply_as(const client::Finished& finished) {
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  return reply ? base::get_if<Type>(reply) : nullptr;
}

// Returns the error reply for a request that the cluster did not apply.
Reply failure_of(const client::Outcome& outcome);

class CommandCalls : public std::enable_shared_from_this<CommandCalls> {
 public:
  // `is_connected` may be slow. It is called only for a command that has run for kHangUpGrace.
  CommandCalls(client::EventLoop& loop, client::Driver& driver, std::function<bool()> is_connected)
      : loop_(loop), driver_(&driver), is_connected_(std::move(is_connected)), start_(loop.now()) {}

  // Calls `finished` once, and never from within this call. After the deadline nothing is sent. A watch
  // finishes with its first reply.
  void begin(client::Question question, client::Driver::OnFinished finished);
  // Sends a request that has no effect on the reply, whatever the deadline.
  void send_and_forget(client::Question question);
  // Sets the callback for a command that waits for something other than a call. An empty one removes it.
  void on_deadline(std::function<void()> expired);
  // Starts the time again, for a command that has completed a part of an unlimited amount of work.
  void extend() { start_ = has_hung_up_ ? start_ : loop_.now(); }
  void on_hang_up();
  // Stops all calls. No callback runs afterwards, and the driver may be destroyed.
  void abandon();

  bool is_expired() const { return left() <= base::Duration::zero(); }

 private:
  base::Duration left() const {
    return start_ + (has_hung_up_ ? kHangUpGrace : kCommandTimeout) - loop_.now();
  }
  void start_timer();

  client::EventLoop& loop_;
  client::Driver* driver_;
  std::function<bool()> is_connected_;
  base::Instant start_;
  bool has_hung_up_ = false;
  std::set<client::CallId> calls_;
  std::function<void()> expired_;
  std::unique_ptr<client::Timer> timer_;
};

}  // namespace redis
