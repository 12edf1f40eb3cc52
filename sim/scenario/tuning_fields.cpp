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
  const char* description;            // without the default
  std::vector<std::int64_t> choices;  // A swarm draws one of these.
  DrawnIf condition;
};

TuningKey tunable(const char* name, std::int64_t min, std::int64_t max, TuningSlot (*in)(Scenario&),
                  const char* description, std::initializer_list<std::int64_t> choices = {},
                  DrawnIf condition = DrawnIf::always) {
  return {name, min, max, in, description, choices, condition};
}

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
      tunable("heartbeat", 0, kAnyDuration, AT(tuning.heartbeat),
              "Interval between a leader's heartbeats. Must be less than `election_min`."),
      tunable("election_min", 0, kAnyDuration, AT(tuning.election_min),
              "Minimum election timeout. A voter also refuses votes for this long after a message from its "
              "leader."),
      tunable("election_max", 0, kAnyDuration, AT(tuning.election_max),
              "Maximum election timeout. Must be more than `election_min`."),
      tunable("clock_drift_ppm", 1, 400'000, AT(tuning.clock_drift_ppm),
              "Clock drift that lease reads and the log clock tolerate, in parts per million."),
      tunable("append_entries_max", 1, 100'000, AT(tuning.append_entries_max),
              "Maximum entries per AppendEntries message.", {1, 3, 16}, DrawnIf::fast_trips),
      tunable("append_bytes_max", 1, 1 << 20, AT(tuning.append_bytes_max),
              "Maximum bytes of entries per AppendEntries message.", {512, 8'192}),
      tunable("inflight_messages_max", 1, 1'000, AT(tuning.inflight_messages_max),
              "Maximum unacknowledged AppendEntries messages per follower.", {1, 3}, DrawnIf::fast_trips),
      tunable("inflight_bytes_max", 1, kLarge, AT(tuning.inflight_bytes_max),
              "Maximum unacknowledged bytes of entries per follower.", {2'048, 65'536}),
      tunable("inflight_pieces_max", 1, 1'000, AT(tuning.inflight_pieces_max),
              "Maximum unacknowledged snapshot chunks per follower.", {1, 8}),
      tunable("snapshot_entries", 1, kLarge, AT(snapshots.entries),
              "A server takes a snapshot after applying this many entries.", {40, 80, 150, 600}),
      tunable("keep_entries", 0, kLarge, AT(snapshots.keep_entries),
              "Log entries retained after a snapshot, for slow followers.", {5, 50}),
      tunable("piece_bytes", 1, kLarge, AT(snapshots.piece_bytes),
              "Approximate size of a snapshot chunk in bytes.", {256, 512, 4'096}),
  };
}

std::vector<TuningKey> size_keys() {
  return {
      tunable("snapshot_bytes", 1, kLarge, AT(snapshots.bytes),
              "A server takes a snapshot after applying this many bytes of entries.", {4'096}),
      tunable("keep_bytes", 0, kLarge, AT(snapshots.keep_bytes),
              "Bytes of log entries retained after a snapshot. The lower of the two limits applies.",
              {1'024}),
      tunable("caught_up_within", 1, kLarge, AT(tuning.caught_up_within),
              "Entries that a learner may lag behind when it is promoted.", {1, 4}),
      tunable("compacted_at_once", 1, kLarge, AT(tuning.compacted_at_once),
              "Log entries that one write compacts.", {1, 3}),
      tunable("reads_waiting_max", 1, kLarge, AT(tuning.reads_waiting_max),
              "Pending reads above which a leader refuses those of its followers.", {1, 2}),
      tunable("write_max", ns(1ms), ns(24h), AT(tuning.write_max),
              "Duration of a disk write after which a leader transfers leadership.", {ns(500ms)}),
      tunable("promises_wanted_for", ns(1ms), ns(24h), AT(tuning.promises_wanted_for),
              "How long a leader keeps up its read lease after a lease read.", {ns(1ms), ns(200ms)}),
      tunable("quiescent_after", ns(1ms), ns(24h), AT(tuning.quiescent_after),
              "Time without requests after which a group becomes quiescent.", {ns(1ms), ns(100ms)}),
      tunable("light_bytes", 1, kLarge, AT(snapshots.light_bytes),
              "Snapshot size above which `snapshot_entries` and `snapshot_bytes` grow in proportion.",
              {1'024}),
      tunable("batch_bytes", 1, kLarge, AT(node_tuning.batch_bytes),
              "Size above which a batch of commands is split over several log entries.", {1, 100}),
      tunable("entry_bytes", 64, 524'288, AT(node_tuning.entry_bytes),
              "Size above which a command is refused.", {256, 1'024}),
      tunable("commands_per_step", 1, kLarge, AT(node_tuning.commands_per_step),
              "Committed commands that a replica applies in one step.", {1, 3}),
      tunable("large_value_bytes", 1, kLarge, AT(node_tuning.large_value_bytes),
              "Bytes of values from which a retry shares the log entry of its first copy.", {1}),
      tunable("deferred_bytes", 1, kLarge, AT(node_tuning.deferred_bytes),
              "Size of committed entries at which a follower applies them before the next heartbeat.",
              {1, 400}),
      tunable("busy_lock_waiters", 1, kLarge, AT(node_tuning.busy_lock_waiters),
              "Waiters from which a request for a recently granted lock waits for the holder's release.",
              {1}),
      tunable("busy_lock_delay", ns(1ms), ns(24h), AT(node_tuning.busy_lock_delay),
              "How long a request waits for a release with `busy_lock_waiters`, and how recent the grant "
              "must be.",
              {ns(50ms)}),
      tunable("elements_freed_per_step", 1, kLarge, AT(node_tuning.elements_freed_per_step),
              "Elements of a replaced state that one step frees.", {1, 8}),
      tunable("tick_interval", ns(1ms), ns(24h), AT(node_tuning.tick_interval),
              "Maximum interval between log entries while anything can expire.", {ns(50ms), ns(500ms)},
              DrawnIf::fast_trips),
      tunable("clock_reading_age", ns(1ms), ns(24h), AT(node_tuning.clock_reading_age),
              "Interval at which a follower reads the leader's log clock.", {ns(100ms)}),
      tunable("event_buffer", 1, kLarge, AT(node_tuning.events.changes),
              "Changes that are kept for watches that reconnect.", {1, 8}),
      tunable("event_buffer_bytes", 1, kLarge, AT(node_tuning.events.bytes), "Bytes of those changes.",
              {1, 2'048}),
      tunable("event_buffer_moves", 1, kLarge, AT(node_tuning.events.moves),
              "Moves of names that are kept for those watches.", {1, 2}),
      tunable("reply_bytes_per_step", 1, kLarge, AT(node_tuning.reply_bytes_per_step),
              "Large replies to queries that one caller gets in a step.", {1, 2'000}),
      tunable("watch_message_bytes", 1, kLarge, AT(node_tuning.watch_message_bytes),
              "Approximate size of one message of a watch.", {1, 200}),
      tunable("delivery_messages", 1, kLarge, AT(node_tuning.delivery_messages),
              "Inter-group messages per request.", {1, 2}),
      tunable("delivery_bytes", 1, kLarge, AT(node_tuning.delivery_bytes),
              "Bytes of inter-group messages per request.", {1, 200}),
      tunable("delivery_timeout", ns(1ms), ns(24h), AT(node_tuning.delivery_timeout),
              "Time after which unanswered inter-group messages are sent again.", {ns(200ms)},
              DrawnIf::fast_trips),
      tunable("move_message_bytes", 1, 8'384'512, AT(node_tuning.move_message_bytes),
              "Size above which a step of a move is refused.", {2'048}),
      // A removal keeps its place in the queue while other requests move its groups away.
      tunable("admin_requests", 1, kLarge, AT(node_tuning.admin_requests),
              "Administrative requests in progress on one replica.", {3}),
      tunable("backups_at_once", 1, kLarge, AT(node_tuning.backups), "Backups in progress on one replica.",
              {1}),
      tunable("backup_timeout", ns(1ms), ns(24h), AT(node_tuning.backup_timeout),
              "Time after which a server drops a backup that is not being read.", {ns(500ms)}),
      tunable("restore_write_bytes", 1, kLarge, AT(node_tuning.restore_write_bytes),
              "Bytes that a restore writes per transaction.", {1}),
      tunable("full_disk_silence", ns(1ms), ns(24h), AT(node_tuning.full_disk_silence),
              "Time after which the full disk of a silent server is ignored.", {ns(500ms)}),
      tunable("move_names", 1, kLarge, AT(cluster_limits.tuning.move_names), "Names per step of a move.",
              {1, 2}),
      tunable("move_bytes", 1, kLarge, AT(cluster_limits.tuning.move_bytes),
              "Bytes of values per step of a move.", {1, 64}),
      tunable("move_sessions", 1, kLarge, AT(cluster_limits.tuning.move_sessions),
              "Session updates per step of a move.", {1, 2}),
      tunable("tied_names", 1, kLarge, AT(cluster_limits.tuning.tied_names),
              "Names outside the range that may move with it because a request ties them to it."),
      tunable("switch_names", 1, kLarge, AT(cluster_limits.tuning.switch_names),
              "Locks and changed names in the step that switches a move.", {1, 3}),
      tunable("copy_passes", 1, kLarge, AT(cluster_limits.tuning.copy_passes),
              "Passes of a move over names that keep changing.", {1}),
      tunable("unsent_ranges", 1, kLarge, AT(cluster_limits.tuning.unsent_ranges),
              "Changed names that a move tracks before it copies everything again.", {2}),
      tunable("recorded_moves", 1, kLarge, AT(cluster_limits.tuning.recorded_moves), "Moves in progress.",
              {1, 2}),
      tunable("unreported_moves", 1, kLarge, AT(cluster_limits.tuning.unreported_moves),
              "Undelivered messages for the first group at which a group takes no more names.", {1}),
      tunable("quota_names", 1, kLarge, AT(cluster_limits.tuning.quota_names),
              "Names that one log entry counts for new quotas.", {1, 3}),
      tunable("additions_kept", 1, kLarge, AT(cluster_limits.tuning.additions_kept),
              "Additions of groups whose repetitions are recognized.", {1}),
      tunable("returned_names", 1, kLarge, AT(host_tuning.returned_names),
              "Idle names per scan that return to their ranges.", {1}),
      tunable("return_names_after", ns(1ms), ns(24h), AT(host_tuning.return_names_after),
              "Interval of the scans for idle names.", {ns(500ms)}),
      tunable("deadlock_steps", 1, kLarge, AT(cluster_limits.tuning.deadlock_steps),
              "Holders and waiters that deadlock searches visit per log entry. A deadlock beyond that is not "
              "refused."),
      tunable("deadlock_links", 2, kLarge, AT(cluster_limits.tuning.deadlock_links),
              "Links that the reply to a deadlock shows.", {2}),
      tunable("queue_entries_per_waiter", 1, kLarge, AT(cluster_limits.tuning.queue_entries_per_waiter),
              "Wait queue entries for pools, as a multiple of the limit `waiters`.", {1}),
      tunable("ancestors", 1, 64, AT(cluster_limits.tuning.ancestors), "Nesting depth of sessions.", {1}),
      tunable("lost_holds", 1, 64, AT(cluster_limits.tuning.lost_holds),
              "Notices of lost holds that a session keeps.", {1}, DrawnIf::baseline),
      tunable("late_results", 1, 4, AT(cluster_limits.tuning.late_results),
              "Late results that the record of a job keeps.", {1}),
      tunable("erased_keys", 1, 4'096, AT(cluster_limits.tuning.erased_keys),
              "Erased keys that a group remembers for conditions on absent keys.", {1, 4}),
      tunable("jobs", 1, kLarge, AT(cluster_limits.tuning.jobs), "Scheduled jobs that a group lists.",
              {1, 2}),
      tunable("job_runs", 1, 20, AT(cluster_limits.tuning.job_runs), "Runs in the history of a job.", {1, 3}),
      tunable("pool_members", 1, kLarge, AT(cluster_limits.tuning.pool_members),
              "Members of all pools in a group.", {1, 3}),
      tunable("labels", 1, 16, AT(cluster_limits.tuning.labels), "Labels of a pool member or of a request.",
              {1}),
      tunable("label_bytes", 1, 63, AT(cluster_limits.tuning.label_bytes),
              "Length of the key and of the value of a label.", {2}),
      tunable("key_reservations", 1, kLarge, AT(node_tuning.key_reservations),
              "Transactions for which a leader postpones other writes.", {1}),
      tunable("key_reservation_max", ns(1ms), ns(24h), AT(node_tuning.key_reservation_max),
              "Time for which a leader postpones other writes for one transaction.", {ns(5ms)}),
      tunable("holders_shown", 1, kLarge, AT(cluster_limits.tuning.holders_shown),
              "Holders that the status of a name shows.", {1, 2}),
      tunable("waiters_shown", 1, kLarge, AT(cluster_limits.tuning.waiters_shown),
              "Waiters that the status of a name shows.", {1}),
      tunable("waiter_names_shown", 1, kLarge, AT(cluster_limits.tuning.waiter_names_shown),
              "Other names that the status shows for the first waiter.", {1}),
      tunable("fragment_bytes", 1, 8'388'608, AT(host_tuning.fragment_bytes),
              "Frame size above which a server sends a message in fragments.", {24, 200}),
      tunable("routing_retries", 1, kLarge, AT(host_tuning.routing_retries),
              "Retries by a server of a request whose name is moving.", {1, 2}),
      tunable("directory_retries", 0, kLarge, AT(host_tuning.directory_retries),
              "Retries of a listing or watch before it goes to all groups.", {0}),
      tunable("directory_bytes", 1, kLarge, AT(host_tuning.directory_bytes),
              "Size of the map above which a request for names in several groups is refused.", {100}),
      tunable("buffered_changes", 1, kLarge, AT(host_tuning.buffered_changes),
              "Messages that a watch buffers until all its groups have replied.", {1, 2}),
      tunable("merged_rows", 1, kLarge, AT(host_tuning.merged_rows),
              "Rows of a page that is merged from several groups.", {1, 3}),
      tunable("merged_bytes", 1, kLarge, AT(host_tuning.merged_bytes), "Bytes of such a page.", {1, 40}),
      tunable("redirects", 0, kLarge, AT(host_tuning.redirects),
              "Redirects that a forwarded request follows.", {0, 1}),
      tunable("forwarder_timeout", ns(1ms), ns(24h), AT(host_tuning.forwarder_timeout),
              "Silence of a server after which its forwarded requests are canceled.", {ns(500ms)}),
      tunable("retry_server_after", ns(1ms), ns(24h), AT(host_tuning.retry_server_after),
              "Time after which requests are forwarded to an unresponsive server again.", {ns(500ms)}),
      tunable("reported_waits", 1, kLarge, AT(host_tuning.reported_waits),
              "Waits that are searched for deadlocks across groups. A deadlock beyond that is not found."),
      tunable("locks_per_scan_interval", 1, kLarge, AT(host_tuning.locks_per_scan_interval),
              "Locks for each 500 ms between two scans for such waits.", {4}),
      tunable("load_samples", 3, kLarge, AT(host_tuning.load_samples),
              "Names that are sampled to find the split point of a group.", {12}),
      tunable("repairs_at_once", 1, kLarge, AT(host_tuning.repairs_at_once),
              "Groups whose missing replicas are replaced at the same time.", {1}),
      tunable("rebalances_at_once", 1, kLarge, AT(host_tuning.rebalances_at_once),
              "Groups whose replicas are rebalanced at the same time.", {1}),
      tunable("transfers_at_once", 1, kLarge, AT(host_tuning.transfers_at_once),
              "Leadership transfers per round of balancing.", {1}),
      tunable("merged_names", 1, kLarge, AT(host_tuning.merged_names),
              "Names of two groups above which they are not merged.", {2}),
      tunable("steady_after", ns(1ms), ns(24h), AT(host_tuning.steady_after),
              "Time for which a server must be responsive before balancing uses it.", {ns(500ms), ns(2s)}),
      tunable("decision_timeout", ns(1ms), ns(24h), AT(host_tuning.decision_timeout),
              "Time after which a placement decision no longer blocks others.", {ns(1s)}),
      tunable("swept_entries", 1, kLarge, AT(sweep.entries),
              "Compacted entries that one SQLite transaction deletes.", {1}),
      tunable("swept_shared_rows", 1, kLarge, AT(sweep.shared_rows),
              "Rows of the other groups' entries that one SQLite transaction deletes.", {1}),
      tunable("swept_chunks", 1, kLarge, AT(sweep.chunks),
              "Chunks of old snapshots that one SQLite transaction deletes.", {1}),
      tunable("client_window", 2, kLarge, AT(client_tuning.window), "Unacknowledged operations of a client.",
              {2, 4}),
      tunable("renewals_known", 1, kLarge, AT(client_tuning.renewals_known),
              "Renewals that a client remembers to measure leases.", {1}),
      tunable("grants_known", 1, kLarge, AT(unused_tuning),
              "Accepted for older scenarios, without an effect."),
      tunable("cached_ranges", 1, kLarge, AT(client_tuning.cached_ranges),
              "Entries of a client's range cache.", {1, 2}),
      tunable("direct_connections", 1, kLarge, AT(client_tuning.direct_connections),
              "Direct connections of a client.", {1}),
      tunable("forwarded_before_direct", 1, kLarge, AT(client_tuning.forwarded_before_direct),
              "Forwarded requests after which a client opens a direct connection.", {1}),
      tunable("direct_idle", ns(1ms), ns(24h), AT(client_tuning.direct_idle),
              "Time after which a client closes an unused direct connection.", {ns(100ms)}),
      tunable("repeat_blocking_after", ns(1ms), ns(24h), AT(client_tuning.repeat_blocking_after),
              "Time after which a client repeats a blocking request.", {ns(300ms)}),
  };
}

std::vector<TuningKey> limit_keys() {
  return {
      tunable("attempts_max", 1, 1'000'000, AT(cluster_limits.attempts_max), "Attempts of a job.", {1, 2}),
      tunable("audit_entries", 0, 1'000'000, AT(cluster_limits.audit_entries), "Entries of the audit trail.",
              {0, 3}),
      tunable("entries_per_hold", 1, 10'000, AT(cluster_limits.entries_per_hold), "Acquisitions of one hold.",
              {1, 2}),
      tunable("evict_lru", 0, 1, AT(cluster_limits.evict_lru),
              "1 evicts finished records when the store is full. The checks do not model eviction."),
      tunable("listed", 1, 100'000, AT(cluster_limits.listed), "Rows per page of a listing.", {1, 2}),
      tunable("listed_bytes", 1, 1 << 20, AT(cluster_limits.listed_bytes), "Bytes per page of a listing.",
              {1, 100}),
      tunable("lock_delay_max", ns(0ms), ns(720h), AT(cluster_limits.lock_delay_max), "Maximum lock delay.",
              {ns(0ms), ns(200ms)}),
      tunable("locks", 1, 10'000'000, AT(cluster_limits.locks), "Names that are held.", {1, 3}),
      tunable("names_per_pool", 1, 256, AT(cluster_limits.names_per_pool), "Names in a pool.", {2, 3}),
      tunable("names_per_request", 1, 256, AT(cluster_limits.names_per_request), "Names per request.",
              {1, 2}),
      tunable("record_bytes", 1, below(36, 0), AT(cluster_limits.record_bytes),
              "Bytes of all records and keys.", {64, 300}),
      tunable("record_ttl_max", ns(1h), ns(87'600h), AT(cluster_limits.record_ttl_max),
              "Maximum TTL of a record.", {ns(1h), ns(24h)}),
      tunable("records", 1, 10'000'000, AT(cluster_limits.records), "Records and keys.", {1, 3}),
      tunable("replies_per_session", 1, 1'024, AT(cluster_limits.replies_per_session),
              "Replies that a session keeps for retries.", {1, 4}),
      tunable("sessions", 1, 1'000'000, AT(cluster_limits.sessions), "Sessions.", {2, 6}),
      tunable("text_bytes", 64, 4'096, AT(cluster_limits.text_bytes), "Bytes of a note or a description.",
              {64}),
      tunable("ttl_max", ns(60s), ns(720h), AT(cluster_limits.ttl_max),
              "Maximum TTL of a session or a detached hold.", {ns(60s)}),
      tunable("ttl_min", ns(1ms), ns(60s), AT(cluster_limits.ttl_min),
              "Minimum TTL of a session, a detached hold or a record.", {ns(1ms), ns(1s)}),
      tunable("value_bytes", 1, 520'192, AT(cluster_limits.value_bytes), "Bytes of the value of a record.",
              {1, 4}),
      tunable("waiters", 1, 2'000'000, AT(cluster_limits.waiters), "Waiting requests.", {1, 3}),
      tunable("waiters_per_lock", 1, 200'000, AT(cluster_limits.waiters_per_lock),
              "Waiting requests per name.", {1, 2}),
  };
}

// A leader paces tokens and revisions from 2^48 (core/node/writes/epoch.cpp), and an epoch has 2^40 of them.
std::vector<TuningKey> start_keys() {
  return {
      tunable("token", 0, kCounterMax, AT(start.token), "The last fencing token that was issued.",
              {below(32), below(40), below(48), kCounterMax}),
      tunable("revision", 0, kCounterMax, AT(start.revision), "The last revision that was issued.",
              {below(32), below(40), below(48), kCounterMax}),
      tunable("session", 0, kCounterMax, AT(start.session), "The last session id that was issued.",
              {below(32), kCounterMax}),
      tunable("order", 0, kCounterMax, AT(start.order),
              "The counters that order wait queues, records and the audit trail.", {below(32), kCounterMax}),
      tunable("log_clock", 0, below(42, 0), AT(start.log_clock), "The log clock in milliseconds.",
              {below(31, 2'000), below(32, 2'000), below(42, 0)}),
      tunable("term", 0, kCounterMax, AT(start.term), "The Raft term.",
              {below(31, 2), below(32, 2), kCounterMax}),
      tunable("index", 0, kIndexMax, AT(start.index), "The log index.", {below(31), below(32), kIndexMax}),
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
  if (!slot.is_duration()) return slot.set(field.integer());
  const auto value = field.duration().count();
  if (value < key.min || value > key.max) {
    field.fail("expected a duration between " + base::format_duration(Duration(key.min)) + " and " +
               base::format_duration(Duration(key.max)));
  }
  slot.set(value);
}

void read_tuning_section(const Field& field, std::string_view section, Scenario& scenario) {
  field.only();
  for (const auto& group : tuning_table()) {
    if (group.section != section) continue;
    for (const auto& key : group.keys) {
      if (const auto value = field.find(key.name)) read_tuning_key(*value, key, scenario);
    }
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
    scenario.swarm_tuning = field->name("tuning") == "swarm";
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

namespace syntax {

Type tuning_type(std::string_view section) {
  std::vector<Key> keys;
  Scenario defaults;
  for (const auto& group : tuning_table()) {
    if (group.section != section) continue;
    for (const auto& key : group.keys) {
      const auto slot = key.in(defaults);
      const auto usual =
          slot.is_duration() ? base::format_duration(Duration(slot.get())) : std::to_string(slot.get());
      keys.push_back({key.name,
                      slot.is_duration() ? duration().examples('"' + usual + '"') : integer(key.min, key.max),
                      key.description + (slot.get() < key.min ? "" : " Default: " + usual + ".")});
    }
  }
  return object(std::move(keys));
}

}  // namespace syntax

}  // namespace sim
