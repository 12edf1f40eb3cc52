// Tracks a client's requests from their start to their outcome, and records them in the history.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/client/hold_tracker.hpp"

namespace sim {

class CallTracker {
 public:
  CallTracker(ClientMachine& machine, HoldTracker& holds, std::string name)
      : machine_(machine), holds_(holds), name_(std::move(name)) {}

  // Gives the client a new number in the history.
  void renumber() { number_ = machine_.world.history.new_client(name_); }
  std::uint64_t history_number() const { return number_; }

  // Records a request, and returns the input that starts it in the client protocol.
  client::Begin begin(client::Question request, std::optional<Duration> timeout,
                      lock::Consistency consistency);
  // Records the session of the requests that were begun without one.
  void on_session(lock::SessionId session);
  // Records that a request was sent together with its OpenSession.
  void on_early_request();
  // Records the queueing, the watch events and the outcomes of one step.
  void on_effects(const client::Effects& effects);
  // The pending requests stay open in the history.
  void on_crash();

  bool empty() const { return pending_.empty(); }
  bool is_pending(client::CallId call) const { return pending_.contains(call); }
  bool is_queued(client::CallId call) const { return is_pending(call) && pending_.at(call).queued; }
  // Returns null while the request is pending.
  const client::Finished* finished(client::CallId call) const;
  // Returns the position up to which the last watch received events.
  std::optional<std::uint64_t> watched_through() const { return watched_through_; }
  // Returns, for each name that was watched, the request that continues after the last event.
  const std::map<std::string, lock::Watch>& resumed_watches() const { return resumed_watches_; }
  // Returns whether a request other than a blocking query is pending.
  bool expects_reply() const;
  // Returns the pending WaitStatus queries, each with its start.
  std::vector<std::pair<Time, lock::WaitStatus>> status_waits() const;
  struct Unanswered {
    Time since;  // includes the time of the earlier requests that timed out
    std::string what;
  };
  // Returns the oldest pending request that no other client can delay.
  std::optional<Unanswered> unanswered() const;
  // Describes the oldest pending request. Requires that there is one.
  std::string describe_oldest() const;

 private:
  void finish(const client::Finished& finished);
  void count_reply(const lock::Operation& operation, const lock::Reply& reply);
  bool is_closing() const;

  ClientMachine& machine_;
  HoldTracker& holds_;
  std::string name_;
  std::uint64_t number_ = 0;
  std::uint64_t caller_ = machine_.world.experience.new_caller(machine_.place);
  client::CallId last_call_;
  std::map<client::CallId, PendingCall> pending_;
  std::map<client::CallId, client::Finished> finished_;
  Duration timed_out_{0};  // spent on requests that timed out since the last reply
  std::optional<std::uint64_t> watched_through_;
  std::map<std::string, lock::Watch> resumed_watches_;
};

}  // namespace sim
