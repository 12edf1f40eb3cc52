// The one place from which an exporter reads: every figure with its name, kind and meaning.
#include "core/node/metrics.hpp"

#include <utility>

#include "core/node/admin/member_health.hpp"

namespace node {
namespace {

class Rows {
 public:
  void count(const char* name, std::uint64_t value, const char* help) {
    add(name, lock::MetricKind::counter, value, help);
  }
  void gauge(const char* name, std::uint64_t value, const char* help) {
    add(name, lock::MetricKind::gauge, value, help);
  }
  void histogram(const char* name, const base::Histogram& histogram, const char* help) {
    add(name, lock::MetricKind::histogram, histogram.sum(), help);
    rows_.back().buckets.assign(histogram.buckets().begin(), histogram.buckets().end());
  }
  std::vector<lock::Metric> take() { return std::move(rows_); }

 private:
  void add(const char* name, lock::MetricKind kind, std::uint64_t value, const char* help) {
    rows_.push_back({std::string("lockd_") + name, help, kind, value, {}});
  }
  std::vector<lock::Metric> rows_;
};

void elections(Rows& rows, const raft::Raft& raft) {
  const auto& c = raft.counters();
  rows.gauge("raft_term", raft.term().value, "Current Raft term");
  rows.gauge("raft_leads", raft.is_leader() ? 1 : 0, "1 if this server is the leader, otherwise 0");
  rows.count("raft_pre_votes_total", c.pre_votes, "Pre-vote rounds started by this server");
  rows.count("raft_elections_total", c.elections, "Elections in which this server was a candidate");
  rows.count("raft_elections_won_total", c.elections_won, "Elections won by this server");
  rows.count("raft_votes_granted_total", c.votes_granted, "Votes granted to other servers");
  rows.count("raft_quorum_lost_total", c.quorum_lost,
             "Times this server stepped down as leader because no majority responded");
  rows.count("raft_transfers_begun_total", c.transfers_begun, "Leadership transfers started");
  rows.count("raft_transfers_given_up_total", c.transfers_given_up, "Leadership transfers that timed out");
}

void replication(Rows& rows, const raft::Raft& raft) {
  const auto& c = raft.counters();
  const auto& log = raft.log();
  rows.gauge("raft_commit_index", raft.commit().value, "Index of the last committed log entry");
  rows.gauge("raft_last_index", log.last_index().value, "Index of the last entry in the log");
  rows.gauge("raft_durable_index", log.durable_index().value,
             "Index of the last log entry synced to this server's disk");
  rows.gauge("raft_log_entries", log.size(), "Log entries in memory");
  rows.gauge("raft_log_bytes", log.bytes(), "Payload bytes of the log entries in memory");
  rows.gauge("raft_members", raft.configuration().members.size(),
             "Members of the cluster, including learners");
  rows.gauge("raft_voters", raft.configuration().voters(), "Voting members of the cluster");
  rows.gauge("raft_messages_held", raft.sends_held(),
             "Raft messages waiting for a disk write before they can be sent");
  rows.count("raft_entries_proposed_total", c.entries_proposed, "Log entries appended as leader");
  rows.count("raft_configurations_total", c.configurations_proposed,
             "Configuration entries appended as leader");
  rows.count("raft_appends_sent_total", c.appends_sent, "AppendEntries messages sent");
  rows.count("raft_appends_rejected_total", c.appends_rejected,
             "AppendEntries messages rejected by followers");
  rows.count("raft_probes_restarted_total", c.probes_restarted,
             "Times the leader probed a follower again because pipelined entries were lost");
  rows.histogram("raft_append_entries", c.append_entries, "Log entries per AppendEntries message");
  rows.histogram("raft_append_bytes", c.append_bytes, "Bytes per AppendEntries message");
  rows.histogram("raft_round_trip_nanoseconds", c.round_trip_ns, "Round-trip time of heartbeats");
}

void disk(Rows& rows, const raft::Raft& raft) {
  const auto& c = raft.counters();
  rows.gauge("disk_writes_waiting", raft.writes_under_way(), "Raft writes submitted but not yet durable");
  rows.histogram("disk_write_entries", c.write_entries, "Log entries per Raft write");
  rows.histogram("disk_write_nanoseconds", c.write_ns,
                 "Time from submitting a Raft write until it is durable");
}

void snapshots(Rows& rows, const raft::Raft& raft, const Counters& n) {
  const auto& c = raft.counters();
  rows.gauge("snapshot_index", raft.log().snapshot().at.index.value,
             "Index of the last log entry included in the latest snapshot");
  rows.gauge("snapshot_bytes", n.snapshot_bytes, "Size of the snapshot on disk in bytes");
  rows.count("snapshots_saved_total", n.snapshots_saved, "Snapshots that this server took of its own state");
  rows.count("snapshots_offered_total", c.snapshots_offered, "Snapshot transfers to followers started");
  rows.count("snapshots_installed_total", c.snapshots_installed,
             "Snapshots received from a leader and installed");
  rows.count("snapshots_refused_total", c.snapshots_refused,
             "Received snapshots rejected because they could not be read");
  rows.count("snapshot_pieces_sent_total", c.pieces_sent, "Snapshot chunks sent");
  rows.count("snapshot_pieces_sent_again_total", c.pieces_sent_again, "Snapshot chunks retransmitted");
  rows.count("snapshot_pieces_received_total", c.pieces_received, "Snapshot chunks received");
}

void reads(Rows& rows, const raft::Raft& raft, const Counters& n) {
  const auto& c = raft.counters();
  rows.count("queries_linearizable_total", n.queries_linearizable, "Queries with linearizable consistency");
  rows.count("queries_lease_total", n.queries_lease, "Queries with lease consistency");
  rows.count("queries_stale_total", n.queries_stale, "Queries with stale consistency");
  rows.count("reads_by_round_total", c.reads_by_round, "Reads confirmed by a round of heartbeats");
  rows.count("reads_by_lease_total", c.reads_by_lease, "Reads confirmed by the leader lease");
  rows.count("reads_for_peers_total", c.reads_for_peers, "Reads confirmed as leader on behalf of followers");
  rows.count("reads_forwarded_total", c.reads_forwarded,
             "Reads for which this server requested a read index from the leader");
  rows.count("reads_failed_total", c.reads_failed, "Reads that failed because the leader was lost");
  rows.histogram("reads_per_round", c.reads_per_round, "Reads confirmed per round of heartbeats");
}

void watching(Rows& rows, const Watches& watches, const Counters& n) {
  rows.gauge("watches", watches.size(), "Active watches on this server");
  rows.gauge("watch_changes_kept", watches.past().size(), "Changes buffered so that watches can resume");
  rows.gauge("watch_bytes_kept", watches.past().bytes(),
             "Bytes of the changes buffered so that watches can resume");
  rows.count("watch_messages_total", n.watch_messages, "Messages sent to watches");
  rows.count("watch_resets_total", n.watch_resets,
             "Messages to watches that reported a gap and resent the current state");
  rows.count("status_waits_answered_total", n.waits_ended,
             "Blocking status queries completed by a change of the record");
}

void readiness(Rows& rows, const Context& context, lock::Service service) {
  rows.gauge("can_grant", service == lock::Service::grants ? 1 : 0,
             "1 if this server can grant locks, otherwise 0");
  rows.gauge("can_renew", service == lock::Service::none ? 0 : 1,
             "1 if this server can renew and release holds, otherwise 0");
  rows.gauge("caught_up", context.raft().is_catching_up() ? 0 : 1,
             "1 if this server is caught up, otherwise 0");
  rows.gauge("list_differences", context.list_findings().differences.size(),
             "Differences between this server's --members or --cluster and its cluster");
  // Prometheus stores a sample as a double, which cannot hold all 64 bits.
  rows.gauge("cluster_id", context.config().cluster.value & 0xFFFF'FFFF'FFFFU,
             "The lower 48 bits of the cluster id");
  if (const auto servers = can_lose(context)) {
    rows.gauge("can_lose_servers", *servers,
               "Further servers that may fail while every group keeps a majority; only the leader has it");
  }
  const auto left = std::chrono::ceil<std::chrono::seconds>(grace_left(context));
  rows.gauge("grace_period_left_seconds", static_cast<std::uint64_t>(left.count()),
             "Time left of the grace period after a restore or recovery, in which no lock is granted");
}

// Each beside its bound, which lockctl limits moves.
void state(Rows& rows, const lock::Machine& machine) {
  const auto& limits = machine.limits();
  rows.gauge("sessions", machine.sessions().size(), "Open sessions");
  rows.gauge("sessions_limit", limits.sessions, "Maximum number of open sessions");
  rows.gauge("holds", machine.holds().size(), "Current holds; a hold can cover several locks");
  rows.gauge("locks", machine.locks().size(), "Lock names that are held or have waiters");
  rows.gauge("locks_limit", limits.locks, "Maximum number of held locks");
  rows.gauge("waiters", machine.state().locks.waiters(), "Requests waiting for a lock");
  rows.gauge("waiters_limit", limits.waiters, "Maximum number of requests waiting for a lock");
  rows.gauge("records", machine.records().size(), "Status records");
  rows.gauge("jobs", machine.jobs().size(), "Scheduled jobs");
  rows.gauge("jobs_limit", limits.tuning.jobs, "Maximum number of scheduled jobs that are listed");
  rows.gauge("pool_members", machine.pool_members().size(), "Members of all pools");
  rows.gauge("keys", machine.keys().size(),
             "Keys in the key-value store, including those written through the Redis port");
  rows.gauge("records_limit", limits.records, "Maximum number of status records and keys combined");
  rows.gauge("record_bytes", machine.state().records.bytes(),
             "Bytes of the names and values of status records");
  rows.gauge("key_bytes", machine.state().keys.bytes(), "Bytes of keys and their values");
  rows.gauge("record_bytes_limit", limits.record_bytes, "Maximum bytes of status records and keys combined");
}

}  // namespace

std::vector<lock::Metric> metrics_of(const Context& context, const Proposals& proposals,
                                     const BlockingQueries& blocking, const DiskMonitor& monitor,
                                     const ServiceCheck& service, std::size_t replies_owed) {
  const auto& raft = context.raft();
  const auto& counters = context.counters();
  Rows rows;
  elections(rows, raft);
  replication(rows, raft);
  disk(rows, raft);
  snapshots(rows, raft, counters);
  reads(rows, raft, counters);
  rows.gauge("level", context.machine().level().value,
             "Feature level of the cluster, as applied on this server");
  rows.gauge("applied_index", context.applied().value,
             "Index of the last log entry applied to the state machine");
  if (!context.config().group) readiness(rows, context, service.of_server().service());
  state(rows, context.machine());
  const auto wanted_for = context.wanted_holds().oldest_age(context.machine(), context.read_time());
  rows.gauge("wanted_hold_age_seconds", static_cast<std::uint64_t>(wanted_for / std::chrono::seconds(1)),
             "Age of the oldest hold without expiry that a client has waited for or was refused by; 0: none");
  if (monitor.free_bytes())
    rows.gauge("disk_free_bytes", *monitor.free_bytes(), "Bytes by which the data directory can still grow");
  rows.gauge("disk_is_full", monitor.is_full() ? 1 : 0,
             "1 if this server has too little free disk space for a larger state, otherwise 0");
  rows.gauge("proposals_waiting", proposals.entries(),
             "Proposed log entries whose clients are waiting for a reply");
  rows.gauge("answers_owed", replies_owed, "Client requests in progress that have no reply yet");
  rows.gauge("acquires_waiting", proposals.queued_acquires(),
             "Queued acquire requests whose clients are connected to this server");
  rows.gauge("requests_standing", proposals.queued_tickets() + blocking.size(),
             "Blocking requests: queued acquires, watches and blocking queries");
  watching(rows, blocking.watches(), counters);
  rows.count("entries_applied_total", counters.entries_applied, "Log entries applied to the state machine");
  rows.count("commands_applied_total", counters.commands_applied, "Commands applied to the state machine");
  rows.count("apply_backlogs_total", counters.steps_that_left_a_backlog,
             "Processing steps that ended with committed entries still to apply");
  rows.count("answers_total", counters.replies, "Replies sent to clients");
  rows.count("requests_put_off_total", counters.rate_limited,
             "Requests delayed by a quota on requests per second");
  rows.count("redirections_total", counters.redirections, "Requests redirected to another server");
  rows.count("waiters_withdrawn_total", counters.waiters_withdrawn,
             "Queued requests that this leader withdrew because their clients had disconnected");
  rows.histogram("hold_milliseconds", counters.hold_ms,
                 "Duration of the holds that ended while this server led their group");
  rows.histogram("batch_commands", counters.batch_commands, "Commands per log entry");
  rows.histogram("step_inputs", counters.step_inputs, "Inputs handled per processing step");
  return rows.take();
}

}  // namespace node
