#include "sim/scenario/tuning_fields.hpp"

#include <algorithm>
#include <limits>

#include "core/base/duration.hpp"
#include "core/base/random.hpp"

namespace sim {
namespace {

using namespace std::chrono_literals;

// Points to a member of a scenario, and converts it to and from an integer. A duration is in nanoseconds.
class TuningSlot {
 public:
  template <class T>
  explicit TuningSlot(T* member) : member_(member) {}

  bool is_duration() const {
    return base::holds_alternative<Duration*>(member_) || base::holds_alternative<lock::Millis*>(member_);
  }
  std::int64_t get() const {
    return base::visit(
        []<class T>(T* member) -> std::int64_t {
          if constexpr (std::is_integral_v<T>) {
            return static_cast<std::int64_t>(*member);
          } else {
            return Duration(*member).count();
          }
        },
        member_);
  }
  void set(std::int64_t value) const {
    base::visit(
        [value]<class T>(T* member) {
          if constexpr (std::is_integral_v<T>) {
            *member = static_cast<T>(value);
          } else {
            *member = std::chrono::duration_cast<T>(Duration(value));
          }
        },
        member_);
  }

 private:
  base::Variant<std::uint64_t*, std::uint32_t*, bool*, Duration*, lock::Millis*> member_;
};

enum class DrawnIf : std::uint8_t {
  always,
  // At level 1, a release confirms a break only while the session has the notice of it.
  baseline,
  // The value limits the entries per round trip, or adds entries. With slow trips the log would fall behind.
  fast_trips,
};

struct TuningKey {
  const char* name;
  std::int64_t min;
  std::int64_t max;
  TuningSlot (*in)(Scenario&);
  std::vector<std::int64_t> choices = {};  // A swarm draws one of these.
  DrawnIf condition = DrawnIf::always;
};

struct TuningGroup {
  const char* section;
  // A seed draws each key with a probability of one in this many. With 1, it draws for every key either one
  // of the choices or the scenario's value.
  std::uint64_t one_in;
  std::vector<TuningKey> keys;
};

constexpr std::int64_t ns(Duration duration) {
  return duration.count();
}

// Returns a number that reaches 2^bits early in a run.
constexpr std::int64_t below(int bits, std::int64_t distance = 20) {
  return (std::int64_t{1} << bits) - distance;
}

constexpr std::int64_t kLarge = 1 << 30;
constexpr std::int64_t kAnyDuration = std::numeric_limits<std::int64_t>::max();
// Counters end at 2^52, and each forced recovery skips up to 2^41 numbers.
constexpr std::int64_t kCounterMax = below(52, below(46, 0));
constexpr std::int64_t kIndexMax = below(lock::kIndexBits, 1 << 24);

// NOLINTNEXTLINE(bugprone-macro-parentheses)
#define AT(member) [](Scenario& scenario) { return TuningSlot(&scenario.member); }

std::vector<TuningKey> raft_keys() {
  return {
      {"heartbeat", 0, kAnyDuration, AT(tuning.heartbeat)},
      {"election_min", 0, kAnyDuration, AT(tuning.election_min)},
      {"election_max", 0, kAnyDuration, AT(tuning.election_max)},
      {"clock_drift_ppm", 1, 400'000, AT(tuning.clock_drift_ppm)},
      {"append_entries_max", 1, 100'000, AT(tuning.append_entries_max), {1, 3, 16}, DrawnIf::fast_trips},
      {"append_bytes_max", 1, 1 << 20, AT(tuning.append_bytes_max), {512, 8'192}},
      {"inflight_messages_max", 1, 1'000, AT(tuning.inflight_messages_max), {1, 3}, DrawnIf::fast_trips},
      {"inflight_bytes_max", 1, kLarge, AT(tuning.inflight_bytes_max), {2'048, 65'536}},
      {"inflight_pieces_max", 1, 1'000, AT(tuning.inflight_pieces_max), {1, 8}},
      {"snapshot_entries", 1, kLarge, AT(snapshots.entries), {40, 80, 150, 600}},
      {"keep_entries", 0, kLarge, AT(snapshots.keep_entries), {5, 50}},
      {"piece_bytes", 1, kLarge, AT(snapshots.piece_bytes), {256, 512, 4'096}},
  };
}

std::vector<TuningKey> size_keys() {
  return {
      {"snapshot_bytes", 1, kLarge, AT(snapshots.bytes), {4'096}},
      {"keep_bytes", 0, kLarge, AT(snapshots.keep_bytes), {1'024}},
      {"caught_up_within", 1, kLarge, AT(tuning.caught_up_within), {1, 4}},
      {"compacted_at_once", 1, kLarge, AT(tuning.compacted_at_once), {1, 3}},
      {"reads_waiting_max", 1, kLarge, AT(tuning.reads_waiting_max), {1, 2}},
      {"write_max", ns(1ms), ns(24h), AT(tuning.write_max), {ns(500ms)}},
      {"promises_wanted_for", ns(1ms), ns(24h), AT(tuning.promises_wanted_for), {ns(1ms), ns(200ms)}},
      {"quiescent_after", ns(1ms), ns(24h), AT(tuning.quiescent_after), {ns(1ms), ns(100ms)}},
      {"light_bytes", 1, kLarge, AT(snapshots.light_bytes), {1'024}},
      {"batch_bytes", 1, kLarge, AT(node_tuning.batch_bytes), {1, 100}},
      {"entry_bytes", 64, 524'288, AT(node_tuning.entry_bytes), {256, 1'024}},
      {"commands_per_step", 1, kLarge, AT(node_tuning.commands_per_step), {1, 3}},
      {"large_value_bytes", 1, kLarge, AT(node_tuning.large_value_bytes), {1}},
      {"deferred_bytes", 1, kLarge, AT(node_tuning.deferred_bytes), {1, 400}},
      {"busy_lock_waiters", 1, kLarge, AT(node_tuning.busy_lock_waiters), {1}},
      {"busy_lock_delay", ns(1ms), ns(24h), AT(node_tuning.busy_lock_delay), {ns(50ms)}},
      {"elements_freed_per_step", 1, kLarge, AT(node_tuning.elements_freed_per_step), {1, 8}},
      {"tick_interval",
       ns(1ms),
       ns(24h),
       AT(node_tuning.tick_interval),
       {ns(50ms), ns(500ms)},
       DrawnIf::fast_trips},
      {"clock_reading_age", ns(1ms), ns(24h), AT(node_tuning.clock_reading_age), {ns(100ms)}},
      {"event_buffer", 1, kLarge, AT(node_tuning.events.changes), {1, 8}},
      {"event_buffer_bytes", 1, kLarge, AT(node_tuning.events.bytes), {1, 2'048}},
      {"event_buffer_moves", 1, kLarge, AT(node_tuning.events.moves), {1, 2}},
      {"reply_bytes_per_step", 1, kLarge, AT(node_tuning.reply_bytes_per_step), {1, 2'000}},
      {"watch_message_bytes", 1, kLarge, AT(node_tuning.watch_message_bytes), {1, 200}},
      {"delivery_messages", 1, kLarge, AT(node_tuning.delivery_messages), {1, 2}},
      {"delivery_bytes", 1, kLarge, AT(node_tuning.delivery_bytes), {1, 200}},
      {"delivery_timeout",
       ns(1ms),
       ns(24h),
       AT(node_tuning.delivery_timeout),
       {ns(200ms)},
       DrawnIf::fast_trips},
      {"move_message_bytes", 1, 8'384'512, AT(node_tuning.move_message_bytes), {2'048}},
      // A removal keeps its place in the queue while other requests move its groups away.
      {"admin_requests", 1, kLarge, AT(node_tuning.admin_requests), {3}},
      {"backups_at_once", 1, kLarge, AT(node_tuning.backups), {1}},
      {"backup_timeout", ns(1ms), ns(24h), AT(node_tuning.backup_timeout), {ns(500ms)}},
      {"restore_write_bytes", 1, kLarge, AT(node_tuning.restore_write_bytes), {1}},
      {"full_disk_silence", ns(1ms), ns(24h), AT(node_tuning.full_disk_silence), {ns(500ms)}},
      {"move_names", 1, kLarge, AT(cluster_limits.tuning.move_names), {1, 2}},
      {"move_bytes", 1, kLarge, AT(cluster_limits.tuning.move_bytes), {1, 64}},
      {"move_sessions", 1, kLarge, AT(cluster_limits.tuning.move_sessions), {1, 2}},
      {"tied_names", 1, kLarge, AT(cluster_limits.tuning.tied_names)},
      {"switch_names", 1, kLarge, AT(cluster_limits.tuning.switch_names), {1, 3}},
      {"copy_passes", 1, kLarge, AT(cluster_limits.tuning.copy_passes), {1}},
      {"unsent_ranges", 1, kLarge, AT(cluster_limits.tuning.unsent_ranges), {2}},
      {"recorded_moves", 1, kLarge, AT(cluster_limits.tuning.recorded_moves), {1, 2}},
      {"unreported_moves", 1, kLarge, AT(cluster_limits.tuning.unreported_moves), {1}},
      {"quota_names", 1, kLarge, AT(cluster_limits.tuning.quota_names), {1, 3}},
      {"additions_kept", 1, kLarge, AT(cluster_limits.tuning.additions_kept), {1}},
      {"returned_names", 1, kLarge, AT(host_tuning.returned_names), {1}},
      {"return_names_after", ns(1ms), ns(24h), AT(host_tuning.return_names_after), {ns(500ms)}},
      {"deadlock_steps", 1, kLarge, AT(cluster_limits.tuning.deadlock_steps)},
      {"deadlock_links", 2, kLarge, AT(cluster_limits.tuning.deadlock_links), {2}},
      {"queue_entries_per_waiter", 1, kLarge, AT(cluster_limits.tuning.queue_entries_per_waiter), {1}},
      {"ancestors", 1, 64, AT(cluster_limits.tuning.ancestors), {1}},
      {"lost_holds", 1, 64, AT(cluster_limits.tuning.lost_holds), {1}, DrawnIf::baseline},
      {"late_results", 1, 4, AT(cluster_limits.tuning.late_results), {1}},
      {"erased_keys", 1, 4'096, AT(cluster_limits.tuning.erased_keys), {1, 4}},
      {"jobs", 1, kLarge, AT(cluster_limits.tuning.jobs), {1, 2}},
      {"job_runs", 1, 20, AT(cluster_limits.tuning.job_runs), {1, 3}},
      {"pool_members", 1, kLarge, AT(cluster_limits.tuning.pool_members), {1, 3}},
      {"labels", 1, 16, AT(cluster_limits.tuning.labels), {1}},
      {"label_bytes", 1, 63, AT(cluster_limits.tuning.label_bytes), {2}},
      {"key_reservations", 1, kLarge, AT(node_tuning.key_reservations), {1}},
      {"key_reservation_max", ns(1ms), ns(24h), AT(node_tuning.key_reservation_max), {ns(5ms)}},
      {"holders_shown", 1, kLarge, AT(cluster_limits.tuning.holders_shown), {1, 2}},
      {"waiters_shown", 1, kLarge, AT(cluster_limits.tuning.waiters_shown), {1}},
      {"waiter_names_shown", 1, kLarge, AT(cluster_limits.tuning.waiter_names_shown), {1}},
      {"fragment_bytes", 1, 8'388'608, AT(host_tuning.fragment_bytes), {24, 200}},
      {"routing_retries", 1, kLarge, AT(host_tuning.routing_retries), {1, 2}},
      {"directory_retries", 0, kLarge, AT(host_tuning.directory_retries), {0}},
      {"directory_bytes", 1, kLarge, AT(host_tuning.directory_bytes), {100}},
      {"buffered_changes", 1, kLarge, AT(host_tuning.buffered_changes), {1, 2}},
      {"merged_rows", 1, kLarge, AT(host_tuning.merged_rows), {1, 3}},
      {"merged_bytes", 1, kLarge, AT(host_tuning.merged_bytes), {1, 40}},
      {"redirects", 0, kLarge, AT(host_tuning.redirects), {0, 1}},
      {"forwarder_timeout", ns(1ms), ns(24h), AT(host_tuning.forwarder_timeout), {ns(500ms)}},
      {"retry_server_after", ns(1ms), ns(24h), AT(host_tuning.retry_server_after), {ns(500ms)}},
      {"reported_waits", 1, kLarge, AT(host_tuning.reported_waits)},
      {"locks_per_scan_interval", 1, kLarge, AT(host_tuning.locks_per_scan_interval), {4}},
      {"load_samples", 3, kLarge, AT(host_tuning.load_samples), {12}},
      {"repairs_at_once", 1, kLarge, AT(host_tuning.repairs_at_once), {1}},
      {"rebalances_at_once", 1, kLarge, AT(host_tuning.rebalances_at_once), {1}},
      {"transfers_at_once", 1, kLarge, AT(host_tuning.transfers_at_once), {1}},
      {"merged_names", 1, kLarge, AT(host_tuning.merged_names), {2}},
      {"steady_after", ns(1ms), ns(24h), AT(host_tuning.steady_after), {ns(500ms), ns(2s)}},
      {"decision_timeout", ns(1ms), ns(24h), AT(host_tuning.decision_timeout), {ns(1s)}},
      {"swept_entries", 1, kLarge, AT(sweep.entries), {1}},
      {"swept_shared_rows", 1, kLarge, AT(sweep.shared_rows), {1}},
      {"swept_chunks", 1, kLarge, AT(sweep.chunks), {1}},
      {"client_window", 2, kLarge, AT(client_tuning.window), {2, 4}},
      {"renewals_known", 1, kLarge, AT(client_tuning.renewals_known), {1}},
      {"grants_known", 1, kLarge, AT(unused_tuning)},
      {"cached_ranges", 1, kLarge, AT(client_tuning.cached_ranges), {1, 2}},
      {"direct_connections", 1, kLarge, AT(client_tuning.direct_connections), {1}},
      {"forwarded_before_direct", 1, kLarge, AT(client_tuning.forwarded_before_direct), {1}},
      {"direct_idle", ns(1ms), ns(24h), AT(client_tuning.direct_idle), {ns(100ms)}},
      {"repeat_blocking_after", ns(1ms), ns(24h), AT(client_tuning.repeat_blocking_after), {ns(300ms)}},
  };
}

std::vector<TuningKey> limit_keys() {
  return {
      {"attempts_max", 1, 1'000'000, AT(cluster_limits.attempts_max), {1, 2}},
      {"audit_entries", 0, 1'000'000, AT(cluster_limits.audit_entries), {0, 3}},
      {"entries_per_hold", 1, 10'000, AT(cluster_limits.entries_per_hold), {1, 2}},
      {"evict_lru", 0, 1, AT(cluster_limits.evict_lru)},
      {"listed", 1, 100'000, AT(cluster_limits.listed), {1, 2}},
      {"listed_bytes", 1, 1 << 20, AT(cluster_limits.listed_bytes), {1, 100}},
      {"lock_delay_max", ns(0ms), ns(720h), AT(cluster_limits.lock_delay_max), {ns(0ms), ns(200ms)}},
      {"locks", 1, 10'000'000, AT(cluster_limits.locks), {1, 3}},
      {"names_per_pool", 1, 256, AT(cluster_limits.names_per_pool), {2, 3}},
      {"names_per_request", 1, 256, AT(cluster_limits.names_per_request), {1, 2}},
      {"record_bytes", 1, below(36, 0), AT(cluster_limits.record_bytes), {64, 300}},
      {"record_ttl_max", ns(1h), ns(87'600h), AT(cluster_limits.record_ttl_max), {ns(1h), ns(24h)}},
      {"records", 1, 10'000'000, AT(cluster_limits.records), {1, 3}},
      {"replies_per_session", 1, 1'024, AT(cluster_limits.replies_per_session), {1, 4}},
      {"sessions", 1, 1'000'000, AT(cluster_limits.sessions), {2, 6}},
      {"text_bytes", 64, 4'096, AT(cluster_limits.text_bytes), {64}},
      {"ttl_max", ns(60s), ns(720h), AT(cluster_limits.ttl_max), {ns(60s)}},
      {"ttl_min", ns(1ms), ns(60s), AT(cluster_limits.ttl_min), {ns(1ms), ns(1s)}},
      {"value_bytes", 1, 520'192, AT(cluster_limits.value_bytes), {1, 4}},
      {"waiters", 1, 2'000'000, AT(cluster_limits.waiters), {1, 3}},
      {"waiters_per_lock", 1, 200'000, AT(cluster_limits.waiters_per_lock), {1, 2}},
  };
}

// A leader paces tokens and revisions from 2^48 (core/node/writes/epoch.cpp), and an epoch has 2^40 of them.
std::vector<TuningKey> start_keys() {
  return {
      {"token", 0, kCounterMax, AT(start.token), {below(32), below(40), below(48), kCounterMax}},
      {"revision", 0, kCounterMax, AT(start.revision), {below(32), below(40), below(48), kCounterMax}},
      {"session", 0, kCounterMax, AT(start.session), {below(32), kCounterMax}},
      {"order", 0, kCounterMax, AT(start.order), {below(32), kCounterMax}},
      {"log_clock", 0, below(42, 0), AT(start.log_clock), {below(31, 2'000), below(32, 2'000), below(42, 0)}},
      {"term", 0, kCounterMax, AT(start.term), {below(31, 2), below(32, 2), kCounterMax}},
      {"index", 0, kIndexMax, AT(start.index), {below(31), below(32), kIndexMax}},
  };
}

#undef AT

// Limits are drawn less often, because each of them can keep a workload from doing much.
const std::vector<TuningGroup>& tuning_table() {
  static const std::vector<TuningGroup> table = {{"tuning", 1, raft_keys()},
                                                 {"tuning", 8, size_keys()},
                                                 {"limits", 32, limit_keys()},
                                                 {"start", 16, start_keys()}};
  return table;
}

void read_tuning_key(const Field& field, const TuningKey& key, Scenario& scenario) {
  const auto slot = key.in(scenario);
  if (!slot.is_duration()) return slot.set(field.integer(key.min, key.max));
  const auto value = field.duration().count();
  if (value < key.min || value > key.max) {
    field.fail("expected a duration between " + base::format_duration(Duration(key.min)) + " and " +
               base::format_duration(Duration(key.max)));
  }
  slot.set(value);
}

void read_tuning_section(const Field& field, std::string_view section, Scenario& scenario) {
  std::vector<const TuningKey*> keys;
  std::vector<std::string> names;
  for (const auto& group : tuning_table()) {
    if (group.section != section) continue;
    for (const auto& key : group.keys) {
      keys.push_back(&key);
      names.emplace_back(key.name);
    }
  }
  field.only(names);
  for (const auto* key : keys) {
    if (const auto value = field.find(key->name)) read_tuning_key(*value, *key, scenario);
  }
}

bool is_met(DrawnIf condition, const Scenario& scenario) {
  if (condition == DrawnIf::baseline) return !scenario.starts_at_first_level();
  if (condition == DrawnIf::always) return true;
  const auto is_fast = [](const Distribution& latency_ns) {
    return latency_ns.middle() < ns(10ms) && latency_ns.greatest() < ns(200ms);
  };
  return is_fast(scenario.network.latency_ns) && is_fast(scenario.disk.latency_ns) &&
         scenario.network.bandwidth == 0 &&
         std::ranges::all_of(scenario.disk.own_latency_ns,
                             [&](const auto& own) { return is_fast(own.second); }) &&
         std::ranges::all_of(scenario.links, [&](const auto& link) {
           return is_fast(link.latency_ns.value_or(0)) && !link.bandwidth;
         });
}

// The timeouts only grow, because shorter ones might never elect a leader at the scenario's latencies.
void draw_timeouts(raft::Tuning& tuning, base::Random& random) {
  const auto percent = static_cast<std::int64_t>(100 + 50 * random.below(3));
  tuning.election_min = tuning.election_min * percent / 100;
  tuning.election_max = tuning.election_max * percent / 100;
  if (random.below(2) == 0) tuning.heartbeat = tuning.heartbeat * 3 / 2;
  tuning.heartbeat = std::min(tuning.heartbeat, tuning.election_min / 3);
}

// The periods pass the default TTLs of records and jobs, and 2^32 milliseconds.
void draw_idle_period(Scenario& scenario, std::uint64_t seed) {
  constexpr Duration kPeriods[] = {2h, 25h, 24h * 50};
  base::Random random(seed, "swarm idle");
  if (scenario.idle == Duration(0) && random.below(16) == 0)
    scenario.idle = kPeriods[random.below(std::size(kPeriods))];
}

}  // namespace

void read_tunings(const Field& cluster, Scenario& scenario) {
  for (const char* section : {"limits", "start"}) {
    if (const auto field = cluster.find(section)) read_tuning_section(*field, section, scenario);
  }
  const auto field = cluster.find("tuning");
  if (!field) return;
  if (field->is_string()) {
    scenario.swarm_tuning = field->name("tuning", {"swarm"}) == "swarm";
    return;
  }
  read_tuning_section(*field, "tuning", scenario);
  const auto& tuning = scenario.tuning;
  const bool is_ordered = tuning.heartbeat.count() > 0 && tuning.heartbeat < tuning.election_min &&
                          tuning.election_min < tuning.election_max;
  if (!is_ordered) field->fail("expected 0 < heartbeat < election_min < election_max");
}

void draw_tunings(Scenario& scenario, std::uint64_t seed) {
  base::Random shared(seed, "swarm tuning");
  draw_timeouts(scenario.tuning, shared);
  const auto given = scenario.tuning;
  const auto given_tick = scenario.node_tuning.tick_interval;
  Scenario defaults;
  for (const auto& group : tuning_table()) {
    for (const auto& key : group.keys) {
      if (key.choices.empty() || !is_met(key.condition, scenario)) continue;
      const auto slot = key.in(scenario);
      if (group.one_in == 1) {
        const auto chosen = shared.below(key.choices.size() + 1);
        if (chosen < key.choices.size()) slot.set(key.choices[chosen]);
        continue;
      }
      // Each key has its own stream, so a new key does not change what a seed draws for the others.
      base::Random random(seed, std::string("swarm ") + group.section + " " + key.name);
      if (slot.get() == key.in(defaults).get() && random.below(group.one_in) == 0)
        slot.set(key.choices[random.below(key.choices.size())]);
    }
  }
  // One entry for each round trip does not keep up with the ticks of the log clock if trips can be slow.
  auto& drawn = scenario.tuning;
  if (drawn.append_entries_max == 1 && drawn.inflight_messages_max == 1 && scenario.longest_trip() >= 50ms) {
    drawn.append_entries_max = given.append_entries_max;
    drawn.inflight_messages_max = given.inflight_messages_max;
  }
  // Nor does one snapshot chunk for each round trip, if chunks are lost.
  if (drawn.inflight_pieces_max == 1 && scenario.network.loss.greatest() > 0)
    scenario.node_tuning.tick_interval = given_tick;
  // A server whose usual commit of two writes takes longer than this stays out of service.
  auto usual_write = scenario.disk.latency_ns.middle();
  for (const auto& own : scenario.disk.own_latency_ns)
    usual_write = std::max(usual_write, own.second.middle());
  if (Duration(usual_write) >= drawn.write_max / 2) drawn.write_max = given.write_max;
  draw_idle_period(scenario, seed);
}

std::vector<ChangedTuning> changed_tunings(Scenario scenario) {
  std::vector<ChangedTuning> changed;
  Scenario defaults;
  for (const auto& group : tuning_table()) {
    for (const auto& key : group.keys) {
      const auto slot = key.in(scenario);
      if (slot.get() != key.in(defaults).get())
        changed.push_back({group.section, key.name, slot.get(), slot.is_duration()});
    }
  }
  return changed;
}

}  // namespace sim
