#include "sim/invariants/record_rules.hpp"

#include <algorithm>

namespace check {

namespace {

bool has_expiry(const Transition& step) {
  return step.command == nullptr || std::ranges::any_of(step.applied.events, [](const lock::Event& event) {
           const auto* ended = base::get_if<lock::SessionEnded>(&event);
           return ended != nullptr && ended->expired;
         });
}

// Returns true if the hold loses the name in this step, and not by a clean release. The event for a name that
// only an expired entry had requested calls its end a release.
bool fails(const Transition& step, const std::string& name, lock::Token token) {
  const auto* leave = step.executed<lock::Leave>();
  const auto* release = step.executed<lock::Release>();
  const bool is_reported =
      (leave != nullptr && leave->has_failed) || (release != nullptr && release->has_failed);
  return std::ranges::any_of(step.applied.events, [&](const lock::Event& event) {
    const auto* ended = base::get_if<lock::HoldEnded>(&event);
    if (ended == nullptr || ended->name != name || ended->token != token) return false;
    if (ended->reason == lock::EndReason::released) return is_reported || has_expiry(step);
    return ended->reason != lock::EndReason::session_closed;
  });
}

// `is_old` says that the holder was there when the writer failed.
bool may_be_taken_over(const lock::Machine& machine, const std::string& name, const auto& is_old) {
  const auto lock = machine.locks().find(name);
  if (lock == machine.locks().end()) return false;
  return !lock->second.queue.empty() ||
         !std::ranges::all_of(lock->second.holders, is_old, &lock::Holding::token);
}

const char* judge_running(const Transition& step, const std::string& name, const lock::RecordState& before,
                          const lock::RecordState& after) {
  const bool has_failed = step.before.level() >= base::kLevelBaseline && fails(step, name, *before.token);
  const bool is_orphaned = has_failed || before.orphaned_at;
  const auto is_old = [&](lock::Token holder) {
    return has_failed ? step.before.holds().contains(holder) : holder <= before.orphaned_at;
  };
  const bool must_be_lost = is_orphaned && !may_be_taken_over(step.after, name, is_old);
  if (after.state == "running") {
    if (must_be_lost) return "stays running, although its writer has failed and nobody takes over";
    return is_orphaned == static_cast<bool>(after.orphaned_at) ? nullptr : "misjudges the end of its writer";
  }
  if (!must_be_lost) return "changes, although its writer has not failed or a waiter takes over";
  const bool is_same = after.value == before.value && after.token == before.token && after.end == before.end;
  return after.state == "lost" && is_same && after.revision > before.revision ? nullptr
                                                                              : "is not simply lost";
}

}  // namespace

std::optional<std::string> broken_record_rule(const Transition& step) {
  const auto* write = step.reply<lock::StatusSet>() ? step.executed<lock::SetStatus>() : nullptr;
  for (const auto& [name, lock] : step.before.locks()) {
    const auto before = step.before.records().find(name);
    const auto after = step.after.records().find(name);
    if (before == step.before.records().end() || after == step.after.records().end()) continue;
    const auto& record = before->second;
    if (record.state != "running" || !record.token || record.once || after->second.once) continue;
    if ((write != nullptr && write->name == name) || step.after.shards().other_owner(name)) continue;
    if (const char* wrong = judge_running(step, name, record, after->second))
      return "untrue_status: the record of " + name.str() + " " + wrong;
  }
  return std::nullopt;
}

}  // namespace check
