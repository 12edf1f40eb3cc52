#include "sim/real/fault_report.hpp"

#include <algorithm>
#include <set>

#include "core/base/duration.hpp"
#include "sim/scenario/action_names.hpp"

namespace real {
namespace {

constexpr std::size_t kLinesOfOneKindMax = 10;

std::string fault_text(const sim::Scenario& scenario, const sim::Deed& fault) {
  const auto& step = scenario.timeline.at(fault.step);
  auto text = (step.added_by.empty() ? step.path : step.added_by) + " (" + sim::verb_of(step.action);
  for (const auto target : fault.targets)
    text +=
        (target == fault.targets.front() ? " " : ", ") + sim::Faults::name_of(target, scenario.machines());
  if (!fault.ended) return text + " at " + rounded_time(fault.at) + ")";
  return text + " from " + rounded_time(fault.at) + " to " + rounded_time(*fault.ended) + ")";
}

// Returns the faults of the client's own machine during the hold, or else those of the servers.
std::vector<const sim::Deed*> causes_of(const LostLease& lease, const std::vector<const sim::Deed*>& faults,
                                        sim::Place servers) {
  std::vector<const sim::Deed*> own, of_servers;
  for (const auto* fault : faults) {
    if (fault->at > lease.lost || fault->ended.value_or(lease.lost) < lease.granted) continue;
    if (std::ranges::count(fault->targets, lease.client) > 0) own.push_back(fault);
    if (std::ranges::any_of(fault->targets, [&](sim::Place target) { return target < servers; }))
      of_servers.push_back(fault);
  }
  return own.empty() ? of_servers : own;
}

void append_latest(const std::vector<std::string>& lines, std::vector<std::string>& report) {
  const auto omitted = lines.size() - std::min(lines.size(), kLinesOfOneKindMax);
  if (omitted > 0)
    report.push_back("(" + std::to_string(omitted) + " earlier lines are omitted; see --trace)");
  report.insert(report.end(), lines.begin() + static_cast<std::ptrdiff_t>(omitted), lines.end());
}

}  // namespace

std::string rounded_time(sim::Duration time) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(time));
}

std::vector<std::string> describe_faults(const sim::Scenario& scenario, const std::vector<sim::Deed>& faults,
                                         const std::vector<LostLease>& leases) {
  std::vector<const sim::Deed*> applied;
  for (const auto& fault : faults) {
    if (!base::holds_alternative<sim::Heal>(scenario.timeline.at(fault.step).action))
      applied.push_back(&fault);
  }
  std::set<const sim::Deed*> named;
  std::vector<std::string> losses, others, report;
  for (const auto& lease : leases) {
    auto line = sim::Faults::name_of(lease.client, scenario.machines()) + " lost its lease of " + lease.name +
                " at " + rounded_time(lease.lost);
    const auto causes = causes_of(lease, applied, scenario.machines());
    for (const auto* cause : causes)
      line += (cause == causes.front() ? " because of " : " and ") + fault_text(scenario, *cause);
    losses.push_back(causes.empty() ? line + " without a fault" : line);
    named.insert(causes.begin(), causes.end());
  }
  for (const auto* fault : applied) {
    if (!named.contains(fault)) others.push_back("an earlier fault: " + fault_text(scenario, *fault));
  }
  append_latest(losses, report);
  append_latest(others, report);
  if (applied.empty()) report.emplace_back("no fault had been injected");
  return report;
}

}  // namespace real
