// Compares what `lockctl acquire`, its lease renewer and the C++ library tell their users with what the
// servers do. docs/guarantees.md states the rules.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/holder/kill_plan.hpp"
#include "core/holder/lease.hpp"
#include "core/state/machine.hpp"
#include "sim/client/agent.hpp"

namespace sim {

// What the user of one grant has been told. It counts for as long as its program keeps it.
struct Belief {
  Agent& agent;
  std::string name;
  lock::Token token;
  Time safe_until;
  // The following concern a holder that renews.
  std::optional<Duration> margin = {};  // between the warning and the end of the lease
  std::optional<Time> warned_at = {};
  Time disturbed_at = {};  // The process began, resumed, or saw its clock jump.
  Time awake_until = {};   // It is paused if it has not run again by then.
};

// All clients of a run share one instance.
class HolderChecks {
 public:
  static HolderChecks& of(Surroundings& world);
  explicit HolderChecks(Surroundings& world) : world_(world) {}

  // Every detached hold that this client takes of this name comes from lockctl.
  void expect_confirmations(const std::string& name, Place client) { confirmed_names_[name].insert(client); }
  void on_received(const lock::DetachedEntry& entry) { received_.emplace(entry.session, entry.acquire); }
  // A grant that no client has received must not outlive its session.
  void check_state(const lock::Machine& machine);

  // lockctl sends a Release with this token.
  void on_release(lock::Token token) { released_.insert(token); }
  bool was_released(lock::Token token) const { return released_.contains(token); }
  // A grant is reported to the user, so it must not have expired.
  void on_reported(Agent& agent, const std::string& name, lock::Token token);
  // Does the same, and checks the result against the end of the hold.
  std::shared_ptr<Belief> believe(Agent& agent, const std::string& name, lock::Token token, Instant deadline);
  // The servers have ended a hold.
  void on_ended(lock::Token token, lock::EndReason reason);
  // Returns whether a hold has ended for another reason than the close of its session.
  bool has_ended_before_close(lock::Token token) const;
  // A holder is warned only for a reason. `deadline` is the end of its lease of `ttl`, by its own clock.
  void on_notice(Agent& agent, const std::string& name, lock::Token token, holder::Notice::Kind kind,
                 Instant deadline, Duration ttl) const;

 private:
  void check_expiry(const Belief& belief) const;

  Surroundings& world_;
  std::map<std::string, std::set<Place>> confirmed_names_;
  std::set<std::pair<lock::SessionId, lock::Sequence>> received_;
  std::set<lock::Token> released_;
  std::map<lock::Token, lock::EndReason> ended_;
  std::map<lock::Token, Time> expired_at_;
  std::multimap<lock::Token, std::weak_ptr<Belief>> beliefs_;
};

// Waits until `is_over` or the local time `until`, and notes in `belief` when the process did not run.
Task rely_on(Belief& belief, const holder::KillPlan& plan, Instant until, std::function<bool()> is_over);

}  // namespace sim
