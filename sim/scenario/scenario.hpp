// A story to be simulated, as its file tells it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "core/base/variant.hpp"
#include "core/client/types.hpp"
#include "core/host/ports/tuning.hpp"
#include "core/node/step/types.hpp"
#include "core/store/store.hpp"
#include "sim/client/operator_orders.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/engine/distribution.hpp"
#include "sim/engine/figures.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/disk_faults.hpp"
#include "sim/machine/network.hpp"
#include "sim/machine/partitions.hpp"
#include "sim/machine/processor.hpp"
#include "sim/workloads/programs.hpp"

namespace sim {

struct At {
  Distribution time_ns;  // drawn once a run
};
struct Every {
  Distribution period_ns;
};
// At random, so far apart on average.
struct AtRandom {
  Duration mean;
};
// At the nth event of this name that matches, and at each `every`th after it; 0: once.
struct When {
  std::string event;
  std::uint64_t every = 0;
  Distribution nth = 1;                      // drawn once a run
  std::map<std::string, std::string> where;  // lock, state, reason, client, server
};
using Trigger = base::Variant<At, Every, AtRandom, When>;

enum class Selector {
  leader,
  old_leader,
  followers,
  minority,
  majority,
  one,
  all,
  holder,
  learner,
  event_node,
  event_peer,
  event_client,
  client,
  server,
  places,  // by name, or those of a zone
  any,     // one server or client
  nobody   // in particular
};
struct Selection {
  Selector selector = Selector::leader;
  std::string lock;                     // holder
  std::optional<std::uint32_t> number;  // client, server: from 1; nothing: any
  std::vector<Place> places;            // where the selector says so
};

struct Crash {
  bool process = false;    // the machine keeps its power
  bool elsewhere = false;  // it comes back at another address
};
struct Restart {};
// The process stops; its machine goes on taking what arrives.
struct Pause {};
// The machine sleeps: nothing arrives, either.
struct Suspend {};
struct ClockJump {
  Distribution by_ns;
  bool monotonic = false;
};
// Messages take longer on these one-way links, or else on all links of the selected machines.
struct Delay {
  Distribution by_ns;  // for a round trip
  Network::Cut links = {};
};
// Messages are lost on these one-way links, or else on all links of the selected machines.
struct Loss {
  Distribution ppm;  // for each message; drawn when the fault begins
  Network::Cut links = {};
};
// Their connections break.
struct ResetConnections {};
// More clients come and ask, so far apart on average all together.
struct Flood {
  Duration interval{0};
};
// A server is bootstrapped alone by mistake, where none lives: a cluster of its own.
struct Bootstrap {};
// Loses the disk, too; it comes back as another server.
struct Wipe {};
// An operator's mistake that a server must notice (sim/world/operator_mistakes.hpp).
struct Mistake {
  enum class How { clone, old_copy, cut_log, foreign, test_copy, restore_one } how = How::clone;
};
struct DiskAction {
  enum class How { slow, full, fail_reads, fail_writes, fail_syncs, rot, torn, lost } how = How::slow;
};
// An operator makes a new cluster of the newest survivor, where a majority is gone for good.
struct Recovery {};
// An operator makes a new cluster of the newest backup.
struct Restoration {};
struct Heal {};
using Action =
    base::Variant<Partition, Crash, Restart, Pause, Suspend, ClockJump, ResetConnections, Flood, Bootstrap,
                  Wipe, DiskAction, Order, Recovery, Restoration, Heal, Mistake, Delay, Loss>;
// Returns the links that the action has from `sides` or `links`, or null.
const Network::Cut* listed_links(const Action& action);

struct Step {
  Trigger trigger;
  Action action;
  Selection select;
  std::optional<Distribution> duration_ns;  // `for`
  bool forever = false;                     // nothing heals it
  std::string path;                         // where it stands in the file, such as timeline[3]
  std::string words = {};     // its `do` and its kind as they are written, such as "partition oneway"
  std::string added_by = {};  // the switch that added it; empty if it is in the file
};

struct Workload {
  std::vector<std::uint32_t> clients;                 // from 1; empty: all
  Distribution ttl_ns = Distribution(5'000'000'000);  // of each session
  Distribution keys = 4;                              // drawn once a run, as are the objects
  Distribution objects = 10;
  std::optional<std::uint32_t> under;  // the client that runs these
  std::string account;                 // of their certificates; empty: they show none
  bool shows_key = false;              // instead of a certificate, an access key of that account
  ProgramTuning tuning;
};

// The checks that run. `checks` and `skip` of a scenario set them (sim/scenario/check_fields.hpp).
struct Checks {
  bool raft_invariants = true;
  bool stale_reads = true;
  bool linearizable = true;
  bool fence_monotonic_at_store = true;
  bool each_once = true;
  bool harm_explained = true;
  bool overlap = true;      // `expect` does not limit `overlaps` itself.
  bool names_move = false;  // between Raft groups
  std::optional<Duration> converge_within;
  std::optional<std::uint32_t> availability_min_ppm;
  // A check that the scenario lists must have input, and so must each pattern of names.
  std::set<std::string> listed;
  std::vector<std::string> patterns;
  std::vector<std::string> skipped;
};

// What differs from other machines' clocks.
struct OwnClock {
  std::optional<Distribution> drift_ppm;
  std::optional<Distribution> offset_ns;
};

// Names from switch_names() in sim/scenario/switches.hpp. A request may also contain "swarm" or "none".
using Switches = std::vector<std::string>;

// The last numbers that the cluster has used when the run begins.
struct StartCounters {
  std::uint64_t token = 0;
  std::uint64_t revision = 0;
  std::uint64_t session = 0;
  std::uint64_t order = 0;  // of waiters, records and audit entries
  std::uint64_t log_clock = 0;
  std::uint64_t term = 0;
  std::uint64_t index = 0;
  bool operator==(const StartCounters&) const = default;
};

struct Scenario {
  std::string file;
  std::string text;               // of the file, without comments; empty if no switch can be applied any more
  std::uint64_t text_digest = 0;  // of the file
  std::string name;
  std::string about;
  std::vector<std::uint64_t> seeds;
  std::uint64_t own_seeds = 0;       // the number of seeds in the file, to which `require` refers; 0: unknown
  std::optional<Schedule> schedule;  // instead of seeds: one run, whatever seed is named
  std::uint32_t servers = 3;         // from the beginning; the first nine vote
  std::uint32_t joiners = 0;         // machines on which none lives yet
  std::uint32_t clients = 3;
  bool safe_start = false;               // The servers start with --members.
  bool clock_tokens = false;             // They also have --clock-tokens.
  InstalledProgram program;              // of every server, at first
  std::vector<std::uint8_t> priorities;  // of the servers, in order; 1 where none is named
  raft::Tuning tuning;
  node::SnapshotPolicy snapshots{.spare_bytes = 64 << 10};  // on disks as small as the stories
  node::Tuning node_tuning;
  host::Tuning host_tuning;
  client::Tuning client_tuning;
  std::uint64_t unused_tuning = 0;  // takes the values of keys that only older scenarios set
  store::Sweep sweep;
  lock::Limits cluster_limits;
  StartCounters start;
  std::map<std::string, std::vector<Place>> zones;
  ProcessorCosts cpu;
  std::uint32_t loops = 1;           // of each server
  std::optional<Order> arrangement;  // of groups, with which the operator begins
  // Each seed plays a part of the faults, or another tuning at least (sim/scenario/swarm.hpp).
  bool swarm = false;
  bool swarm_tuning = false;
  Switches with;         // as the file requests them
  Switches with_option;  // from --with; unless it is empty, it replaces `with` and the draws of `swarm`
  Switches switched_on;  // those that have been applied
  std::optional<std::uint32_t> steps_a_seed;  // at most so many of the timeline, heals apart
  Duration idle{0};                           // how long all clients are paused after all has healed
  Duration calm{0};                           // how long clients work on after all has healed
  Network::Tuning network;
  std::vector<Network::Override> links;
  StoreKind store = StoreKind::memory;
  DiskFaults disk;
  Distribution drift_ppm;
  Distribution client_drift_ppm;
  std::optional<Distribution> clock_offset_ns;
  std::map<Place, OwnClock> own_clocks;
  std::vector<Step> timeline;
  std::vector<Workload> workload;
  Checks checks;
  Coverage require;
  Coverage require_per_seed;
  Duration sim_limit = std::chrono::seconds(120);
  Duration overtime{0};       // The clients get this long to show whether they meet the limits of `expect`.
  bool awaits_lines = false;  // The timeline lasts until the command lines that start once have exited.
  Duration start_offset_max{0};  // of the command lines
  std::uint64_t events_limit = 50'000'000;
  std::optional<Duration> wall_limit;  // of one seed
  std::optional<std::string> expect_fail;
  std::vector<Bound> bounds;          // of `expect`
  bool ignores_bounds = false;        // --no-expect
  std::vector<std::string> warnings;  // about settings that do not do what they seem to
  // With --real, these arguments follow the file and the seed in the command that repeats a run.
  std::optional<std::string> real_arguments;
  std::string varied;                 // the settings_lines() of --vary, which has changed the text

  std::uint32_t machines() const { return servers + joiners; }
  // Returns whether the servers write a log of level 1 until they are upgraded.
  bool starts_at_first_level() const { return program.level_min == base::kLevelFirst; }
  // What the client of this number (from 1) does: without work of its own, what the first program says.
  const Workload& workload_of(std::uint32_t client) const;
  bool has_accounts() const;
  bool has_scripts() const;
  // Returns true if this machine is a client with a command line.
  bool runs_script(Place place) const;
  // Returns the time of the `heal` that ends the timeline: the last one, if no timed step follows it.
  std::optional<Time> final_heal() const;
  // That the programs take for their locks and records, in their order.
  std::vector<std::string> names() const;
  bool has_mistake(Mistake::How how) const;
  // Whether a server that is not of the cluster ever runs.
  bool has_strays() const;
  // Whether there is anything for an operator to do.
  bool has_operator() const;
  // Returns the final `heal`, or else the last time that leaves room for `calm` and `converge_within`.
  Time timeline_ends() const;
  // Returns the time that `idle` adds to a run, including a short time in which the clients work again.
  Duration idle_phase() const { return idle == Duration(0) ? idle : idle + std::chrono::seconds(2); }
  // The longest that a message, or a write to a disk, takes where nothing is wrong.
  Duration longest_trip() const;
  // That a hold may have which outlasts its session, or that its lock delay may take.
  Duration longest_lease() const;
  // For one who keeps a lock as clients here may.
  Duration longest_wait() const;
};

// How many names the clients of each program meet at: drawn once a run.
void draw_sizes(Scenario& scenario, RandomStream& random);

base::Result<Scenario> parse_scenario(std::string_view text, const std::string& file);
// `settings` has a line of PATH=VALUE, as for with_setting(), for each change to the text.
base::Result<Scenario> read_scenario(const std::string& path, const std::string& settings = {});

// The JSON Schema of a scenario file.
const char* scenario_schema();

}  // namespace sim
