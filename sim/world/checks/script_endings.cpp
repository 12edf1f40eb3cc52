#include "sim/world/checks/script_endings.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace sim {
namespace {

// Returns the longest time in which no line takes a step, unless all are stuck.
Duration longest_silence(const Scenario& scenario) {
  // This covers an election, and the session of a client that has crashed.
  constexpr Duration kSlack = std::chrono::seconds(30);
  const auto& limits = scenario.cluster_limits;
  auto longest = std::max<Duration>(scenario.longest_wait(), limits.ttl_min);
  if (limits.ttl_max != lock::Limits().ttl_max) longest = std::max<Duration>(longest, limits.ttl_max);
  for (const auto& load : scenario.workload) {
    if (load.tuning.script) longest = std::max(longest, load.tuning.script->longest_delay());
  }
  // A clock may be slow.
  return std::max(longest + longest / 2 + kSlack, scenario.overtime);
}

std::string time_in_millis(Time time) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(time));
}

}  // namespace

ScriptEndings::ScriptEndings(const Scenario& scenario, const Agents& agents, ScriptTally& scripts,
                             const Faults& faults)
    : scenario_(scenario),
      agents_(agents),
      scripts_(scripts),
      faults_(faults),
      silence_max_(longest_silence(scenario)) {}

// Returns null unless the client has a command line, and is not stopped for good.
const Script* ScriptEndings::script_of(const Agent& agent) const {
  if (!scenario_.runs_script(agent.place()) || faults_.is_out(agent.place())) return nullptr;
  return scenario_.workload_of(agent.place() - scenario_.machines() + 1).tuning.script.get();
}

bool ScriptEndings::prolongs_timeline(Time now) const {
  if (!scenario_.awaits_lines) return false;
  bool is_any_running = false;
  Time last(0);
  for (const auto& agent : agents_) {
    const auto* script = script_of(*agent);
    if (script == nullptr || script->recurs()) continue;
    is_any_running = is_any_running || (agent->is_up() && !agent->done() && !script->is_service()) ||
                     scripts_.has_unfinished(agent->place());
    last = std::max(last, scripts_.last_activity(agent->place()));
  }
  return now < last + (is_any_running ? silence_max_ : Duration(0));
}

bool ScriptEndings::awaits_successors(Time now) {
  if (!faults_ceased_) {
    faults_ceased_ = now;
    for (const auto& agent : agents_) {
      if (faults_.is_out(agent->place())) scripts_.on_crash(agent->place(), now);
    }
    scripts_.demand_successors();
  }
  return scripts_.awaits_successor() && now < *faults_ceased_ + silence_max_;
}

bool ScriptEndings::may_go_on(Time since, Time now) const {
  // A service may yet lose its lock: while it reconnects, or within a lease if a fault continues.
  constexpr Duration kReconnection = std::chrono::seconds(2);
  if (scripts_.has_service() && now < since + (faults_.go_on() ? scenario_.longest_lease() : kReconnection))
    return true;
  bool is_any_running = false;
  for (const auto& agent : agents_) {
    is_any_running = is_any_running || (script_of(*agent) != nullptr &&
                                        (!agent->done() || scripts_.has_unfinished(agent->place())));
    since = std::max(since, scripts_.last_activity(agent->place()));
  }
  return (is_any_running || scripts_.awaits_takeover()) && now < since + silence_max_;
}

std::string ScriptEndings::holder_text(const std::string& name) const {
  const auto holder = scripts_.holder(name);
  if (!holder) return name + " is held by a client that is no command line";
  const auto held = name + " is held by " + Faults::name_of(*holder, scenario_.machines());
  const auto* left = scripts_.work_that_left(name);
  if (left == nullptr || left->place != *holder) return held + ", whose line does not end either";
  return held + ", whose work ended at " + time_in_millis(left->ended) +
         " without a release; give that hold an end with --while-pid $$, -t or --max-hold";
}

std::string ScriptEndings::obstacle_of(const ScriptTally::Unfinished& line, bool reaches_cluster) const {
  if (!reaches_cluster)
    return "a fault without an end keeps it from a majority of the servers; limit its wait with -w, or give "
           "the fault an end";
  for (const auto& name : line.wanted) {
    if (!scripts_.holds().current(name).empty()) return holder_text(name);
  }
  return "no client holds what it waits for";
}

std::optional<Violation> ScriptEndings::find_stuck(const std::function<bool(Place)>& reaches_cluster) const {
  const bool is_cut_by_switch = std::ranges::any_of(
      scenario_.timeline, [](const Step& step) { return step.forever && !step.added_by.empty(); });
  auto lines = scripts_.unfinished();
  // The author of the scenario has not asked about such a fault.
  std::erase_if(lines, [&](const auto& line) { return is_cut_by_switch && !reaches_cluster(line.place); });
  if (lines.empty()) return std::nullopt;
  const auto& first = *std::ranges::min_element(lines, {}, &ScriptTally::Unfinished::since);
  std::string names;
  for (const auto& name : first.wanted) names += (names.empty() ? "" : ",") + name;
  return Violation{"stuck_command",
                   Faults::name_of(first.place, scenario_.machines()) +
                       " can never finish: it has waited for " + (names.empty() ? "the servers" : names) +
                       " since " + time_in_millis(first.since),
                   {"its line is `" + first.line + "`", obstacle_of(first, reaches_cluster(first.place))}};
}

}  // namespace sim
