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
// No call begins with less time left, so that a call times out only if the cluster does not reply.
inline constexpr std::chrono::seconds kLeastCallTime{2};

// Returns the cluster's reply if it has this type, and otherwise nullptr.
template <class Type>
const Type* reply_as(const client::Finished& finished) {
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  return reply ? base::get_if<Type>(reply) : nullptr;
}

// Returns the error reply for a request that the cluster did not apply.
Reply failure_of(const client::Outcome& outcome);
Reply no_memory_share();

class CommandCalls : public std::enable_shared_from_this<CommandCalls> {
 public:
  // Sets the memory that the command keeps. Returns false if the client's account has no room.
  using Reserve = std::function<bool(std::size_t bytes)>;

  // `is_connected` may be slow. It is called only for a command that has run for kHangUpGrace.
  CommandCalls(
      client::EventLoop& loop, client::Driver& driver, std::function<bool()> is_connected,
      Reserve reserve = [](std::size_t) { return true; })
      : loop_(loop),
        driver_(&driver),
        is_connected_(std::move(is_connected)),
        reserve_(std::move(reserve)),
        start_(loop.now()) {}

  // Calls `finished` once, and never from within this call. After the deadline nothing is sent. A watch
  // finishes with its first reply. Every request, and every reply to a query, is charged to the client until
  // the next keep(). The call is refused if there is no room.
  void begin(client::Question question, client::Driver::OnFinished finished);
  // Declares all that the command keeps of its calls so far. Returns false if there is no room.
  bool keep(std::size_t bytes) { return reserve_(kept_ = bytes); }
  // Sends a request that has no effect on the reply, whatever the deadline.
  void send_and_forget(client::Question question);
  // Sets the callback for a command that waits for something other than a call. An empty one removes it.
  void on_deadline(std::function<void()> expired);
  // Starts the time again, for a command that has completed a part of an unlimited amount of work.
  void extend() {
    if (!has_hung_up_) start_ = loop_.now();
    kept_ = 0;
  }
  void on_hang_up();
  // See lock::Transaction::is_urgent.
  void set_urgent(bool is_urgent) { is_urgent_ = is_urgent; }
  // Stops all calls. No callback runs afterwards, and the driver may be destroyed.
  void abandon();

  // Returns true if a write was sent, whatever its outcome.
  bool has_written() const { return has_written_; }
  // Returns true if no further call may begin.
  bool is_expired() const { return left() <= (has_hung_up_ ? base::Duration::zero() : kLeastCallTime); }

 private:
  base::Duration left() const {
    return start_ + (has_hung_up_ ? kHangUpGrace : kCommandTimeout) - loop_.now();
  }
  void start_timer();

  client::EventLoop& loop_;
  client::Driver* driver_;
  std::function<bool()> is_connected_;
  Reserve reserve_;
  std::size_t kept_ = 0;
  base::Instant start_;
  bool has_hung_up_ = false;
  bool is_urgent_ = false;
  bool has_written_ = false;
  std::set<client::CallId> calls_;
  std::function<void()> expired_;
  std::unique_ptr<client::Timer> timer_;
};

}  // namespace redis
