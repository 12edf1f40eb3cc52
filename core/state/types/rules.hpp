// The switches of the levels up to the baseline have one purpose: a stored log replays as it did when it was
// written. No server adds a command below the baseline, and no other code may rely on them. Removing a switch
// changes holders or tokens in old logs, and a converter could not know which of their entries were
// committed.
//
// This is the only place where core/state compares levels.
#pragma once

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/level.hpp"

namespace lock {

// A switch is on from its level onwards. The switches of a released level never change.
struct Rules {
  // A level above the newest has the rules of the newest.
  static const Rules& at(base::Level level);

  base::Level level;

  // Level 2.

  // Requests are authenticated and checked against the access rules.
  bool checks_access = level >= base::kLevelSecond;
  // A session joins a hold of an ancestor with an entry of its own, which alone it can release or downgrade.
  // Before, a session had the owner of its parent, and anyone with the token ended the whole hold.
  bool nests_by_entries = level >= base::kLevelSecond;
  // The block of a broken hold keeps its entries, modes and lock delay, and a forced break lifts it.
  bool blocks_keep_entries = level >= base::kLevelSecond;
  // Each holder of a counted lock gets a slot number.
  bool assigns_slots = level >= base::kLevelSecond;
  // A request that displaces older ones takes their place in the queue, not the last one.
  bool newest_inherits_place = level >= base::kLevelSecond;
  // A grace period is reported like a holder, with its remaining time. Before, it was a refusal.
  bool reports_grace_as_holder = level >= base::kLevelSecond;
  // The search for deadlocks has a budget, and its report a maximum length.
  bool bounds_deadlock_search = level >= base::kLevelSecond;
  // A waiting Once keeps its terms and a run its start. A caller with an input differs from a record without
  // one.
  bool keeps_run_terms = level >= base::kLevelSecond;
  // A ClearStatus may erase the record of a pending Once for which nobody waits.
  bool clears_abandoned_once = level >= base::kLevelSecond;
  // A change of the limits is added to the audit trail.
  bool audits_limits = level >= base::kLevelSecond;
  // A forced recovery skips session ids and revisions as well as tokens.
  bool recovery_skips_ids = level >= base::kLevelSecond;
  // The digest covers the access rules and the members with full disks.
  bool digests_access = level >= base::kLevelSecond;

  // Level 3.

  // Scheduled jobs have histories, and pools have members.
  bool has_jobs_and_pools = level >= base::kLevelThird;
  // A stored refusal is identified by its code and arguments, not by its text.
  bool keeps_refusal_codes = level >= base::kLevelThird;
  // A session keeps its client's clock.
  bool keeps_client_clocks = level >= base::kLevelThird;
  // The refused use of another account's token is added to the audit trail.
  bool audits_foreign_tokens = level >= base::kLevelThird;
  // Any known account may open a session, whatever its permissions.
  bool admits_known_accounts = level >= base::kLevelThird;
  // One account cannot take all sessions.
  bool shares_sessions = level >= base::kLevelThird;
  // The leader withdraws a waiter whose connection has closed.
  bool withdraws_waiters = level >= base::kLevelThird;
  // A release clears the notice of a lost hold only if it gives up that very hold.
  bool keeps_notices_after_release = level >= base::kLevelThird;
  // The nearest ancestor is found by descent, not by the order of session ids.
  bool orders_ancestors = level >= base::kLevelThird;
  // A deadlock that a move has formed is redacted for the waiter's account.
  bool redacts_for_waiter = level >= base::kLevelThird;
  // A transaction can tell that a key was written and erased, and reports such keys.
  bool tracks_erased_keys = level >= base::kLevelThird;
  // A forced recovery begins an epoch, and skips audit numbers.
  bool recovery_starts_epoch = level >= base::kLevelThird;
  // A request runs only in a group that owns every name that it uses. Before, only the first key was checked.
  bool checks_footprints = level >= base::kLevelThird;
  // A request for any of several names needs only some of them in this group.
  bool acquires_any_across_groups = level >= base::kLevelThird;
  // A row under another group's name is a copy for a move in progress.
  bool copies_before_moves = level >= base::kLevelThird;
  // A session of a cluster with groups knows the names that it has used.
  bool tracks_used_names = level >= base::kLevelThird;
  // A group ends its copy of a session when the lease ends, and tells the owning group.
  bool expires_remote_sessions = level >= base::kLevelThird;
  // A cluster whose groups were removed behaves like one that never had any.
  bool forgets_removed_groups = level >= base::kLevelThird;
  // Groups divide the numbers of tokens and revisions without reserving some for absent groups.
  bool has_dense_lanes = level >= base::kLevelThird;
  // Audit numbers are comparable between groups.
  bool orders_audit_across_groups = level >= base::kLevelThird;
  // Reports of moves cover neighbouring ranges, and names stop moving while too many are unsent.
  bool bounds_move_reports = level >= base::kLevelThird;
  // Expired access keys and changed rules reach every group, and waiters that were in transit.
  bool spreads_access_changes = level >= base::kLevelThird;

  // Level 4.

  // A job has a row for each recent period. A run can hold the name without the record, and for a limited
  // time.
  bool has_period_table = level >= base::kLevelFourth;
  // The result of a rerun is fresh from its end, and does not bind later callers to its options.
  bool distinguishes_reruns = level >= base::kLevelFourth;
  // A run keeps its error output, and the reason for which it was stopped.
  bool keeps_run_endings = level >= base::kLevelFourth;
  // The grant of a run says if little of the lease is left.
  bool marks_late_runs = level >= base::kLevelFourth;
  // The grant of a plain lock says if its name is that of a pool.
  bool marks_pool_names = level >= base::kLevelFourth;
  // A running status record whose hold has ended is marked as orphaned.
  bool marks_orphans = level >= base::kLevelFourth;
  // The record of a Once does not expire while a client waits for it, also after a move.
  bool keeps_records_of_waiters = level >= base::kLevelFourth;
  // A request can name one entry of a hold. Entries keep their origin, and a hold those that have ended.
  bool names_entries = level >= base::kLevelFourth;
  // A detached hold can depend on a confirmation by its client.
  bool has_provisional_grants = level >= base::kLevelFourth;
  // A broken holder can confirm its release without a notice, and after the name has moved.
  bool confirms_breaks_everywhere = level >= base::kLevelFourth;
  // A broken hold blocks its names until its session has been told.
  bool repeats_notices = level >= base::kLevelFourth;
  // A session can end with its only request.
  bool has_temporary_sessions = level >= base::kLevelFourth;
  // A renewal can announce the fingerprint of a request.
  bool keeps_fingerprints = level >= base::kLevelFourth;
  // An account whose stored replies have used its share can only renew and end what it has.
  bool shares_reply_memory = level >= base::kLevelFourth;
  // The further holders of shared and counted locks count against limits and quotas.
  bool limits_holders = level >= base::kLevelFourth;
  // A new quota is counted by several entries.
  bool counts_quotas_in_steps = level >= base::kLevelFourth;
  // A group remembers an ended session until the others have confirmed the end, so that no move revives it.
  bool confirms_session_ends = level >= base::kLevelFourth;
  // A session that arrives in a group learns of its entries there, and never executes their requests again.
  bool relists_entries = level >= base::kLevelFourth;
  // A stored grant that has moved promises no longer a lease than its hold has.
  bool cuts_replayed_leases = level >= base::kLevelFourth;
  // A step of a move visits only what it moves, and is sized by its holders and tied names.
  bool bounds_move_steps = level >= base::kLevelFourth;
  // A move counts its steps, and its failure names its cause in the audit trail.
  bool reports_move_progress = level >= base::kLevelFourth;
  // A group is removed by several entries, none of which visits every session.
  bool retires_in_batches = level >= base::kLevelFourth;
  // An exported range is imported only by a group whose log can store the fields of level 4.
  bool exports_fourth_level = level >= base::kLevelFourth;

  // Level 5.

  // Records and runs keep the warning of their writer, and callers receive it with the result.
  bool keeps_warnings = level >= base::kLevelFifth;
  // A hold keeps the list of processes for which its lease renewer continues to renew it.
  bool keeps_holding_processes = level >= base::kLevelFifth;
  // A caller of a period that is being rerun waits for the result of the rerun.
  bool waits_for_reruns = level >= base::kLevelFifth;
  // A period that is run after its end keeps the time of its failure. A job keeps its `delay_max`, and the
  // time for which it was late at a pause.
  bool keeps_alert_times = level >= base::kLevelFifth;
  // The start of a run that has waited is the time of its grant.
  bool starts_runs_at_grant = level >= base::kLevelFifth;
  // Catch-up leaves out periods that overlap the last one of an earlier schedule, or that have not begun.
  bool catches_up_only_missed = level >= base::kLevelFifth;
  // An entry can have a named owner, whose further requests get the same grant.
  bool has_owners = level >= base::kLevelFifth;
  // A detached entry can be pinned, so that only a request that names it ends it.
  bool pins_entries = level >= base::kLevelFifth;
  // A release ends an entry only when it is both the newest and the one that a client has inferred.
  bool releases_by_marks = level >= base::kLevelFifth;
  // A client can acknowledge the replies that follow a waiting request.
  bool passes_waiters = level >= base::kLevelFifth;
  // The quota `waiters` does not count the holders of shared and counted locks.
  bool spares_holders_from_quota = level >= base::kLevelFifth;
  // An exported range is imported only by a group whose log can store the fields of level 5.
  bool exports_fifth_level = level >= base::kLevelFifth;

  // Level 6.

  // A detached entry can last until it is released or broken.
  bool has_endless_entries = level >= base::kLevelSixth;
  // The search for deadlocks follows an owner's entries to that owner's requests.
  bool finds_deadlocks_of_owners = level >= base::kLevelSixth;
  // A member of a pool or a slot of a semaphore is lent to one nested caller at a time.
  bool lends_to_one_caller = level >= base::kLevelSixth;
  // A request can replace the waiters that have not asked for the newest place.
  bool replaces_all_waiters = level >= base::kLevelSixth;
  // A caller of a job with another time zone is refused.
  bool binds_zones = level >= base::kLevelSixth;
  // A run that reaches its maximum hold time has failed. Before, it had no result.
  bool fails_overlong_runs = level >= base::kLevelSixth;
  // The lock delay of a run is the time before the job's next attempt.
  bool delays_retries = level >= base::kLevelSixth;
  // The search for deadlocks looks at a semaphore's earlier waiters for every request that lacks permits.
  bool follows_all_permits = level >= base::kLevelSixth;
  // An exported range is imported only by a group whose log can store the fields of level 6.
  bool exports_sixth_level = level >= base::kLevelSixth;
  // An access rule can name all accounts. Before, that group name was invalid.
  bool has_all_accounts_group = level >= base::kLevelSixth;
  // A Break needs the permission on every name of the hold. Before, only the name in the request was checked.
  bool checks_all_broken_names = level >= base::kLevelSixth;
  // A pause keeps the account that has requested it.
  bool keeps_pause_accounts = level >= base::kLevelSixth;

  // Level 7.

  // Only a `ttl_max` below its default limits a request without expiry. Before, any other value did.
  bool ignores_raised_ttl_max = level >= base::kLevelSeventh;
  // An entry whose release waits for its work has a lease and no owner.
  bool leases_released_entries = level >= base::kLevelSeventh;
  // The lock delay follows the release of work that was canceled or stopped.
  bool delays_after_stops = level >= base::kLevelSeventh;
  // The leader writes its wall clock into the log.
  bool keeps_wall_times = level >= base::kLevelSeventh;
  // A job refuses its former schedules while the new one is in use.
  bool refuses_former_schedules = level >= base::kLevelSeventh;
};

inline const Rules& Rules::at(base::Level level) {
  static constexpr auto kAll = []<std::size_t... kLevels>(std::index_sequence<kLevels...>) {
    return std::array{Rules{base::Level(kLevels)}...};
  }
  (std::make_index_sequence<base::kLevelNewest.value + 1>());
  return kAll[std::min(level.value, base::kLevelNewest.value)];
}

}  // namespace lock
