#include "sim/world/checks/transition_checks.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/invariants/hold_rules.hpp"
#include "sim/invariants/record_rules.hpp"
#include "sim/invariants/state_comparison.hpp"
#include "sim/invariants/view_model.hpp"
#include "sim/invariants/work_bound.hpp"

namespace sim {

namespace {

// The rules visit every hold and session, so their cost would grow with the square of a large state.
constexpr std::size_t kJudgedRowsMax = 256;
// The operator may abandon the backup for which states are recorded.
constexpr std::size_t kRecordedStatesMax = 10'000;

}  // namespace

void TransitionChecks::after_step(const Server& server, const std::vector<host::GroupId>& stepped) {
  for (const auto id : stepped) {
    const auto* replica = server.replica(id);
    // A replica that joins a group has no state until it receives a snapshot.
    if (replica == nullptr || (id && replica->node().machine().placement() == nullptr)) continue;
    auto& replay = groups_.try_emplace(id, replica->node()).first->second;
    const bool is_complete = replay.follow(
        replica->node(), [this](lock::Machine& machine, const raft::Entry& entry,
                                const lock::Command* command) { apply(machine, entry, command); });
    if (is_complete) continue;
    moved_ = {};
    recorded_.clear();
  }
}

void TransitionChecks::on_new_cluster() {
  groups_.clear();
  moved_ = {};
  session_ends_ = {};
  replies_ = {};
  recorded_.clear();
}

std::vector<lock::Machine> TransitionChecks::newest_states() const {
  std::vector<lock::Machine> states;
  states.reserve(groups_.size());
  for (const auto& [group, replay] : groups_) states.push_back(replay.machine());
  return states;
}

std::vector<lock::Machine> TransitionChecks::take_recorded_states() {
  // A change of the level is no command, so its result may not have been recorded.
  if (!recorded_.empty()) std::ranges::move(newest_states(), std::back_inserter(recorded_));
  return std::exchange(recorded_, {});
}

void TransitionChecks::apply(lock::Machine& machine, const raft::Entry& entry, const lock::Command* command) {
  const auto before = machine;
  const auto earlier_work = check::work_done_by(machine);
  const auto applied =
      machine.apply(entry.stamp, command ? std::vector{*command} : std::vector<lock::Command>());
  if (recorded_.size() >= kRecordedStatesMax) recorded_.clear();
  if (!recorded_.empty()) recorded_.push_back(machine);
  const check::Transition step{command, applied, before, machine};
  auto wrong = check::excessive_work(step, check::work_done_by(machine) - earlier_work);
  if (!wrong) wrong = judge_refusal(step);
  const bool is_small = before.holds().size() + before.sessions().size() <= kJudgedRowsMax;
  if (!wrong && is_small) wrong = check::broken_hold_rule(step);
  if (!wrong && is_small) wrong = check::broken_record_rule(step);
  if (!wrong && is_small) wrong = check::wrong_view(step);
  if (!wrong) wrong = replies_.follow(step);
  if (!wrong) wrong = moved_.follow(step);
  if (!wrong) wrong = session_ends_.follow(step);
  if (!wrong) return;
  run_.status.fail({"core_check", *wrong + " (entry " + std::to_string(entry.at.index.value) + " of group " +
                                      std::to_string(machine.group().value) + ")"});
}

std::optional<std::string> TransitionChecks::judge_refusal(const check::Transition& step) {
  const auto* refused = step.reply<lock::Refused>();
  if (refused == nullptr) return std::nullopt;
  run_.count("refusals_compared");
  // A request also acknowledges earlier ones, which withdraws those that still wait. A renewal does the same.
  auto expected = step.before;
  if (const auto* request = step.request())
    (void)expected.apply(expected.stamp(),
                         {lock::KeepAlive{request->session, request->by, request->acknowledged}});
  const char* part = check::visible_difference(expected, step.after);
  // A job records that its caller has skipped a period, or has a former schedule.
  const bool is_recorded =
      refused->code == lock::Code::job_paused || lock::is_refused_for(lock::kNewerScheduleOption, refused);
  if (part == nullptr || (is_recorded && part == std::string_view("jobs"))) return std::nullopt;
  return "refusal_had_effect: a request was refused (" + refused->text() + "), but changed the " + part;
}

}  // namespace sim
