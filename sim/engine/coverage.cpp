#include "sim/engine/coverage.hpp"

namespace sim {

namespace {

struct Counter {
  const char* name;
  bool of_faults = false;
};

constexpr Counter kCounters[] = {
    {"audit_pages_read"},
    {"backlogs"},
    {"backups"},
    {"backups_read"},
    {"batches_split"},
    {"bounds_moved"},
    {"breaks"},
    {"changes_of_several_groups"},
    {"changes_watched"},
    {"client_crashes", true},
    {"clients_excused"},
    {"clock_jumps", true},
    {"commands_run"},
    {"commands_stopped"},
    {"connections_broken"},
    {"connections_reset", true},
    {"counted_grants"},
    {"deadlocks"},
    {"detached_grants"},
    {"disk_failures", true},
    {"disk_faults"},
    {"disks_full", true},
    {"disks_replaced"},
    {"disks_stalled"},
    {"downgrades"},
    {"elections"},
    {"elections_in_groups"},
    {"elections_in_joint"},
    {"foreign_sessions_refused"},
    {"foreign_tokens_refused"},
    {"fragmented_messages"},
    {"frames_corrupted", true},
    {"grants_by_strays"},
    {"groups_merged"},
    {"groups_split"},
    {"growth_refused"},
    {"heals"},
    {"hold_ended"},
    {"idle_periods"},
    {"joint_commits"},
    {"key_erased"},
    {"key_expired"},
    {"key_locks"},
    {"key_moves_finished"},
    {"key_rights_refused"},
    {"key_written"},
    {"leader_changes"},
    {"leaders_spread"},
    {"levels_raised"},
    {"learners_promoted"},
    {"lease_ended_while_held"},
    {"lease_reads"},
    {"limit_refusals"},
    {"list_pages_read"},
    {"listings"},
    {"liveness_not_demanded"},
    {"lock_granted"},
    {"malformed_refused"},
    {"mark_refused"},
    {"max_holds"},
    {"members_added"},
    {"members_moved"},
    {"members_removed"},
    {"messages_cut", true},
    {"messages_duplicated", true},
    {"messages_lost", true},
    {"messages_queued"},
    {"messages_reordered", true},
    {"monotonic_clock_jumps", true},
    {"meddlers_refused"},
    {"mixtures_refused"},
    {"moves_continued"},
    {"multi_grants"},
    {"names_moved"},
    {"nested_reentries"},
    {"once_lost"},
    {"once_runs"},
    {"once_runs_again"},
    {"once_told"},
    {"ops_done"},
    {"ops_in_flight_at_fault"},
    {"ops_unknown"},
    {"overload_requests"},
    {"overload_requests_held_back"},
    {"overloads", true},
    {"pages_rotten", true},
    {"pairs"},
    {"partitions", true},
    {"partitions_bridge", true},
    {"partitions_chain", true},
    {"partitions_isolate", true},
    {"partitions_links", true},
    {"partitions_oneway", true},
    {"partitions_ring", true},
    {"partitions_split", true},
    {"partitions_swizzle", true},
    {"pauses", true},
    {"periods_run"},
    {"policy_changes"},
    {"pieces_resent"},
    {"pool_grants"},
    {"power_cuts", true},
    {"power_cycles"},
    {"priorities_changed"},
    {"process_kills", true},
    {"programs_replaced"},
    {"programs_too_old"},
    {"quotas_refused"},
    {"reads_failed", true},
    {"reads_via_followers"},
    {"reconfigurations"},
    {"recoveries"},
    {"reentries"},
    {"rejoined"},
    {"removed_leaders"},
    {"renewals"},
    {"renewer_releases"},
    {"replicas_erased"},
    {"replicas_moved"},
    {"requests_passed_on"},
    {"restores"},
    {"restores_again"},
    {"revoked_keys_refused"},
    {"rights_refused"},
    {"rolling_restarts"},
    {"rot_refused"},
    {"safe_stops"},
    {"sectors_lost", true},
    {"sectors_torn", true},
    {"server_crashes", true},
    {"servers_retired"},
    {"session_ended"},
    {"shared_grants"},
    {"shared_heartbeats"},
    {"slow_syncs", true},
    {"shortcuts"},
    {"snapshots_installed"},
    {"snapshots_on_demand"},
    {"snapshots_saved"},
    {"stale_reads"},
    {"stale_token_refused"},
    {"starts_failed"},
    {"status_persisted"},
    {"stepped_down"},
    {"strays"},
    {"strays_refused"},
    {"superseded"},
    {"suspends", true},
    {"syncs_failed", true},
    {"transaction_conflicts"},
    {"transactions_committed"},
    {"transfers"},
    {"uploads_accepted"},
    {"uploads_refused"},
    {"votes_replaced"},
    {"waiters_withdrawn"},
    {"wall_clock_jumps", true},
    {"watches_overrun"},
    {"wipes", true},
    {"with_accounts"},
    {"with_backups"},
    {"with_groups"},
    {"with_levels"},
    {"with_members"},
    {"with_restores"},
    {"with_sqlite"},
    {"writes_failed", true},
    {"writes_lost", true},
};

std::vector<std::string> names(bool faults_only) {
  std::vector<std::string> names;
  for (const auto& counter : kCounters) {
    if (counter.of_faults || !faults_only) names.emplace_back(counter.name);
  }
  return names;
}

}  // namespace

const std::vector<std::string>& counters() {
  static const auto all = names(false);
  return all;
}

const std::vector<std::string>& fault_counters() {
  static const auto faults = names(true);
  return faults;
}

std::string overlap_name(std::string_view fault, std::string_view met) {
  return std::string(fault) + ":" + std::string(met);
}

bool is_overlap(std::string_view counter) {
  return counter.find(':') != std::string_view::npos;
}

}  // namespace sim
