// The parts of a scenario file but its timeline.
#include "sim/scenario/scenario.hpp"

#include <algorithm>
#include <set>

#include "core/api/placement.hpp"
#include "core/base/duration.hpp"
#include "sim/check/history/read_text.hpp"
#include "sim/client/operator_orders.hpp"
#include "sim/engine/digest.hpp"
#include "sim/engine/fault_overlaps.hpp"
#include "sim/scenario/check_fields.hpp"
#include "sim/scenario/command_fields.hpp"
#include "sim/scenario/disk_fields.hpp"
#include "sim/scenario/expectations.hpp"
#include "sim/scenario/json_fields.hpp"
#include "sim/scenario/node_selectors.hpp"
#include "sim/scenario/scenario_schema.hpp"
#include "sim/scenario/schedule_fields.hpp"
#include "sim/scenario/settings.hpp"
#include "sim/scenario/switches.hpp"
#include "sim/scenario/timeline_fields.hpp"
#include "sim/scenario/tuning_fields.hpp"
#include "sim/scenario/varied_settings.hpp"
#include "sim/scenario/workload_fields.hpp"
#include "sim/scenario/world_fields.hpp"
#include "sim/workloads/scripts/script.hpp"

namespace sim {

namespace {

// Reads `cluster.groups`.
Order read_arrangement(const Field& field) {
  field.only();
  const auto number = [&](const char* key) {
    const auto f = field.find(key);
    return f ? std::optional(static_cast<std::uint32_t>(f->integer())) : std::nullopt;
  };
  const auto time = [&](const char* key) {
    const auto f = field.find(key);
    return f ? std::optional(std::chrono::ceil<lock::Millis>(f->duration())) : std::nullopt;
  };
  const auto manual = field.find("manual"), split_keys = field.find("split_keys");
  Order order;
  order.kind = Order::Kind::arrange;
  order.groups = number("spread").value_or(1);
  order.steer = {manual ? std::optional(manual->truth()) : std::nullopt,
                 number("replicas"),
                 number("max"),
                 number("split_above"),
                 number("merge_below"),
                 time("split_after"),
                 time("merge_after"),
                 time("replace_after"),
                 split_keys ? std::optional(split_keys->truth()) : std::nullopt,
                 number("split_size")};
  if (const auto sound = lock::check(lock::changed_policy({}, order.steer)); !sound)
    field.fail(sound.error());
  return order;
}

void read_seeds(const Field& field, Scenario& scenario) {
  scenario.seeds.clear();
  if (field.is_array()) {
    for (const auto& seed : field.elements())
      scenario.seeds.push_back(static_cast<std::uint64_t>(seed.integer()));
    if (scenario.seeds.empty()) field.fail("expected at least one seed");
    return;
  }
  field.only();
  const auto first = field.need("first");
  const auto count = field.need("count");
  if (!first || !count) return;
  const auto from = first->integer();
  const auto many = count->integer();
  for (std::int64_t i = 0; i < many; ++i) scenario.seeds.push_back(static_cast<std::uint64_t>(from + i));
}

void read_cluster(const Field& field, Scenario& scenario) {
  field.only();
  if (const auto f = field.find("servers")) scenario.servers = static_cast<std::uint32_t>(f->integer());
  if (const auto f = field.find("joiners")) scenario.joiners = static_cast<std::uint32_t>(f->integer());
  if (const auto f = field.find("priorities")) {
    for (const auto& one : f->elements())
      scenario.priorities.push_back(static_cast<std::uint8_t>(one.integer()));
    if (scenario.priorities.size() > scenario.servers) f->fail("expected at most one priority per server");
  }
  if (const auto f = field.find("clients")) scenario.clients = static_cast<std::uint32_t>(f->integer());
  if (const auto f = field.find("zones")) read_zones(*f, scenario);
  if (const auto f = field.find("cpu")) scenario.cpu.message_ns = f->durations();
  if (const auto f = field.find("peer_cpu")) scenario.cpu.peer_message_ns = f->durations();
  if (const auto f = field.find("peer_cpu_per_kib")) scenario.cpu.peer_kib = f->duration();
  if (const auto f = field.find("loops")) scenario.loops = static_cast<std::uint32_t>(f->integer());
  if (const auto f = field.find("groups")) scenario.arrangement = read_arrangement(*f);
  read_tunings(field, scenario);
  if (const auto f = field.find("program")) scenario.program.newest = read_level(*f);
  if (const auto f = field.find("hold_level")) f->only_true(), scenario.program.holds_level = true;
  if (const auto f = field.find("safe_start")) f->only_true(), scenario.safe_start = true;
  if (scenario.safe_start) scenario.program.newest = base::kLevelNewest;
  if (const auto f = field.find("clock_tokens")) {
    f->only_true();
    scenario.clock_tokens = true;
    if (!scenario.safe_start || field.find("start"))
      f->fail("requires 'safe_start', and cannot be combined with 'start'");
  }
  const auto store = field.find("store");
  if (store && store->name("store") == "sqlite") scenario.store = StoreKind::sqlite;
  if (scenario.servers > lock::kVotersMax && scenario.store == StoreKind::sqlite)
    field.find("servers")->fail("more than 9 servers require the store 'memory'");
}

void read_require(const Field& field, Coverage& into, Coverage* per_seed) {
  for (const auto& [counter, value] : field.members()) {
    if (per_seed && counter == "over_seeds") continue;
    if (per_seed && counter == "per_seed") {
      read_require(value, *per_seed, nullptr);
      continue;
    }
    const auto known = is_overlap(counter) ? overlap_counters() : counters();
    if (std::find(known.begin(), known.end(), counter) == known.end())
      value.fail("unknown counter" + suggestion(counter, known));
    into[counter] = static_cast<std::uint64_t>(value.integer(0, kSeedMax));
  }
}

void read_limits(const Field& field, Scenario& scenario) {
  field.only();
  if (const auto f = field.find("sim")) scenario.sim_limit = f->duration();
  if (const auto f = field.find("wall")) {
    scenario.wall_limit = f->duration();
    if (*scenario.wall_limit <= Duration(0)) f->fail("expected a duration above 0s");
  }
  if (const auto f = field.find("events")) scenario.events_limit = static_cast<std::uint64_t>(f->integer());
}

void read_head(const Field& root, Scenario& scenario) {
  root.only();
  if (const auto f = root.find("$schema")) (void)f->text();
  if (const auto f = root.need("raftsim")) {
    if (f->shown() != "1") f->fail("expected 1, the only version of this format, not " + f->shown());
  }
  if (const auto f = root.need("name")) scenario.name = f->text();
  if (const auto f = root.find("about")) scenario.about = f->text();
  if (const auto f = root.find("seeds")) read_seeds(*f, scenario);
  if (const auto f = root.find("schedule")) {
    if (root.find("seeds")) f->fail("cannot be combined with 'seeds'");
    scenario.schedule = read_schedule(*f);
    scenario.seeds = {scenario.schedule->seed.value_or(0)};
  }
  if (const auto f = root.find("idle")) {
    scenario.idle = f->duration();
    if (scenario.idle > std::chrono::years(1)) f->fail("expected at most one year");
  }
  if (const auto f = root.find("calm")) scenario.calm = f->duration();
  if (const auto f = root.find("swarm")) {
    scenario.steps_a_seed = static_cast<std::uint32_t>(f->integer());
    if (scenario.schedule) f->fail("cannot be combined with 'schedule', which describes a single run");
  }
}

// Both would upload the same objects under the same names, each by a model of its own.
void check_programs(const Field& field, const std::vector<Workload>& workload) {
  const auto has = [&](const char* program) {
    return std::ranges::any_of(workload,
                               [&](const Workload& load) { return load.tuning.program == program; });
  };
  if (has("upload") && has("upload_once"))
    field.fail("'upload' and 'upload_once' use the same object names; keep only one of them");
}

void read_lists(const Field& root, const CountedClients& counted, Scenario& scenario) {
  if (const auto f = root.find("timeline")) {
    for (const auto& step : f->elements()) {
      scenario.timeline.push_back(read_step(step, scenario));
      scenario.timeline.back().path = step.path();
      const auto* disk = base::get_if<DiskAction>(&scenario.timeline.back().action);
      if (disk) check_disk_action(step, scenario.store, *disk);
    }
  }
  if (const auto f = root.find("workload")) {
    const auto calendar = read_scenario_calendar(root);
    for (const auto& load : f->elements())
      scenario.workload.push_back(
          read_workload(load, scenario, counted.at(scenario.workload.size()), calendar));
    check_programs(*f, scenario.workload);
  }
  if (scenario.workload.empty()) scenario.workload.emplace_back().tuning.program = kExternalProgram;
}

// The checks would take the documented consequences of these combinations for violations.
void check_mistakes(const Field& timeline, const Scenario& scenario) {
  using enum Mistake::How;
  const auto runs = [&](const char* program) {
    return std::ranges::any_of(scenario.workload,
                               [&](const Workload& one) { return one.tuning.program == program; });
  };
  const bool replaces_cluster = std::ranges::any_of(scenario.timeline, [](const Step& step) {
    return base::holds_alternative<Recovery>(step.action) ||
           base::holds_alternative<Restoration>(step.action);
  });
  const bool has_second_cluster = scenario.has_mistake(foreign) || scenario.has_mistake(clone);
  if (has_second_cluster && (runs("http") || runs("redis"))) {
    timeline.fail(
        "the mistakes 'clone' and 'foreign' cannot be combined with the programs 'http' and "
        "'redis', whose clients do not notice another cluster");
  }
  if (scenario.has_mistake(foreign) && scenario.servers < 3)
    timeline.fail("the mistake 'foreign' requires at least three servers, so that clients can notice it");
  const bool has_copy = scenario.has_mistake(old_copy) || scenario.has_mistake(test_copy);
  if ((has_second_cluster || has_copy) && replaces_cluster)
    timeline.fail(
        "of the mistakes, only 'cut_log' and 'restore_one' can be combined with 'recover' or 'restore'");
}

// A step that begins after the timeline might never run.
void check_times(const Field& root, const Scenario& scenario) {
  const auto ends = scenario.timeline_ends();
  const auto late = [&](const Field& when, const char* what) {
    when.fail(std::string(what) + " the end of the timeline at " + base::format_duration(ends) +
              ", so this step never runs; raise limits.sim");
  };
  const auto list = root.find("timeline");
  if (!list) return;
  const auto steps = list->elements();
  for (std::size_t i = 0; i < steps.size() && i < scenario.timeline.size(); ++i) {
    const auto& trigger = scenario.timeline[i].trigger;
    const auto* at = base::get_if<At>(&trigger);
    const auto* every = base::get_if<Every>(&trigger);
    if (at && Time(at->time_ns.least()) > ends) late(*steps[i].find("at"), "is after");
    if (every && Time(every->period_ns.least()) > ends) late(*steps[i].find("every"), "first fires after");
  }
}

// Clients assume the baseline, so only the simplest of them work at level 1.
void check_first_level(const Field& old_log, const Scenario& scenario) {
  static const std::vector<std::string> kSimple = {"idle", "locks", "reader", "register", "status"};
  const auto is_simple = [](const Workload& load) {
    return std::ranges::count(kSimple, load.tuning.program) > 0;
  };
  if (scenario.program.newest != base::kLevelBaseline)
    return old_log.fail("needs servers of the older version; write \"program\": 6, and no 'safe_start'");
  if (std::ranges::all_of(scenario.workload, is_simple) && !scenario.has_accounts() && !scenario.has_strays())
    return;
  old_log.fail(
      "allows only the workloads idle, locks, reader, register and status, without accounts or servers "
      "outside of the cluster");
}

// The list of members is fixed: it has all machines, at their first addresses.
void check_safe_start(const Field& field, const Scenario& scenario) {
  if (scenario.joiners != 0 || !scenario.priorities.empty() || scenario.servers > lock::kVotersMax)
    field.fail("cannot be combined with 'joiners', 'priorities' or more than 9 servers");
  for (const auto& step : scenario.timeline) {
    const auto* crash = base::get_if<Crash>(&step.action);
    const auto* order = base::get_if<Order>(&step.action);
    if ((crash && crash->elsewhere) || (order && order->program) ||
        base::holds_alternative<Bootstrap>(step.action))
      field.fail("cannot be combined with " + step.path + ", which moves, upgrades or bootstraps a server");
  }
}

std::uint64_t text_digest(std::string_view text) {
  Digest digest;
  digest.add(text);
  return digest.value();
}

}  // namespace

const Network::Cut* listed_links(const Action& action) {
  const Network::Cut* links = nullptr;
  if (const auto* partition = base::get_if<Partition>(&action)) links = &partition->links;
  if (const auto* delay = base::get_if<Delay>(&action)) links = &delay->links;
  if (const auto* loss = base::get_if<Loss>(&action)) links = &loss->links;
  return links != nullptr && !links->empty() ? links : nullptr;
}

std::optional<Time> Scenario::final_heal() const {
  std::optional<Time> healed;
  Time last_start{0};
  for (const auto& step : timeline) {
    const auto* at = base::get_if<At>(&step.trigger);
    if (const auto* every = base::get_if<Every>(&step.trigger))
      last_start = std::max(last_start, Time(every->period_ns.least()));
    if (at == nullptr) continue;
    last_start = std::max(last_start, Time(at->time_ns.least()));
    if (base::holds_alternative<Heal>(step.action))
      healed = std::max(healed.value_or(Time(0)), Time(at->time_ns.greatest()));
  }
  return healed >= last_start && healed > Time(0) ? healed : std::nullopt;
}

Time Scenario::timeline_ends() const {
  return final_heal().value_or(sim_limit - calm - checks.converge_within.value_or(Duration(0)));
}

Duration Scenario::longest_trip() const {
  auto longest = std::max(network.latency_ns.greatest(), disk.latency_ns.greatest());
  for (const auto& link : links) {
    if (link.latency_ns) longest = std::max(longest, link.latency_ns->greatest());
  }
  for (const auto& [place, latency_ns] : disk.own_latency_ns)
    longest = std::max(longest, latency_ns.greatest());
  return Duration(longest);
}

Duration Scenario::longest_lease() const {
  Duration longest{0};
  for (const auto& load : workload) {
    const auto& its = load.tuning;
    if (its.program == "detached" || its.program == "general" || its.program == "http" ||
        its.program == "tenant" || its.program == "run" || its.detaches_some)
      longest = std::max(longest, Duration(its.lease_ns.greatest()));
    if (its.script) longest = std::max(longest, its.script->longest_lease());
    if (its.lock_delay_ns) longest = std::max(longest, Duration(its.lock_delay_ns->greatest()));
  }
  return longest;
}

Duration Scenario::longest_wait() const {
  auto longest = longest_lease();
  for (const auto& load : workload) {
    longest = std::max({longest, Duration(load.tuning.hold_ns.greatest()), Duration(load.ttl_ns.greatest())});
    if (load.tuning.script) longest = std::max(longest, load.tuning.script->longest_work());
  }
  return longest;
}

void draw_sizes(Scenario& scenario, RandomStream& random) {
  const Duration offset(scenario.has_scripts() ? random.between(0, scenario.start_offset_max.count()) : 0);
  for (auto& load : scenario.workload) {
    load.tuning.shared_offset = offset;
    load.tuning.timeline_end = scenario.timeline_ends();
    load.tuning.keys = static_cast<std::uint32_t>(load.keys.sample(random));
    load.tuning.objects = static_cast<std::uint32_t>(load.objects.sample(random));
    if (load.tuning.program == "general") load.tuning.variant = random.next();
  }
}

const Workload& Scenario::workload_of(std::uint32_t client) const {
  const Workload* its = &workload.front();
  for (const auto& load : workload) {
    const auto& who = load.clients;
    if (who.empty() || std::find(who.begin(), who.end(), client) != who.end()) its = &load;
  }
  return *its;
}

std::vector<std::string> Scenario::names() const {
  std::set<std::string> names;
  for (const auto& load : workload) {
    if (load.tuning.script) continue;
    for (std::uint32_t key = 0; key < load.tuning.keys; ++key) names.insert(load.tuning.name_of(key));
  }
  return {names.begin(), names.end()};
}

bool Scenario::has_accounts() const {
  return std::ranges::any_of(workload, [](const Workload& load) { return !load.account.empty(); });
}

bool Scenario::has_scripts() const {
  return std::ranges::any_of(workload, [](const Workload& load) { return load.tuning.script != nullptr; });
}

bool Scenario::runs_script(Place place) const {
  return place >= machines() && place < machines() + clients &&
         workload_of(place - machines() + 1).tuning.script;
}

bool Scenario::has_mistake(Mistake::How how) const {
  return std::ranges::any_of(timeline, [how](const Step& step) {
    const auto* mistake = base::get_if<Mistake>(&step.action);
    return mistake && mistake->how == how;
  });
}

bool Scenario::has_strays() const {
  using enum Mistake::How;
  if (has_mistake(clone) || has_mistake(old_copy) || has_mistake(foreign) || has_mistake(test_copy))
    return true;
  return std::ranges::any_of(
      timeline, [](const Step& step) { return base::holds_alternative<Bootstrap>(step.action); });
}

bool Scenario::has_operator() const {
  const auto is_its = [this](const Step& step) {
    const auto* on_disk = base::get_if<DiskAction>(&step.action);
    const bool rots = disk.recoverable && on_disk && on_disk->how == DiskAction::How::rot;
    return rots || base::holds_alternative<Recovery>(step.action) ||
           base::holds_alternative<Restoration>(step.action) || base::holds_alternative<Order>(step.action) ||
           base::holds_alternative<Wipe>(step.action);
  };
  return arrangement || has_mistake(Mistake::How::cut_log) || (disk.recoverable && disk.rot > 0) ||
         std::any_of(timeline.begin(), timeline.end(), is_its);
}

namespace {

Scenario read_fields(const Json& json, std::string_view text, const std::string& file) {
  Reading reading(text, file);
  Scenario scenario;
  scenario.file = file;
  scenario.text = without_comments(text);
  scenario.text_digest = text_digest(text);
  scenario.seeds = {1};
  const Field root(reading, json, "", syntax::scenario_type());
  read_head(root, scenario);
  const auto counted = number_counted_clients(root, scenario);
  if (const auto f = root.find("cluster")) read_cluster(*f, scenario);
  if (const auto f = root.find("network")) read_network(*f, scenario);
  if (const auto f = root.find("disk")) {
    read_disk(*f, scenario.store, scenario.disk);
    if (const auto nodes = f->find("nodes")) read_own_disks(*nodes, scenario);
  }
  if (const auto f = root.find("limits")) read_limits(*f, scenario);
  read_lists(root, counted, scenario);
  read_checks(root, scenario);
  scenario.checks.names_move =
      scenario.arrangement || std::ranges::any_of(scenario.timeline, [](const Step& step) {
        const auto* order = base::get_if<Order>(&step.action);
        return order && order->kind == Order::Kind::move;
      });
  const auto cluster = root.find("cluster");
  const bool is_upgraded = std::ranges::any_of(scenario.timeline, [](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order && order->program;
  });
  if (is_upgraded && !(cluster && cluster->find("program"))) scenario.program.newest = base::kLevelBaseline;
  if (const auto f = cluster ? cluster->find("old_log") : std::nullopt) {
    f->only_true();
    scenario.program.holds_level = true;
    scenario.program.level_min = base::kLevelFirst;
    check_first_level(*f, scenario);
  }
  if (scenario.safe_start) check_safe_start(*cluster->find("safe_start"), scenario);
  if (const auto f = root.find("timeline")) check_mistakes(*f, scenario);
  if (const auto f = root.find("clock")) read_clock(*f, scenario);
  if (scenario.schedule) check_schedule(*root.find("schedule"), scenario);
  if (const auto f = root.find("require")) read_require(*f, scenario.require, &scenario.require_per_seed);
  if (const auto f = root.find("expect")) read_expect(*f, scenario);
  set_run_length(root, scenario);
  const auto ends =
      scenario.timeline_ends() + scenario.calm + scenario.checks.converge_within.value_or(Duration(0));
  if (ends > scenario.sim_limit || scenario.timeline_ends() <= Time(0)) {
    const auto limits = root.find("limits");
    const auto limit = limits ? limits->find("sim") : std::nullopt;
    const auto told = [](Duration duration) { return base::format_duration(duration); };
    limit.value_or(root).fail(
        "a run of " + told(scenario.sim_limit) + " (limits.sim) is too short: the timeline takes " +
        told(std::max(Duration(0), Duration(scenario.timeline_ends()))) + ", calm " + told(scenario.calm) +
        " and converge_within " + told(scenario.checks.converge_within.value_or(Duration(0))));
  }
  check_times(root, scenario);
  if (const auto f = root.find("with")) read_switches(*f, scenario);
  const auto require = root.find("require");
  const auto over = require ? require->find("over_seeds") : std::nullopt;
  scenario.own_seeds = over ? static_cast<std::uint64_t>(over->integer()) : scenario.seeds.size();
  if (scenario.has_scripts() && !root.find("seeds") && !scenario.schedule) {
    // One seed meets only one phase of a lease.
    constexpr std::uint64_t kSeedsOfCommands = 20;
    while (scenario.seeds.size() < kSeedsOfCommands) scenario.seeds.push_back(scenario.seeds.size() + 1);
  }
  scenario.warnings = warnings_about(scenario);
  set_start_offset(scenario);
  return scenario;
}

base::Result<Scenario> parse_as_written(std::string_view text, const std::string& file) {
  const auto json = parse_json_tree(text, file);
  if (!json.ok()) return json.failure();
  try {
    return read_fields(json.value(), text, file);
  } catch (const Reading::Failed& failed) {
    return failed.error;
  }
}

}  // namespace

base::Result<Scenario> parse_scenario(std::string_view text, const std::string& file) {
  const auto configured = with_server_settings(text, file);
  if (!configured) return parse_as_written(text, file);
  if (!configured->ok()) return configured->failure();
  auto scenario = parse_as_written(configured->value().text, file + " with cluster.config");
  if (!scenario.ok()) {
    // The user's own text has the right lines, if the error is there too.
    const auto alone = parse_as_written(text, file);
    const auto reason = [](const std::string& error) { return error.substr(error.find(": ")); };
    return !alone.ok() && reason(alone.error()) == reason(scenario.error()) ? alone : scenario;
  }
  scenario->file = file;
  for (const auto& warning : configured->value().warnings) scenario->warnings.push_back(warning);
  return scenario;
}

base::Result<Scenario> read_scenario(const std::string& path, const std::string& settings) {
  auto text = check::read_text(path, "a scenario file");
  if (!text.ok()) return text.failure();
  auto scenario = parse_scenario(text.value(), path);
  if (!scenario.ok() || settings.empty()) return scenario;
  for (const auto& setting : settings_in(settings)) {
    const auto changed = with_setting(text.value(), setting.text());
    if (!changed.ok()) return base::Error{path + ": --vary " + setting.text() + ": " + changed.error()};
    text = changed.value();
  }
  scenario = parse_scenario(text.value(), variant_name(path, settings_in(settings)));
  if (!scenario.ok()) return scenario;
  scenario->file = path;
  scenario->varied = settings;
  return scenario;
}

}  // namespace sim
