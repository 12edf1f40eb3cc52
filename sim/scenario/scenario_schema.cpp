#include "sim/scenario/scenario_schema.hpp"

#include "core/api/placement.hpp"
#include "sim/engine/fault_overlaps.hpp"
#include "sim/scenario/check_fields.hpp"
#include "sim/scenario/command_fields.hpp"
#include "sim/scenario/disk_fields.hpp"
#include "sim/scenario/expectations.hpp"
#include "sim/scenario/node_selectors.hpp"
#include "sim/scenario/schedule_fields.hpp"
#include "sim/scenario/switches.hpp"
#include "sim/scenario/timeline_fields.hpp"
#include "sim/scenario/tuning_fields.hpp"
#include "sim/scenario/workload_fields.hpp"
#include "sim/scenario/world_fields.hpp"

namespace sim::syntax {
namespace {

constexpr std::int64_t kSeedCountMax = 100'000'000;

constexpr const char* kScenarioExamples = R"(
    {"raftsim": 1, "name": "clone", "cluster": {"servers": 1, "joiners": 1},
     "workload": [{"program": "locks"}], "checks": ["raft_invariants"],
     "timeline": [{"at": "5s", "do": "mistake", "how": "clone", "select": "leader", "for": "8s"}]},
    {"raftsim": 1, "name": "test-copy", "cluster": {"servers": 3, "joiners": 1},
     "workload": [{"program": "locks"}], "checks": ["raft_invariants"],
     "timeline": [{"at": "5s", "do": "mistake", "how": "test_copy", "select": "one", "for": "2s"}]},
    {"raftsim": 1, "name": "old-copy", "cluster": {"safe_start": true}, "workload": [{"program": "locks"}],
     "checks": ["raft_invariants"],
     "timeline": [{"at": "5s", "do": "mistake", "how": "old_copy", "select": "one", "for": "1s"}]})";

Type seeds_type() {
  const auto range = object({
      {"first", integer(0, kSeedMax), "First seed of the range.", kRequired},
      {"count", integer(1, kSeedCountMax), "Number of seeds.", kRequired},
  });
  return one_of({array_of(integer(0, kSeedMax), 1), range}).examples(R"({"first": 1, "count": 40}, [3, 17])");
}

Type groups_type() {
  constexpr std::int64_t kGroupsMax = lock::kGroups - 1, kRateMax = 1'000'000'000;
  return object({
      {"spread", integer(1, kGroupsMax),
       "Number of groups over which the workload's names are spread. Default: 1."},
      {"replicas", integer(1, lock::kVotersMax),
       "Replicas of each group except the first. Default: all voters."},
      {"max", integer(1, kGroupsMax),
       "Maximum number of groups for automatic splitting. Default: 1, which disables splitting and merging."},
      {"split_above", integer(1, kRateMax),
       "Requests per second above which a group is hot. Default: 10000."},
      {"split_after", duration(), "Split a group that has been hot for this long. Default: 10s."},
      {"merge_below", integer(0, kRateMax), "Requests per second below which a group is cold. Default: 100."},
      {"merge_after", duration(), "Merge adjacent groups that have been cold for this long. Default: 10m."},
      {"replace_after", duration(),
       "Move the replicas of a server that has been unreachable for this long. Default: 5m."},
      {"split_keys", boolean(), "Let an automatic split divide the keys. Default: false."},
      {"split_size", integer(2, kRateMax),
       "Split a group with more names and keys than this. Default: no limit."},
      {"manual", boolean(), "Disable automatic group management. Default: false."},
  });
}

Type cluster_type() {
  const auto zones = map_of(array_of(member_type(), 1)).examples(R"({"a": [1, "client:2"], "b": [2, 3]})");
  return object({
      {"servers", integer(1, 200),
       "Number of servers in the initial configuration. The first nine are voters. Default: 3."},
      {"joiners", integer(0, 9),
       "Number of spare machines on which `reconfigure` can add servers. Default: 0."},
      {"clients", integer(1, kCountedClientsMax),
       "Number of clients, each on its own machine. Default: as many as the entries of `workload` count, or "
       "else 3."},
      {"config", text(),
       "A `lockd.toml`, relative to the scenario. It gives the number of servers, the Raft timing, the "
       "snapshot settings and `loops`, unless the scenario sets them. A warning names its other settings. "
       "Default: none."},
      {"priorities", array_of(integer(0, 255)),
       "Election priority of each server, in order. A server with a higher priority starts an election "
       "sooner. Default: 1 each."},
      {"store", choice({"memory", "sqlite"}),
       "Storage of the servers: an in-memory log, or the production SQLite store on simulated files. "
       "Default: memory."},
      {"limits", tuning_type("limits"),
       "The [limits](../sim/tunings.md#clusterlimits) with which the cluster starts, as `lockctl limits` "
       "shows them. Default: the defaults of lockd."},
      {"start", tuning_type("start"),
       "The [counters](../sim/tunings.md#clusterstart) with which the cluster starts, as if it had run for a "
       "long time. Ignored with `safe_start`. Default: a new cluster."},
      {"tuning", one_of({choice({"swarm"}), tuning_type("tuning")}),
       "[Server settings](../sim/tunings.md#clustertuning), or `swarm` to vary them by seed. Default: the "
       "defaults of lockd."},
      {"zones", zones,
       "Named sets of machines: arrays of server numbers and of names such as `client:2`. Default: none."},
      {"cpu", durations(), "CPU time that a server spends on a message, drawn per message. Default: none."},
      {"peer_cpu", durations(), "Replaces `cpu` for messages from other servers. Default: same as `cpu`."},
      {"peer_cpu_per_kib", duration(),
       "Additional CPU time per KiB of a message from another server. Default: none."},
      {"loops", integer(1, 64),
       "Event loops per server for its Raft groups. A step on an additional loop takes up to 2 ms. Default: "
       "1."},
      {"groups", groups_type(),
       "Initial setup of Raft groups, as with `lockctl groups set` and `spread`. Default: one group."},
      {"program", level_type(),
       "Initial lockd version, given as its highest feature level: 6 is 0.7.0, and 7 is the newest. With "
       "`safe_start`, 6 means the newest. Default: the newest, or 6 if the timeline has an `upgrade`."},
      {"hold_level", flag(),
       "Start the servers with `--hold-level`, so that the feature level stays at 6. Default: off."},
      {"old_log", flag(),
       "The servers write a log of feature level 1 until they are upgraded. Needs `program` 6. Default: "
       "off."},
      {"safe_start", flag(),
       "Start the servers with `--members` and without a store. A wiped server rejoins by itself. Default: "
       "off."},
      {"clock_tokens", flag(), "With `safe_start`: also give the servers `--clock-tokens`. Default: off."},
  });
}

Type counters_type(bool of_faults) {
  std::vector<Key> keys;
  for (const auto& counter : counter_table()) {
    if (counter.of_faults == of_faults) keys.push_back({counter.name, times(), counter.description});
  }
  return object(std::move(keys)).with(R"("additionalProperties": null)");
}

Type require_type() {
  std::string suffixes;
  for (const auto& meeting : meetings()) suffixes += (suffixes.empty() ? "" : "|") + meeting;
  const auto overlaps =
      times().with(R"("description": "Faults of this kind injected during this activity.")");
  const auto faults =
      counters_type(true).with("^[a-z_]+:(" + suffixes + ")$", overlaps).defined_as("fault_counters");
  const auto others = counters_type(false).defined_as("other_counters");
  const auto with_counters = [&](const Type& keys) {
    return keys.with("allOf", faults)
        .with("allOf", others)
        .with(R"("additionalProperties": null, "unevaluatedProperties": false)");
  };
  return with_counters(object({
      {"over_seeds", integer(1, kSeedCountMax),
       "Number of seeds that the minimum values are meant for. Default: the number of the scenario's seeds."},
      {"per_seed", with_counters(object({})), "Minimum counter values for each seed. Default: none."},
  }));
}

Type limits_type() {
  return object({
      {"sim", duration().examples(R"("10m")"),
       "Simulated time for the timeline, `calm` and `converge_within`. Started work may finish later. "
       "Default: 2m, or as long as the steps need."},
      {"events", integer(1, kSeedMax),
       "Maximum events per seed. A run that exceeds it is inconclusive. Default: 50000000."},
      {"wall", duration(),
       "Maximum wall-clock time per seed. A run that exceeds it is inconclusive. Default: unlimited."},
  });
}

Type top_level_type() {
  const auto version = Type().with(R"("const": 1)");
  return object({
      {"$schema", text(), "Location of this schema, for editors. `raftsim` ignores it."},
      {"raftsim", version, "Version of the scenario format. Must be 1.", kRequired},
      {"name", text(), "Name of the scenario in all output.", kRequired},
      {"about", text(), "Short description of the scenario. Default: empty."},
      {"seeds", seeds_type(),
       "Seeds that `raftsim run` uses, as a list or a range. Default: 1 to 20 with command lines, otherwise "
       "1."},
      {"schedule", schedule_type(),
       "A single run given by its random draws, instead of `seeds`. `raftsim shrink` writes it."},
      {"swarm", integer(1, 1000),
       "Each seed runs between one and this many randomly chosen timeline steps, plus every `heal`. Default: "
       "all steps."},
      {"with", switches_type(),
       "Features to add to the scenario: one switch or an array of them. `swarm` draws them for each seed. "
       "Default: none."},
      {"cluster", cluster_type(), "Servers, clients and their settings."},
      {"network", network_type(), "One-way latency and faults of all links."},
      {"disk", disk_type(), "Latency and faults of every server's disk."},
      {"clock", clock_type(), "Clocks of all machines."},
      {"timeline", array_of(step_type()),
       "Faults and operator actions. Each step has exactly one trigger: `at`, `every`, `random` or `when`. "
       "Default: none."},
      {"idle", duration(),
       "How long no client sends anything after the timeline has ended. It does not count toward "
       "`limits.sim`. Default: 0s."},
      {"calm", duration(), "How long the clients keep working after the timeline has ended. Default: 0s."},
      {"workload", array_of(workload_type()),
       "What the clients do. A client runs the last entry that lists it, or the first entry if none does. "
       "Default: they are the copies of the program of `raftsim run --real`."},
      {"checks", checks_type(), "Checks to add, or that must have input. Default: none."},
      {"skip", skip_type(), "Names of [checks](#checks) to turn off. The verdict names them. Default: none."},
      {"require", require_type(),
       "Minimum counter values, summed over all seeds. The run is inconclusive if one is not reached. "
       "Default: none."},
      {"limits", limits_type(), "Limits on the length of a run."},
      {"expect", expect_type(),
       "Limits on what the clients experience, or a check that must fail. Default: pass."},
  });
}

}  // namespace

const Type& scenario_type() {
  static const auto type =
      top_level_type().with(R"("title": "A raftsim scenario")").examples(kScenarioExamples);
  return type;
}

}  // namespace sim::syntax

namespace sim {

const char* scenario_schema() {
  static const auto schema = syntax::scenario_type().schema();
  return schema.c_str();
}

}  // namespace sim
