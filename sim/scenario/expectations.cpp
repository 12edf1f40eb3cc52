#include "sim/scenario/expectations.hpp"

#include <algorithm>

#include "core/base/duration.hpp"

namespace sim {
namespace {

Bound read_bound(const std::string& name, const Field& field) {
  const Figure* figure = find_figure(name);
  const bool is_time = figure != nullptr && figure->kind != FigureKind::count;
  const auto read = [&](const Field& value) {
    return static_cast<std::uint64_t>(
        is_time ? std::chrono::floor<std::chrono::milliseconds>(value.duration()).count()
                : value.integer(0, std::int64_t{1} << 53));
  };
  if (!field.is_object() && !is_time) return {name, read(field), read(field)};
  if (!field.is_object() || field.members().empty())
    field.fail(std::string("expected a limit such as ") + (is_time ? R"({"max": "5s"})" : R"({"max": 0})"));
  field.only({"min", "max"});
  Bound bound{name, {}, {}};
  if (const auto least = field.find("min")) bound.least = read(*least);
  if (const auto most = field.find("max")) bound.most = read(*most);
  if (bound.most && bound.least > bound.most) field.fail("'min' is above 'max'");
  return bound;
}

// Returns the earliest time from which a `heal` is certain to have followed `start`.
Time heal_after(const Scenario& scenario, Time start) {
  Time first = scenario.timeline_ends();
  for (const auto& step : scenario.timeline) {
    const auto* at = base::get_if<At>(&step.trigger);
    if (at && base::holds_alternative<Heal>(step.action) && Time(at->time_ns.least()) > start)
      first = std::min(first, Time(at->time_ns.greatest()));
  }
  return first;
}

}  // namespace

void read_expect(const Field& field, Scenario& scenario) {
  if (field.is_string()) return (void)field.name("expectation", {"pass"});
  std::vector<std::string> known{"fail"};
  for (const Figure& figure : kFigures) known.emplace_back(figure.name);
  if (field.members().empty()) field.fail(R"(expected a limit such as {"leases_lost": 0}, or 'fail')");
  for (const auto& [name, value] : field.members()) {
    if (std::ranges::count(known, name) == 0 && std::ranges::count(counters(), name) == 0)
      value.fail("unknown key, and not the name of a counter" + suggestion(name, known));
    if (name != "fail") scenario.bounds.push_back(read_bound(name, value));
  }
  if (const auto check = field.find("fail")) {
    scenario.expect_fail =
        check->name("check", {"raft_invariants", "linearizable", "stale_reads", "fence_monotonic_at_store",
                              "each_once", "converge_within", "progress", "availability_min",
                              "store_recovered", "commands", "core_check", "access", "redis"});
  }
}

std::vector<std::string> warnings_about(const Scenario& scenario) {
  std::vector<std::string> warnings;
  for (const Coverage* required : {&scenario.require, &scenario.require_per_seed}) {
    for (const auto& [counter, least] : *required) {
      if (least != 0) continue;
      warnings.push_back("`require` sets a minimum, so 0 for " + counter +
                         " cannot fail; to forbid it, write \"expect\": {\"" + counter + "\": 0}");
    }
  }
  for (const auto& step : scenario.timeline) {
    const auto* at = base::get_if<At>(&step.trigger);
    if (!at || !step.duration_ns || step.forever || !step.added_by.empty() ||
        base::holds_alternative<Order>(step.action))
      continue;
    const Time start(at->time_ns.least()), healed = heal_after(scenario, Time(at->time_ns.greatest()));
    if (start + Duration(step.duration_ns->least()) <= healed) continue;
    warnings.push_back(step.path + " lasts at most " + base::format_duration(healed - start) +
                       ", because all faults are healed at " + base::format_duration(healed) +
                       "; heal later, or shorten 'for'");
  }
  return warnings;
}

}  // namespace sim
