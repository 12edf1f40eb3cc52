#include "sim/scenario/expectations.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "sim/workloads/scripts/script.hpp"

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

// A list allows only its codes. An object limits the number of exits with each code.
void read_exit_bounds(const std::string& name, const Field& field, const std::optional<std::string>& line,
                      std::vector<Bound>& bounds) {
  if (field.is_array() && !field.elements().empty()) {
    ExitFilter others{line, {}, true};
    for (const auto& code : field.elements()) others.codes.insert(static_cast<int>(code.integer(0, 255)));
    return bounds.push_back({name, {}, 0, others});
  }
  if (!field.is_object() || field.members().empty())
    field.fail(R"(expected the allowed codes, such as [0], or limits such as {"122": 0, "0": {"min": 2}})");
  for (const auto& [key, value] : field.members()) {
    const auto code = base::parse_integer<std::uint8_t>(key);
    if (!code) value.fail("expected an exit code from 0 to 255 as the key");
    bounds.emplace_back(read_bound(name + "." + key, value)).exits = ExitFilter{line, {*code}};
  }
}

// Returns the keys that limit exit codes, with the line that each concerns.
std::map<std::string, std::optional<std::string>> exit_keys_of(const Scenario& scenario) {
  std::map<std::string, std::optional<std::string>> keys{{kExitCodes, std::nullopt}};
  for (std::size_t i = 0; i < scenario.workload.size(); ++i) {
    if (const auto& script = scenario.workload[i].tuning.script)
      keys["workload[" + std::to_string(i) + "]." + kExitCodes] = script->line;
  }
  return keys;
}

// Returns the earliest time from which a `heal` is certain to have followed `start`.
Time heal_after(const Scenario& scenario, Time start) {
  Time first = scenario.final_heal().value_or(Time::max());
  for (const auto& step : scenario.timeline) {
    const auto* at = base::get_if<At>(&step.trigger);
    if (at && base::holds_alternative<Heal>(step.action) && Time(at->time_ns.least()) > start)
      first = std::min(first, Time(at->time_ns.greatest()));
  }
  return first;
}

bool is_used(const Scenario& scenario, const Workload& workload) {
  for (std::uint32_t client = 1; client <= scenario.clients; ++client) {
    if (&scenario.workload_of(client) == &workload) return true;
  }
  return false;
}

void warn_of_workloads(const Scenario& scenario, std::vector<std::string>& warnings) {
  const auto detaches = [](const Weighted& part) {
    return part.weight > 0 && (part.what == "acquire" || part.what == "while_pid");
  };
  for (std::size_t i = 0; i < scenario.workload.size(); ++i) {
    const auto path = "workload[" + std::to_string(i) + "]";
    const auto& tuning = scenario.workload[i].tuning;
    if (!is_used(scenario, scenario.workload[i]))
      warnings.push_back(path +
                         " has no effect, because each client runs only the last entry that lists it; "
                         "give each entry its own 'clients'");
    if (tuning.program == "run" && tuning.detaches_some && std::ranges::none_of(tuning.mix, detaches))
      warnings.push_back(path +
                         ".lease has no effect with this 'mix'; the lease of a command's lock is 'ttl'");
    if (tuning.program != "idle" &&
        tuning.begin >= scenario.timeline_ends() + scenario.idle_phase() + scenario.calm)
      warnings.push_back(path +
                         " has no effect, because it begins after the clients have stopped; heal later");
  }
}

// A limit on what no program can experience would always pass.
void warn_of_bounds(const Scenario& scenario, std::vector<std::string>& warnings) {
  const std::map<std::string, std::vector<std::string>> programs{
      {"commands_killed", {"run", "elect", "once", "upload_once", "scheduled", kCommandProgram}},
      {"jobs_doubled", {"once", "upload_once", "scheduled", kCommandProgram}},
      {kOverlaps, {kCommandProgram, kExternalProgram}},
      {"jobs_missed", {"scheduled", kCommandProgram}}};
  for (const auto& bound : scenario.bounds) {
    const auto needed = programs.find(bound.name);
    const auto counts = [&](const Workload& workload) {
      return is_used(scenario, workload) && std::ranges::count(needed->second, workload.tuning.program) > 0;
    };
    if (needed != programs.end() && std::ranges::none_of(scenario.workload, counts))
      warnings.push_back("expect." + bound.name + " has no effect with these programs; use one such as '" +
                         needed->second.front() + "'");
  }
}

void warn_of_zones(const Scenario& scenario, std::vector<std::string>& warnings) {
  std::set<Place> placed;
  for (const auto& [zone, places] : scenario.zones) placed.insert(places.begin(), places.end());
  if (placed.empty() || *placed.begin() >= scenario.servers) return;
  std::string others;
  for (Place server = 0; server < scenario.servers; ++server) {
    if (!placed.contains(server)) others += (others.empty() ? "" : ", ") + std::to_string(server + 1);
  }
  if (!others.empty())
    warnings.push_back("no fault of a zone affects the servers that are in none (" + others +
                       "); add them to cluster.zones");
}

}  // namespace

void read_expect(const Field& field, Scenario& scenario) {
  if (field.is_string()) return (void)field.name("expectation");
  std::vector<std::string> known{"fail"};
  for (const Figure& figure : kFigures) known.emplace_back(figure.name);
  const auto exit_keys = exit_keys_of(scenario);
  for (const auto& [key, line] : exit_keys) known.push_back(key);
  if (field.members().empty()) field.fail(R"(expected a limit such as {"leases_lost": 0}, or 'fail')");
  for (const auto& [name, value] : field.members()) {
    if (std::ranges::count(known, name) == 0 && std::ranges::count(counters(), name) == 0)
      value.fail("unknown key, and not the name of a counter" + suggestion(name, known));
    if (exit_keys.contains(name)) {
      const auto has_same_line = [&, key = name](const auto& other) {
        return other.second == exit_keys.at(key);
      };
      if (std::ranges::count_if(exit_keys, has_same_line) > 1)
        value.fail("another entry has the same line, so their exits are counted together; give one a --note");
      read_exit_bounds(name, value, exit_keys.at(name), scenario.bounds);
    } else if (name != "fail") {
      scenario.bounds.push_back(read_bound(name, value));
    }
    if (name == kOverlaps) scenario.checks.overlap = false;
  }
  if (const auto check = field.find("fail")) scenario.expect_fail = check->name("check");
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
  warn_of_workloads(scenario, warnings);
  warn_of_bounds(scenario, warnings);
  warn_of_zones(scenario, warnings);
  return warnings;
}

namespace syntax {

namespace {

Type bound_type(const Type& value) {
  return object({{"min", value, "Lowest value that a seed may have."},
                 {"max", value, "Highest value that a seed may have."}})
      .with(R"("minProperties": 1)");
}

}  // namespace

Type expect_type() {
  const auto count_bound = one_of({times(), bound_type(times())}).defined_as("count_bound");
  const auto time_bound = bound_type(duration()).defined_as("time_bound");
  const auto exit_bound =
      one_of({array_of(integer(0, 255), 1), map_of(count_bound).with(R"("minProperties": 1)")})
          .examples(R"([0, 124], {"122": {"max": 1}})")
          .defined_as("exit_bound");
  std::vector<Key> keys;
  keys.reserve(kFigures.size() + 2);
  for (const auto& figure : kFigures)
    keys.push_back(
        {figure.name, figure.kind == FigureKind::count ? count_bound : time_bound, figure.description});
  keys.push_back(
      {kExitCodes, exit_bound,
       "The exit codes that the command lines may have, such as `[0, 124]`, or the number of exits for each "
       "code, such as `{\"122\": 0}`. As `workload[0].exit_codes`, it concerns that entry's line alone."});
  keys.push_back(
      {"fail",
       choice({"raft_invariants", "linearizable", "stale_reads", "fence_monotonic_at_store", "each_once",
               "converge_within", "progress", "availability_min", "store_recovered", "commands", "core_check",
               "access", "redis", "harm_explained", "overlap", "stuck_command", "final_requests"}),
       "At least one seed must violate this check, and no seed may violate another."});
  const auto limits = object(std::move(keys))
                          .with("additionalProperties", count_bound)
                          .with(R"(^workload\[[0-9]+\]\.exit_codes$)", exit_bound)
                          .with(R"("minProperties": 1)");
  return one_of({choice({"pass"}), limits})
      .examples(R"({"leases_lost": {"max": 0}, "leader_changes": {"max": 3}})");
}

}  // namespace syntax

}  // namespace sim
