// Sends an Acquire or a Once and waits for it. It handles timeouts, interrupts and a silent cluster, and
// reports a grant only if it is confirmed and has lease left.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/client/ancestry.hpp"
#include "core/holder/confirmation.hpp"
#include "core/holder/preemption.hpp"
#include "core/holder/silence_timer.hpp"

namespace holder {

enum class Verdict : std::uint8_t {
  granted,
  job_ended,     // A Once received the outcome of another client's run.
  blocked,       // The request did not wait for a holder or a blocked name, or was superseded.
  timed_out,     // A server has queued the request, and the wait has ended there.
  period_ended,  // A Once can neither run nor get a result any more.
  too_late,      // The hold had ended when its grant arrived, and no time or attempt was left for another.
  rate_limited,  // A quota has postponed the request until its time was over.
  not_reached,
  outcome_unknown,  // The lock may be held.
  session_lost,     // The session expired during the wait, for example because this process was stopped.
  deadlock,         // The request would wait for its own owner.
  refused,          // This includes a reply of an unexpected type.
  not_held,         // The hold that the caller wanted to re-acquire has ended.
  interrupted,
};

// The result of a request for a lock or a job.
struct Acquired {
  Verdict verdict = Verdict::not_reached;
  client::Outcome outcome = client::TimedOut{};
  Grant grant = {};                         // with Verdict::granted
  std::optional<lock::Queued> queued = {};  // the last queue position; nullopt if it never waited
  bool silent = false;                      // The request was abandoned because no server replied.
  int signal = 0;                           // that has interrupted the wait, or 0

  // Process adds these, which only its connection knows.
  std::vector<std::string> explanation = {};  // the lines that tell the user why there is no grant
  base::ClusterId cluster = {};
  client::AncestryMap ancestry = {};  // what the request ran under

  // Returns whether the request failed for a temporary reason, such as an unreachable or full cluster.
  bool may_succeed_later() const;
};

class Acquisition {
 public:
  struct Config {
    std::string name;                       // the first of the request's names
    Duration timeout;                       // until the request is queued, and then for silence
    std::optional<Duration> wait = {};      // for the lock; nullopt means no limit
    std::optional<lock::Token> shown = {};  // the detached hold to re-acquire
    // These may be empty.
    SilenceTimer::OnSilence on_silence = {};
    client::Driver::OnProgress on_queued = {};
    // If the wait ends before a server has queued the request, one more request follows that does not wait.
    bool tries_after_wait = true;
    // Returns whether the period of a Once has ended. Its request then leaves the queue, unless that period
    // is running. This is empty if the caller would also run its period late.
    std::function<bool()> has_period_ended = {};
    bool preempts = false;  // See Preemption. Requires an Acquire for the newest place.
  };
  using OnAcquired = std::function<void(const Acquired&)>;

  // `probes` drives the same client as `driver`. It sends the queries that only test for silence.
  Acquisition(client::Driver& driver, client::Driver& probes, client::EventLoop& loop, Config config);

  // A request whose session expires is repeated in a new one.
  // Requires an Acquire or a Once. The session stays open, except after a detached grant, which its close
  // confirms. After Verdict::outcome_unknown the caller must leave the session to expire.
  void start(lock::Operation request, OnAcquired done);
  // Abandons the request. If an Acquire is granted nevertheless, the hold is released before `done` runs.
  // The result has the first `signal` that is not 0.
  void interrupt(int signal = 0);
  // See SilenceTimer. Requires that the request is queued.
  void watch_status(bool at_once, SilenceTimer::OnStatus on_status);

 private:
  void attempt();
  void send();
  bool waits() const;
  void give_up();
  void watch_period();
  void leave_unless_period_runs();
  bool overtake_waiters();
  void on_finished(const client::Finished& finished);
  bool needs_last_attempt() const;
  void attempt_without_wait();
  Verdict classify() const;
  void conclude(Verdict verdict);
  void repeat_or_finish(Verdict verdict);
  void on_confirmed(const Confirmed& confirmed);
  void discard(std::function<void(bool is_gone)> done);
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
  std::optional<Instant> until_;  // the end of the wait
  SilenceTimer::OnStatus on_status_;
  std::optional<Preemption> preemption_;
  std::optional<lock::Refused> refused_break_;
  std::optional<Confirmation> confirmation_;
  bool is_confirming_ = false;
  bool has_confirmed_ = false;  // A confirmation of this attempt's grant has begun.
  std::unique_ptr<client::Timer> leave_timer_;
  std::unique_ptr<client::Timer> period_timer_;
  Instant called_at_;  // the moment that Once::called_at stands for
  bool is_period_over_ = false;
  int failed_attempts_ = 0;
  bool has_sent_ = false;
  bool was_queued_ = false;           // in any attempt
  bool may_have_left_grant_ = false;  // An earlier attempt has an unknown outcome.
  bool interrupted_ = false;
  int signal_ = 0;
  base::Lifeline lifeline_;
};

}  // namespace holder
