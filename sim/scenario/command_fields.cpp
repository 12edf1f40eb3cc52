#include "sim/scenario/command_fields.hpp"

#include <algorithm>
#include <set>

#include "core/base/duration.hpp"
#include "sim/inputs/script_reader.hpp"

namespace sim {
namespace {

bool is_count(const Field& field) {
  return !field.is_string() && !field.is_array() && !field.is_object();
}

// A command line has one client by default, unless it is the only entry and `cluster` counts the clients.
std::uint32_t counted_clients(const Field& entry, bool has_all) {
  const auto clients = entry.find("clients");
  if (!clients) return entry.find("command") && !has_all ? 1 : 0;
  return is_count(*clients) ? static_cast<std::uint32_t>(clients->integer(1, kCountedClientsMax)) : 0;
}

void read_start(const Field& field, Script& script) {
  const auto cron = field.find("cron"), repeat = field.find("repeat");
  if (cron && repeat) repeat->fail("expected either 'cron' or 'repeat'");
  if (repeat) script.repeat_ns = repeat->durations();
  if (const auto offset = field.find("offset")) script.offset_ns = offset->durations();
  if (!cron) return;
  auto schedule = client::Schedule::parse(cron->text(), script.calendar.zone);
  if (!schedule) cron->fail(schedule.error());
  script.cron = std::move(schedule).value();
}

bool ends_by_itself(const Workload& entry) {
  const auto& script = entry.tuning.script;
  return script && !script->recurs() && !script->is_service() && entry.tuning.begin == Time(0) &&
         std::ranges::none_of(script->calls(), &ScriptCall::is_acquire);
}

}  // namespace

Calendar read_scenario_calendar(const Field& root) {
  const auto clock = root.find("clock");
  const auto start = clock ? clock->find("start") : std::nullopt;
  const auto zone = clock ? clock->find("zone") : std::nullopt;
  const auto zone_name = zone ? zone->text() : "";
  if (const auto known = read_calendar("", zone_name); !known) zone->fail(known.error());
  auto calendar = read_calendar(start ? start->text() : "", zone_name);
  if (!calendar) start->fail(calendar.error());
  return std::move(calendar).value();
}

CountedClients number_counted_clients(const Field& root, Scenario& scenario) {
  const auto workload = root.find("workload"), cluster = root.find("cluster");
  if (workload && !workload->is_array()) return {};
  const auto entries = workload ? workload->elements() : std::vector<Field>();
  if (entries.empty()) scenario.clients = kProgramCopiesMax;
  const auto total = cluster ? cluster->find("clients") : std::nullopt;
  std::set<std::int64_t> taken;
  for (const auto& entry : entries) {
    const auto clients = entry.find("clients");
    if (!clients || !clients->is_array()) continue;
    for (const auto& number : clients->elements()) {
      if (is_count(number)) taken.insert(number.integer(1, kCountedClientsMax));
    }
  }
  CountedClients lists;
  std::uint32_t next = 1;
  for (const auto& entry : entries) {
    auto& list = lists.emplace_back();
    for (const auto count = counted_clients(entry, total && entries.size() == 1); list.size() < count;
         ++next) {
      if (next > kCountedClientsMax) entry.fail("the entries have more than 1000 clients together");
      if (taken.insert(next).second) list.push_back(next);
    }
  }
  const auto lists_its_clients = [](const Field& entry) {
    return entry.find("command") && entry.find("clients") && entry.find("clients")->is_array();
  };
  if (next == 1 && (total || taken.empty() || !std::ranges::all_of(entries, lists_its_clients))) return lists;
  const auto needed = *taken.rbegin();
  if (total && total->integer(1, kCountedClientsMax) != needed)
    total->fail("the entries of 'workload' have " + std::to_string(needed) + " clients; remove this key");
  scenario.clients = static_cast<std::uint32_t>(needed);
  return lists;
}

void read_command_entry(const Field& field, const Calendar& calendar, Workload& workload) {
  std::vector<std::string> known{"command", "clients",     "cron",    "repeat",    "offset",
                                 "begin",   "clock_error", "account", "access_key"};
  const auto value_of = [&](const std::string& name) -> std::optional<std::string> {
    const auto value = field.find(name);
    if (!value) return std::nullopt;
    if (value->is_array() || value->is_object()) value->fail("expected a text or a number for $" + name);
    known.push_back(name);
    return value->is_string() ? value->text() : value->shown();
  };
  const auto command = *field.find("command");
  if (field.find("program")) command.fail("expected either 'command' or 'program'");
  auto script = read_script(command.text(), value_of, calendar);
  if (!script) command.fail(script.error());
  for (const auto& [key, value] : field.members()) {
    if (std::ranges::count(known, key) > 0) continue;
    const bool is_lease = key == "lease" || key == "ttl";
    value.fail("unknown key, and the command has no $" + key +
               (is_lease ? "; to set the lease, name the key 'ttl' and write `-t $ttl` in the command"
                         : suggestion(key, known)));
  }
  read_start(field, script.value());
  auto& tuning = workload.tuning;
  tuning.program = kCommandProgram;
  tuning.script = std::make_shared<const Script>(std::move(script).value());
  const auto error = field.find("clock_error");
  tuning.clock_error_ns = error ? error->durations(true) : Distribution(0);
  if (const auto begin = field.find("begin")) tuning.begin = begin->duration();
}

void set_run_length(const Field& root, Scenario& scenario) {
  constexpr Duration kOvertimeMax = std::chrono::days(1);
  // A wait that outlasts its limit violates it, so no more is needed to decide that.
  for (const auto& bound : scenario.bounds) {
    const auto* figure = find_figure(bound.name);
    if (figure == nullptr || figure->kind == FigureKind::count || !bound.most) continue;
    scenario.overtime =
        std::max<Duration>(scenario.overtime, lock::Millis(*bound.most) + std::chrono::seconds(1));
  }
  scenario.overtime = std::min(scenario.overtime, kOvertimeMax);
  if (const auto limits = root.find("limits"); limits && limits->find("sim")) return;
  scenario.awaits_lines = !scenario.final_heal() && !scenario.checks.converge_within &&
                          scenario.calm == Duration(0) && scenario.idle == Duration(0);
  // Nothing happens after these clients have finished.
  if (scenario.timeline.empty() && std::ranges::all_of(scenario.workload, ends_by_itself) &&
      !scenario.checks.converge_within)
    scenario.sim_limit = std::chrono::seconds(1) + scenario.calm;
  for (const auto& step : scenario.timeline) {
    const auto* at = base::get_if<At>(&step.trigger);
    const auto* every = base::get_if<Every>(&step.trigger);
    if (at == nullptr && every == nullptr) continue;
    const auto start = at != nullptr ? at->time_ns.greatest() : every->period_ns.least();
    const Duration end(start + (step.duration_ns ? step.duration_ns->greatest() : 0));
    scenario.sim_limit =
        std::max(scenario.sim_limit, end + std::chrono::seconds(1) + scenario.calm +
                                         scenario.checks.converge_within.value_or(Duration(0)));
  }
}

// The offset is shared, because the first of many clients would otherwise always start early.
void set_start_offset(Scenario& scenario) {
  Duration interval(0), last_begin(0);
  for (const auto& load : scenario.workload) {
    const auto& script = load.tuning.script;
    if (!script || script->cron || script->offset_ns) continue;
    interval = std::max(interval, script->renewal_interval());
    last_begin = std::max(last_begin, load.tuning.begin);
  }
  // A command that starts before a fault in the file does so in every seed.
  constexpr Duration kTimeToAcquire = std::chrono::seconds(1);
  scenario.start_offset_max = interval;
  for (const auto& step : scenario.timeline) {
    const auto* at = base::get_if<At>(&step.trigger);
    if (at == nullptr) continue;
    const auto lead = Duration(at->time_ns.least()) - last_begin - kTimeToAcquire;
    const auto covered = std::max(lead, Duration(0)) + Duration(at->time_ns.greatest() - at->time_ns.least());
    scenario.start_offset_max = std::clamp(lead, Duration(0), scenario.start_offset_max);
    if (covered >= interval || lead < -kTimeToAcquire || !step.added_by.empty() ||
        base::holds_alternative<Heal>(step.action))
      continue;
    scenario.warnings.push_back(step.path +
                                " comes too early to meet every phase of a lease that is renewed every " +
                                base::format_duration(interval) + "; let it come at " +
                                base::format_duration(last_begin + interval + kTimeToAcquire) + " or later");
  }
}

}  // namespace sim
