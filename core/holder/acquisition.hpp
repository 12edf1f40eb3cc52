// Sends an Acquire or a Once and waits for it. It handles timeouts, interrupts and a silent cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/holder/silence_timer.hpp"

namespace holder {

enum class Verdict : std::uint8_t {
  granted,
  job_ended,  // A Once received the outcome of another client's run.
  blocked,    // The request did not wait for a holder or a blocked name, or was superseded.
  timed_out,  // The cluster was reachable.
  not_reached,
  outcome_unknown,  // The lock may be held until its lease ends.
  session_lost,     // The session expired during the wait, for example because this process was stopped.
  deadlock,         // The request would wait for its own owner.
  refused,          // This includes a reply of an unexpected type.
  not_held,         // The hold that the caller wanted to re-acquire has ended.
  interrupted,
};

struct Acquired {
  Verdict verdict = Verdict::not_reached;
  client::Outcome outcome = client::TimedOut{};
  lock::Sequence sequence = {};             // identifies the request in a Leave
  std::optional<lock::Queued> queued = {};  // the last queue position; nullopt if it never waited
  bool reached = false;                     // A server has replied.
  bool silent = false;                      // The request was abandoned because no server replied.

  // Requires Verdict::granted.
  const lock::Granted& grant() const { return *reply_as<lock::Granted>(outcome); }
  // Returns whether the request failed for a temporary reason, such as an unreachable or full cluster.
  bool may_succeed_later() const;
};

class Acquisition {
 public:
  struct Config {
    std::string name;                       // the first of the request's names
    Duration timeout;                       // for a cluster that does not reply
    std::optional<Duration> wait = {};      // for the lock; nullopt means no limit
    std::optional<lock::Token> shown = {};  // the detached hold to re-acquire
    // These may be empty.
    SilenceTimer::OnSilence on_silence = {};
    client::Driver::OnProgress on_queued = {};
  };
  using OnAcquired = std::function<void(const Acquired&)>;

  // `probes` drives the same client as `driver`. It sends the queries that only test for silence.
  Acquisition(client::Driver& driver, client::Driver& probes, client::EventLoop& loop, Config config);

  // Requires an Acquire or a Once. The session stays open.
  void start(lock::Operation request, OnAcquired done);
  // Abandons the request. If an Acquire is granted nevertheless, the hold is released before `done` runs.
  void interrupt();
  // See SilenceTimer. Requires that the request is queued.
  void watch_status(bool at_once, SilenceTimer::OnStatus on_status);

 private:
  void send();
  bool waits() const;
  void give_up();
  void on_finished(const client::Finished& finished);
  Verdict classify(bool wait_expired) const;
  void conclude(Verdict verdict);
  void finish(Verdict verdict);
  const lock::Acquire* acquire() const { return base::get_if<lock::Acquire>(&request_); }
  bool is_detached() const { return acquire() && acquire()->detached; }

  client::Driver& driver_;
  client::Driver& probes_;
  client::EventLoop& loop_;
  Config config_;
  lock::Operation request_;
  OnAcquired done_;
  std::optional<SilenceTimer> silence_;
  std::optional<client::CallId> call_;  // while the request is pending
  Acquired result_;
  bool interrupted_ = false;
};

}  // namespace holder
