#include "sim/scenario/switch_edits.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/base/duration.hpp"
#include "sim/scenario/chaos.hpp"
#include "sim/scenario/invented_commands.hpp"

namespace sim {

namespace {

using nlohmann::ordered_json;

// The operator retries an action for 12 s, and a request takes up to 3 s more.
constexpr Duration kOperatorSettles = std::chrono::seconds(20);
constexpr std::uint32_t kClientsMax = 1'000;

template <class Kind>
bool has_action(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline,
                             [](const Step& step) { return base::holds_alternative<Kind>(step.action); });
}

bool has_order(const Scenario& scenario, std::initializer_list<Order::Kind> kinds) {
  return std::ranges::any_of(scenario.timeline, [&](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order != nullptr && std::ranges::count(kinds, order->kind) != 0;
  });
}

bool has_upgrade(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline, [](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order != nullptr && order->program;
  });
}

bool installs_older_version(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline, [](const Step& step) {
    const auto* order = base::get_if<Order>(&step.action);
    return order != nullptr && order->program && order->program->newest != base::kLevelNewest;
  });
}

bool has_permanent_fault(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline, &Step::forever);
}

bool corrupts_disks(const Scenario& scenario) {
  return scenario.disk.rot > 0 || std::ranges::any_of(scenario.timeline, [](const Step& step) {
           const auto* disk = base::get_if<DiskAction>(&step.action);
           return disk != nullptr && disk->how == DiskAction::How::rot;
         });
}

bool moves_servers(const Scenario& scenario) {
  return std::ranges::any_of(scenario.timeline, [](const Step& step) {
    const auto* crash = base::get_if<Crash>(&step.action);
    return crash != nullptr && crash->elsewhere;
  });
}

bool replaces_cluster(const Scenario& scenario) {
  return has_action<Recovery>(scenario) || has_action<Restoration>(scenario);
}

constexpr const char* kHasStrays =
    "the scenario runs servers outside of the cluster, which could receive the requests";
constexpr const char* kIsAtFirstLevel = "the scenario starts at feature level 1";
constexpr const char* kHasTooManyServers = "the scenario has more than 9 servers";

const char* obstacle_to_operator(const Scenario& scenario) {
  if (scenario.has_strays()) return kHasStrays;
  if (!scenario.has_operator() && scenario.timeline_ends() > std::chrono::hours(1))
    return "the timeline is longer than 1h, and the operator polls every 50ms";
  return nullptr;
}

// For switches whose actions interrupt the service.
const char* obstacle_to_interruption(const Scenario& scenario) {
  if (scenario.checks.availability_min_ppm) return "it would lower the availability that the scenario checks";
  return obstacle_to_operator(scenario);
}

// For switches whose actions need all servers.
const char* obstacle_to_maintenance(const Scenario& scenario) {
  if (has_permanent_fault(scenario)) return "the scenario has a permanent fault";
  return obstacle_to_interruption(scenario);
}

std::string in_milliseconds(Duration duration) {
  return std::to_string(std::max<std::int64_t>(1, duration / std::chrono::milliseconds(1))) + "ms";
}

ordered_json uniform_between(Duration least, Duration greatest) {
  ordered_json range;
  range["uniform"] = ordered_json::array({in_milliseconds(least), in_milliseconds(greatest)});
  return range;
}

// Raises `converge_within` to this time. The end of the timeline does not move.
void let_settle(SwitchedText& text, Duration time) {
  const auto within = text.original.checks.converge_within;
  if (!within || *within >= time) return;
  for (auto& check : text.doc["checks"]) {
    if (check.contains("converge_within")) check["converge_within"] = in_milliseconds(time);
  }
  const auto limit = text.original.sim_limit + time - *within;
  text.doc["limits"]["sim"] = std::to_string(limit.count()) + "ns";
}

// Adds a step that runs once, between two percentages of the timeline, and returns it. The cost of a switch
// therefore does not depend on the length of the scenario.
ordered_json& add_action(SwitchedText& text, const char* action, std::int64_t from, std::int64_t to) {
  let_settle(text, kOperatorSettles);
  const auto percent = text.original.timeline_ends() / 100;
  auto& step = text.doc["timeline"].emplace_back();
  step["at"] = uniform_between(percent * from, percent * to);
  step["do"] = action;
  return step;
}

const char* obstacle_to_sqlite(const Scenario& scenario) {
  if (scenario.store == StoreKind::sqlite) return kScenarioHasIt;
  return scenario.servers > lock::kVotersMax ? kHasTooManyServers : nullptr;
}

void add_sqlite(SwitchedText& text) {
  text.doc["cluster"]["store"] = "sqlite";
}

const char* obstacle_to_levels(const Scenario& scenario) {
  if (scenario.program.newest != base::kLevelNewest || scenario.program.holds_level || has_upgrade(scenario))
    return "the scenario chooses its own versions";
  if (scenario.servers > lock::kVotersMax) return kHasTooManyServers;
  if (scenario.safe_start) return "'safe_start' needs the newest version";
  if (has_fast_wall_clock(scenario))
    return "a job could trust a fast clock that calls first after the upgrade";
  if (replaces_cluster(scenario)) return "the scenario recovers or restores, which needs the newest version";
  return obstacle_to_maintenance(scenario);
}

void add_levels(SwitchedText& text) {
  text.doc["cluster"]["program"] = base::kLevelBaseline.value;
  add_action(text, "upgrade", 10, 30)["for"] =
      uniform_between(std::chrono::milliseconds(50), std::chrono::milliseconds(400));
}

const char* obstacle_to_groups(const Scenario& scenario) {
  if (scenario.checks.names_move) return kScenarioHasIt;
  return scenario.starts_at_first_level() ? kIsAtFirstLevel : obstacle_to_interruption(scenario);
}

void add_groups(SwitchedText& text) {
  const auto groups = 2 + text.random.below(2);
  // The other runs add their second group under load.
  if (text.random.below(2) == 0) text.doc["cluster"]["groups"]["spread"] = groups;
  for (const std::int64_t until : {40, 50, 70, 85, 100})
    add_action(text, "move_names", 0, until)["groups"] = groups;
  // The groups share their connections, so a slow message delays the heartbeats of all. No leader could last
  // if that may take longer than the election timeout (Raft §5.6).
  const auto& tuning = text.original.tuning;
  if (text.original.longest_trip() <= tuning.election_max || text.original.swarm_tuning) return;
  text.doc["cluster"]["tuning"]["election_min"] = base::format_duration(2 * tuning.election_min);
  text.doc["cluster"]["tuning"]["election_max"] = base::format_duration(2 * tuning.election_max);
}

const char* obstacle_to_members(const Scenario& scenario) {
  using enum Order::Kind;
  if (has_order(scenario, {add, remove, replace, shuffle})) return kScenarioHasIt;
  if (scenario.safe_start) return "'safe_start' has a fixed list of members";
  if (corrupts_disks(scenario)) return "it could remove the last servers whose disks are not corrupt";
  if (moves_servers(scenario)) return "it could remove the last server whose address the others know";
  return obstacle_to_maintenance(scenario);
}

void add_members(SwitchedText& text) {
  text.doc["cluster"]["joiners"] = std::max(text.original.joiners, 2u);
  for (const char* change : {"replace", "shuffle"}) {
    auto& step = add_action(text, "reconfigure", 5, 90);
    step["change"] = change;
    step["least"] = std::min<std::uint32_t>(text.original.servers, lock::kVotersMax);
  }
}

const char* obstacle_to_backups(const Scenario& scenario) {
  if (has_order(scenario, {Order::Kind::backup})) return kScenarioHasIt;
  return scenario.starts_at_first_level() ? kIsAtFirstLevel : obstacle_to_operator(scenario);
}

void add_backups(SwitchedText& text) {
  add_action(text, "backup", 10, 60);
  add_action(text, "backup", 60, 100);
}

const char* obstacle_to_restores(const Scenario& scenario) {
  if (replaces_cluster(scenario)) return kScenarioHasIt;
  if (installs_older_version(scenario)) return "an older version cannot start on the restored data";
  return scenario.starts_at_first_level() ? kIsAtFirstLevel : obstacle_to_maintenance(scenario);
}

// A restore ends the checks of the history, so it comes late.
void add_restores(SwitchedText& text) {
  add_action(text, "backup", 31, 50);
  add_action(text, "restore", 65, 80);
  if (text.random.below(2) == 0) add_action(text, "restore", 80, 95);
}

const char* obstacle_to_accounts(const Scenario& scenario) {
  if (scenario.has_accounts()) return kScenarioHasIt;
  if (std::ranges::any_of(scenario.bounds,
                          [](const Bound& bound) { return bound.exits && bound.exits->line; }))
    return "it splits the entries of the workload, to which 'expect' refers";
  if (scenario.has_strays()) return kHasStrays;
  if (scenario.starts_at_first_level()) return kIsAtFirstLevel;
  return scenario.clients == kClientsMax ? "it needs one more client than a scenario can have" : nullptr;
}

constexpr const char* kSwitchedAccounts[] = {"ci", "batch", "web"};
constexpr std::size_t kAccountWithKey = 1;

// A nested client has the account of its parent. Uploads must finish, so they never depend on an access key.
std::size_t account_of_client(const Scenario& scenario, std::uint32_t client) {
  // The parents may form a cycle, which the bound ends.
  for (std::uint32_t depth = 0; depth < scenario.clients && scenario.workload_of(client).under; ++depth)
    client = *scenario.workload_of(client).under;
  const std::size_t account = (client - 1) % std::size(kSwitchedAccounts);
  const bool uploads = scenario.workload_of(client).tuning.program.starts_with("upload");
  return uploads && account == kAccountWithKey ? 0 : account;
}

// Splits each entry of the workload by account, and adds a client that changes the rules.
void add_accounts(SwitchedText& text) {
  const auto& scenario = text.original;
  auto entries = std::exchange(text.doc["workload"], ordered_json::array());
  // The parts of an entry must agree on the number of names.
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const auto& load = scenario.workload[i];
    if (load.tuning.script) continue;
    if (entries[i].contains("keys"))
      entries[i]["keys"] = text.random.between(load.keys.least(), load.keys.greatest());
    if (entries[i].contains("objects"))
      entries[i]["objects"] = text.random.between(load.objects.least(), load.objects.greatest());
  }
  std::map<std::pair<std::size_t, std::size_t>, std::vector<std::uint32_t>> parts;
  for (std::uint32_t client = 1; client <= scenario.clients; ++client) {
    const auto entry = static_cast<std::size_t>(&scenario.workload_of(client) - scenario.workload.data());
    parts[{entry, account_of_client(scenario, client)}].push_back(client);
  }
  for (const auto& [part, clients] : parts) {
    auto& entry = text.doc["workload"].emplace_back(entries[part.first]);
    entry["clients"] = clients;
    entry["account"] = kSwitchedAccounts[part.second];
    if (part.second == kAccountWithKey) entry["access_key"] = true;
  }
  const auto pause = std::min<Duration>(scenario.timeline_ends() / 12,
                                        scenario.checks.converge_within.value_or(scenario.sim_limit) / 4);
  auto& manager = text.doc["workload"].emplace_back();
  manager["clients"] = ordered_json::array({scenario.clients + 1});
  manager["program"] = "restrict";
  manager["account"] = "root";
  manager["pause"] = uniform_between(pause / 8, pause);
  text.doc["cluster"]["clients"] = scenario.clients + 1;
}

const char* obstacle_to_chaos(const Scenario& scenario) {
  if (scenario.expect_fail) return "the scenario needs its own faults to fail as it expects";
  if (scenario.has_strays() || has_action<Mistake>(scenario) || has_action<Wipe>(scenario) ||
      replaces_cluster(scenario))
    return "the scenario loses disks or has a mistake of the operator, which depends on its other faults";
  if (has_fast_wall_clock(scenario)) return "a job could trust a fast clock that calls first after a fault";
  const auto is_narrow = [](const auto& link) { return link.bandwidth.has_value(); };
  if (scenario.network.bandwidth != 0 || std::ranges::any_of(scenario.links, is_narrow))
    return "a server behind a narrow link may never catch up after other faults";
  return scenario.servers > lock::kVotersMax ? kHasTooManyServers : nullptr;
}

// Keeps the operator's steps, and returns their actions.
std::vector<std::string> remove_faults(SwitchedText& text) {
  const auto steps = std::exchange(text.doc["timeline"], ordered_json::array());
  const auto added_by = std::exchange(text.added_by, {});
  std::vector<std::string> kept;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (added_by[i].empty() && !base::holds_alternative<Order>(text.original.timeline[i].action)) continue;
    text.doc["timeline"].push_back(steps[i]);
    text.added_by.push_back(added_by[i]);
    kept.push_back(steps[i]["do"]);
  }
  text.doc.erase("swarm");
  if (!text.doc.contains("checks")) return kept;
  for (auto& check : text.doc["checks"]) {
    if (check.contains("availability_min")) check["availability_min"] = 0;
  }
  return kept;
}

// A lease is safe only if no clock is off by more than 500 ppm.
bool has_safe_leases(const Scenario& scenario) {
  const auto is_exact = [](const Distribution& ppm) { return ppm.least() >= -500 && ppm.greatest() <= 500; };
  return scenario.own_clocks.empty() && is_exact(scenario.drift_ppm) && is_exact(scenario.client_drift_ppm);
}

// The lines have no account, and their timeouts are a second or more. They would count in `expect` and
// in the measurements of the scenario's own lines, and in a long run they would cost more than its clients.
void add_command_lines(SwitchedText& text) {
  const auto& scenario = text.original;
  const auto is_in_the_way = [](const ordered_json& entry) {
    return entry.contains("account") || entry.contains("command");
  };
  const auto last = scenario.clients + static_cast<std::uint32_t>(text.random.between(2, 3));
  if (!scenario.bounds.empty() || std::ranges::any_of(text.doc["workload"], is_in_the_way) ||
      scenario.longest_trip() > std::chrono::milliseconds(50) || scenario.starts_at_first_level() ||
      scenario.timeline_ends() > std::chrono::minutes(2) || last > kClientsMax || !has_safe_leases(scenario))
    return;
  // Without `clients`, the entry would lose its clients to the new ones.
  if (scenario.workload.size() == 1 && scenario.workload.front().clients.empty())
    text.doc["workload"].front()["clients"] = "all";
  for (auto client = scenario.clients + 1; client <= last; ++client)
    text.doc["workload"].emplace_back(invent_command(text.random))["clients"] = ordered_json::array({client});
  text.doc["cluster"]["clients"] = last;
  // Some lines work beyond their leases on purpose.
  text.doc["expect"] = any_overlaps();
}

void add_chaos(SwitchedText& text) {
  const auto& scenario = text.original;
  // With one seed, each scenario gets other faults.
  text.random = base::Random(text.random.next(), scenario.name);
  if (text.random.below(2) == 0) add_command_lines(text);
  const auto orders = remove_faults(text);
  ChaosScope scope;
  scope.length =
      std::max<Duration>(scenario.timeline_ends(), std::chrono::seconds(text.random.between(1, 24)));
  scope.has_operator = obstacle_to_operator(scenario) == nullptr;
  const bool needs_all_servers =
      scenario.arrangement || corrupts_disks(scenario) || std::ranges::any_of(orders, [](const auto& order) {
        return order != "transfer" && order != "snapshot" && order != "backup" && order != "configure";
      });
  scope.may_stay_broken = scenario.servers >= 3 && !needs_all_servers && text.random.below(2) == 0;
  scope.may_join = scope.has_operator && !scope.may_stay_broken && !scenario.safe_start &&
                   scenario.servers < lock::kVotersMax;
  for (auto& step : invent_faults(scenario, scope, text.random)) {
    if (step.contains("change") && !text.doc["cluster"].contains("joiners"))
      text.doc["cluster"]["joiners"] = 1;
    text.doc["timeline"].push_back(std::move(step));
  }
  const auto links = invent_links(scenario, text.random);
  for (const auto& link : links) text.doc["network"]["links"].push_back(link);
  // A loss would excuse every harm.
  if (text.doc.contains("network") && text.random.below(4) != 0) {
    for (const char* rate : {"loss", "corrupt"}) text.doc["network"].erase(rate);
  }
  // The links stay slow, and a snapshot in small chunks takes many round trips.
  const Duration settles = links.empty() ? kOperatorSettles : 6 * kOperatorSettles;
  let_settle(text, settles);
  const auto within = scenario.checks.converge_within;
  // Command lines then finish in the overtime.
  const bool has_limit = text.doc.contains("limits") && text.doc["limits"].contains("sim");
  if (scenario.has_scripts() && !has_limit &&
      scope.length + scenario.calm + within.value_or(Duration(0)) + kOperatorSettles <= Scenario().sim_limit)
    return;
  const auto after =
      std::max(scenario.sim_limit - scenario.timeline_ends(), scenario.calm + within.value_or(Duration(0)));
  text.doc["limits"]["sim"] = std::to_string((scope.length + after + settles).count()) + "ns";
}

// A swarm never draws `chaos`, so that its seeds keep their meaning.
constexpr Switch kAllSwitches[] = {{"sqlite", 250'000, obstacle_to_sqlite, add_sqlite},
                                   {"levels", 250'000, obstacle_to_levels, add_levels},
                                   {"groups", 500'000, obstacle_to_groups, add_groups},
                                   {"members", 250'000, obstacle_to_members, add_members},
                                   {"backups", 250'000, obstacle_to_backups, add_backups},
                                   {"restores", 150'000, obstacle_to_restores, add_restores},
                                   {"accounts", 500'000, obstacle_to_accounts, add_accounts},
                                   {kChaos, 0, obstacle_to_chaos, add_chaos}};

}  // namespace

nlohmann::ordered_json any_overlaps() {
  ordered_json expect;
  expect[kOverlaps]["min"] = 0;
  return expect;
}

bool has_fast_wall_clock(const Scenario& scenario) {
  return std::ranges::any_of(scenario.workload, [](const Workload& workload) {
    return Duration(workload.tuning.clock_error_ns.greatest()) > std::chrono::minutes(1);
  });
}

std::span<const Switch> all_switches() {
  return kAllSwitches;
}

}  // namespace sim
