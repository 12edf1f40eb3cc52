#include "core/api/refusal.hpp"

#include "core/api/sentence.hpp"

namespace lock {
namespace {

struct CodeRow {
  const char* name;
  RefusalKind kind;
};
constexpr CodeRow kCodes[] = {
#define LOCKD_ROW(name, kind) {#name, RefusalKind::kind},
    LOCKD_REFUSAL_CODES(LOCKD_ROW)
#undef LOCKD_ROW
};

// The current message of each code. It may change freely, because programs act on the code, and clients and
// servers below level 3 get the frozen text in released_sentences.cpp. A code that has no frozen text is sent
// to them in this wording and parsed back, so its placeholders must be `{}` in the order of its arguments.
constexpr Sentence kWording[] = {
    {Code::other, "{}"},
    {Code::identity_required, "authentication required: provide a client certificate or an access key"},
    {Code::unknown_access_key, "authentication failed: the access key is unknown, revoked or expired"},
    {Code::anonymous_lacks_right,
     "permission denied: anonymous clients do not have the {} permission on {}; "
     "provide a client certificate or an access key"},
    {Code::anonymous_has_no_rights,
     "permission denied: anonymous clients have no permissions; "
     "provide a client certificate or an access key"},
    {Code::lacks_right, "permission denied: {} does not have the {} permission on {}; see `lockctl access`"},
    {Code::has_no_rights,
     "permission denied: {} has no permissions; an administrator can add some with `lockctl access allow`"},
    {Code::foreign_parent_session, "permission denied: parent session {} belongs to another account"},
    {Code::foreign_token, "permission denied: token {} belongs to another account"},
    {Code::quota_locks,
     "quota exceeded for {} (locks in use: at most {}); retry later or see `lockctl access quota`"},
    {Code::quota_waiters,
     "quota exceeded for {} (waiters: at most {}); retry later or see `lockctl access quota`"},
    {Code::quota_records,
     "quota exceeded for {} (status records: at most {}); retry later or see `lockctl access quota`"},
    {Code::quota_record_bytes,
     "quota exceeded for {} (bytes of status records: at most {}); "
     "retry later or see `lockctl access quota`"},
    {Code::quota_keys, "quota exceeded for {} (keys: at most {}); retry later or see `lockctl access quota`"},
    {Code::quota_key_bytes,
     "quota exceeded for {} (bytes of keys: at most {}); retry later or see `lockctl access quota`"},
    {Code::quota_requests,
     "quota exceeded for {} (requests per second on each server: at most {}); see `lockctl access quota`"},
    {Code::too_many_sessions,
     "too many sessions: the limit is {}; retry later or raise it with `lockctl limits sessions=N`"},
    {Code::too_many_locks,
     "too many locks are held: the limit is {}; retry later or raise it with `lockctl limits locks=N`"},
    {Code::too_many_waiters,
     "too many waiters: the limit is {}; retry later or raise it with `lockctl limits waiters=N`"},
    {Code::wait_queue_full,
     "the wait queue of {1} is full: the limit is {0}; "
     "retry later or raise it with `lockctl limits waiters_per_lock=N`"},
    {Code::records_full,
     "storage limit reached: {} status records use {} bytes, and the limits are {} records and {} bytes; "
     "clear some or raise the limits with `lockctl limits records=N record_bytes=N`"},
    {Code::records_and_keys_full,
     "storage limit reached: {} status records and {} keys use {} bytes, "
     "and the limits are {} items and {} bytes; "
     "delete some or raise the limits with `lockctl limits records=N record_bytes=N`"},
    {Code::disk_full,
     "the disk of server {} is full: new locks and writes are refused until space is freed; "
     "existing holds can still be renewed and released"},
    {Code::too_many_replies,
     "too many unacknowledged replies in this session: the limit is {}; acknowledge them first"},
    {Code::grace_period,
     "no locks are granted during the grace period after a forced recovery; retry in {:duration}"},
    {Code::paced, "after a restore or a recovery this group makes at most {} grants and writes a second"},
    {Code::name_empty, "invalid name '': must have 1 to 256 bytes, for example jobs/42"},
    {Code::name_too_long, "invalid name '{}': has {} bytes, and the limit is {}"},
    {Code::name_begins_with_dash, "invalid name '{}': must not start with '-'"},
    {Code::name_begins_with_slash,
     "invalid name '{}': must not start with '/'; names are not file paths, so omit the leading '/'"},
    {Code::name_ends_in_slash, "invalid name '{}': must not end with '/'"},
    {Code::name_has_empty_part, "invalid name '{}': must not contain '//'"},
    {Code::name_not_utf8, "invalid name '{}': must be valid UTF-8"},
    {Code::name_has_control, "invalid name '{}': must not contain control characters"},
    {Code::name_has_space, "invalid name '{}': must not contain spaces; use '-' or '_'"},
    {Code::name_has_separator, "invalid name '{}': must not contain '{}' (',', '=' and ':' are reserved)"},
    {Code::name_given_twice, "duplicate lock name {}; give each name once"},
    {Code::bad_session_ttl,
     "the session TTL must be between {:duration} and {:duration}; see ttl_max in `lockctl limits`"},
    {Code::description_too_long,
     "the client description is too long: the limit is {} bytes; see text_bytes in `lockctl limits`"},
    {Code::too_many_ancestors,
     "sessions are nested too deeply: the limit is {} parent sessions and as many inherited tokens"},
    {Code::bad_cancel, "only an earlier request of the same session can be canceled"},
    {Code::frame_too_large, "the request is too large to send: servers accept at most {} bytes"},
    {Code::request_too_large, "the request is too large: the limit is {} bytes"},
    {Code::bad_name_count,
     "a request must have between 1 and {} lock names; see names_per_request in `lockctl limits`"},
    {Code::pool_too_large, "the pool is too large: the limit is {} names"},
    {Code::pool_too_small,
     "cannot acquire any {} of {} names: the pool is too small; request fewer, or all of them"},
    {Code::pool_share_too_large,
     "too many names requested from the pool: the limit is {}; see names_per_request in `lockctl limits`"},
    {Code::zero_limit, "invalid holder limit 0 for {}: a counted lock must allow at least 1 holder"},
    {Code::note_too_long, "the note is too long: the limit is {} bytes; see text_bytes in `lockctl limits`"},
    {Code::bad_lease,
     "the lease must be between {:duration} and {:duration}; see ttl_max in `lockctl limits`"},
    {Code::bad_max_hold,
     "the maximum hold time must be between {:duration} and {:duration}; see record_ttl_max in `lockctl "
     "limits`"},
    {Code::bad_lock_delay,
     "the lock delay must be at most {:duration}; see lock_delay_max in `lockctl limits`"},
    {Code::bad_break_reason, "the reason must have 1 to {} bytes; see text_bytes in `lockctl limits`"},
    {Code::limit_differs, "{0} is in use with a holder limit of {1}, not {2}; use a limit of {1}"},
    {Code::already_waiting, "this owner is already waiting for the lock (request {} of session {})"},
    {Code::holds_some_names,
     "this owner already holds some of these locks (token {}); "
     "release them, or acquire all of them in one request"},
    {Code::holds_in_other_mode, "this owner already holds {} in another mode (token {})"},
    {Code::holds_as_once, "this owner is already running a once job with this name (token {})"},
    {Code::holds_as_lock, "this owner already holds this name as a lock (token {})"},
    {Code::too_many_entries,
     "this owner has acquired the lock {} times, which is the re-entry limit (token {}); see "
     "entries_per_hold in `lockctl limits`"},
    {Code::release_of_attached,
     "the lock is held by a running command ({}); use `lockctl break` to end its hold"},
    {Code::renewal_of_attached,
     "this hold is kept alive by its session; only a detached hold can be renewed"},
    {Code::downgrade_of_attached,
     "the lock is held by a running command ({}); only its holder can downgrade it"},
    {Code::downgrade_of_once, "cannot downgrade: the lock is held by a once job, which is always exclusive"},
    {Code::downgrade_of_counted, "cannot downgrade a counted lock to a shared lock"},
    {Code::bad_state,
     "invalid state: use 1 to {} characters from a-z, 0-9, '_' and '-', such as pending, running, done, "
     "failed or lost"},
    {Code::record_value_too_long,
     "the value is too long: it has {1} bytes, and the limit is {0}; see value_bytes in `lockctl limits`"},
    {Code::bad_record_ttl,
     "the TTL of a status record must be between {:duration} and {:duration}; see record_ttl_max in `lockctl "
     "limits`"},
    {Code::reserved_name, "the name {} is reserved for recovery; use another name"},
    {Code::bad_keep,
     "the time to keep a result must be between {:duration} and {:duration}; see record_ttl_max in `lockctl "
     "limits`"},
    {Code::bad_period,
     "invalid period: it must end after it starts, and its schedule must have at most {} bytes"},
    {Code::bad_attempts,
     "the number of attempts must be between 1 and {}; see attempts_max in `lockctl limits`"},
    {Code::once_note_too_long,
     "the note or the input hash is too long: the limit is {} bytes; see text_bytes in `lockctl limits`"},
    {Code::output_too_long,
     "the output is too long: it has {1} bytes, and the limit is {0}; truncate it; see value_bytes in "
     "`lockctl limits`"},
    {Code::token_not_of_once, "the token belongs to a lock, not to a once job"},
    {Code::record_of_finished_once, "the status record of {} holds the result of a once job; clear it first"},
    {Code::record_of_active_once,
     "the status record of {} belongs to a once job that is {}; "
     "wait until the job ends, or break its hold and then wait"},
    {Code::record_not_of_once, "the status record of {} was not written by a once job; clear it first"},
    {Code::once_option_differs,
     "{} was started with {} {}, not {}; use the same value, or clear its status record"},
    {Code::once_input_differs,
     "{} was started with a different input; use the same input, or clear its status record"},
    {Code::once_had_no_input, "{} was started without an input; omit the input, or clear its status record"},
    {Code::key_too_long, "the key is too long: the limit is {} bytes"},
    {Code::bad_key_size, "a key must have 1 to {} bytes, not {}"},
    {Code::key_value_too_long,
     "the value is too long: it has {1} bytes, and the limit is {0}; see value_bytes in `lockctl limits`"},
    {Code::bad_key_ttl,
     "the TTL of a key must be between 1ms and {:duration}; omit it to keep the key until it is deleted; see "
     "record_ttl_max in `lockctl limits`"},
    {Code::key_written_twice, "a transaction must not write the same key twice"},
    {Code::too_many_keys_read, "the ranges read by the transaction contain too many keys: the limit is {}"},
    {Code::transaction_too_large,
     "the transaction is too large: the limits are {0} writes, {0} reads and {1} KiB"},
    {Code::not_an_integer, "the value is not a 64-bit decimal integer"},
    {Code::sum_out_of_range, "the result would overflow a signed 64-bit integer"},
    {Code::key_session_ended,
     "cannot attach the key to session {}: the session has ended or belongs to another account"},
    {Code::key_session_unknown,
     "cannot attach the key to the session: the session has ended or belongs to another account"},
    {Code::bad_account_size, "an account name must have 1 to {} bytes"},
    {Code::bad_account_prefix, "an account name must not start with '@' or '*'"},
    {Code::account_has_control, "an account name must not contain control characters"},
    {Code::bad_rights,
     "a rule must have one or more of the permissions see, lock, write, break and administer"},
    {Code::bad_key_pattern,
     "invalid key pattern: use 'kv:' followed by 1 to {} bytes of printable text, for example kv:builds/*"},
    {Code::access_key_for_local_user,
     "cannot create an access key for {}: local users authenticate through the Unix socket"},
    {Code::bad_access_key_digest, "the digest of an access key must have 32 bytes"},
    {Code::access_key_note_too_long, "the note of the access key is too long: the limit is {} bytes"},
    {Code::bad_access_key_ttl, "the lifetime of an access key must be at most {:duration}"},
    {Code::access_key_in_use, "this access key belongs to another account"},
    {Code::no_such_access_key, "access key {} does not exist"},
    {Code::too_many_rules, "too many access rules: the limit is {}; remove some first"},
    {Code::too_many_rules_for_one,
     "too many access rules for one account or group: the limit is {}; remove some first"},
    {Code::too_many_group_members, "too many members of account groups: the limit is {}; remove some first"},
    {Code::too_many_access_keys, "too many access keys: the limit is {}; revoke some first"},
    {Code::too_many_quotas, "too many quotas: the limit is {}; remove some first"},
    {Code::no_administrator_left,
     "the cluster would have no administrator; first give an account the administer permission on '*'"},
    {Code::locks_out_caller,
     "{} would lose the permission to administer the cluster; "
     "allow that first, or make the change as another administrator"},
    {Code::locks_out_anonymous,
     "this client is anonymous and would lose the permission to administer the cluster; "
     "make the change with the certificate or access key of an administrator"},
    {Code::no_such_setting, "unknown limit; the limits are {}"},
    {Code::setting_out_of_range, "{} must be between {} and {}, not {}"},
    {Code::bad_address, "a server address must have 1 to 256 bytes"},
    {Code::zero_incarnation, "a joining server must have a random, nonzero incarnation number"},
    {Code::address_in_use, "server {} already has the address {}"},
    {Code::address_of_lost_member,
     "server {} already has the address {} but has lost its data; remove it first"},
    {Code::member_lost_entries,
     "server {} has lost log entries that it had acknowledged; "
     "remove it, then join it again with an empty data directory"},
    {Code::never_a_member, "server {} has never been a member"},
    {Code::not_a_member, "server {} is not a member"},
    {Code::already_a_member, "server {} is already a member"},
    {Code::not_a_voter, "server {} is not a voter"},
    {Code::no_voter_left, "the cluster would have no voters"},
    {Code::too_many_voters, "too many voters: the limit is {}; add further servers as learners"},
    {Code::too_many_members, "too many servers: the limit is {}"},
    {Code::too_many_admin_requests, "too many administrative requests are in progress; retry later"},
    {Code::not_leading, "this server is not the leader"},
    {Code::leader_is_new, "the new leader has not committed an entry yet; retry later"},
    {Code::change_in_progress, "another membership change is in progress; retry later"},
    {Code::transfer_in_progress, "a leadership transfer is in progress; retry later"},
    {Code::second_transfer, "another leadership transfer is already in progress"},
    {Code::transfer_timed_out, "the leadership transfer timed out; server {} is still the leader"},
    {Code::other_server_leads, "server {} became the leader instead"},
    {Code::no_successor, "no other voter is reachable"},
    {Code::server_unreachable, "server {} is unreachable"},
    {Code::server_lags, "server {} has not caught up: it is missing {} log entries"},
    {Code::quorum_unreachable,
     "the cluster would lose its majority: too few of the resulting voters are reachable"},
    {Code::quorum_lags,
     "the cluster would lose its majority: server {} has not caught up and is missing {} log entries"},
    {Code::server_too_old,
     "server {} supports only feature level {}, but the cluster is at level {}; upgrade that server"},
    {Code::joiner_too_old,
     "the cluster is at feature level {}, but the joining server supports only level {}; "
     "install the lockd version that the other servers run"},
    {Code::level_not_raised, "the cluster stays at feature level {}: {:blockers}"},
    {Code::cluster_level_too_low,
     "this request needs feature level {}, but the cluster is at level {}; see `lockctl members`"},
    {Code::servers_too_old,
     "this request needs feature level {}, but the servers support only level {}; upgrade them first"},
    {Code::client_too_old, "the reply needs a newer protocol version; upgrade the client"},
    {Code::reply_too_large,
     "the reply is too large, because names are spread over too many ranges; "
     "upgrade the client and all servers, or merge ranges with `lockctl groups move`"},
    {Code::bad_range, "invalid range: the end must sort after the first name"},
    {Code::range_splits_keys, "below level 3 all keys must stay in one group; move them together as {}"},
    {Code::bad_server_list,
     "a group needs one or more servers, listed in ascending order without duplicates"},
    {Code::bad_server_number, "groups can be placed only on servers 1 to {}"},
    {Code::too_many_replicas, "too many replicas: the limit is {} per group"},
    {Code::bad_group_limit, "the maximum number of groups must be between 1 and {}"},
    {Code::bad_merge_threshold,
     "--merge-below ({}) must be at most a quarter of --split-above ({}); set both"},
    {Code::bad_placement_delay, "the delay before a split, merge or replacement must be at least 1s"},
    {Code::reason_too_long,
     "the reason is too long: the limit is {} bytes; see text_bytes in `lockctl limits`"},
    {Code::announcement_too_long, "the text is too long for the audit trail"},
    {Code::not_the_first_group, "this request must go to group 0, which stores the group map"},
    {Code::first_group_is_fixed, "group 0 always runs on all members; change them with `lockctl members`"},
    {Code::no_such_group, "group {} does not exist"},
    {Code::too_many_groups, "too many groups: the limit is {}, so {} more can be added"},
    {Code::replicas_not_set, "every group runs on all voters; run `lockctl groups set --replicas N` first"},
    {Code::too_few_replicas,
     "each group must run on {} servers; list that many, or run `lockctl groups set --replicas N`"},
    {Code::server_not_eligible, "server {} is not a member or is being removed"},
    {Code::placement_changed, "the placement of group {} was changed concurrently; see `lockctl groups`"},
    {Code::group_moved_too_often, "group {} has been moved too many times; move its names to another group"},
    {Code::replica_is_leaving, "group {} is still being removed from server {}; retry later"},
    {Code::replica_unavailable, "server {} is not a voter in that group or is unreachable"},
    {Code::placement_in_progress, "group placement is in progress; retry later"},
    {Code::server_has_replicas, "group {} still has a replica on server {}; see `lockctl groups`"},
    {Code::too_many_tied_names,
     "cannot move {1}: "
     "more than {0} names are held or waited for together with it or its range; retry later"},
    {Code::move_too_large,
     "cannot move these names now: {} KiB of holds, waiters and records would have to move at once, "
     "and the limit is {} KiB; retry when fewer are held together"},
    {Code::name_not_movable,
     "{} belongs to another group than the request's first name and cannot be moved now: "
     "too much is held together with it, or the map of groups is full; retry later, or see lockctl groups"},
    {Code::keys_are_moving, "the keys are moving to another group"},
    {Code::key_move_needs_level,
     "moving the keys (kv:) to another group needs level 3, and the cluster runs level 2: "
     "finish the upgrade first, see lockctl members"},
    {Code::too_many_backups, "too many backups are in progress on this server: the limit is {}; retry later"},
    {Code::no_such_backup, "this server has no backup in progress at log index {}; start the backup again"},
    {Code::bad_backup_position, "invalid backup position: no chunk starts there"},
    {Code::bad_token_floor, "the lowest token after a recovery must be at most {}"},
    {Code::bad_grace_period, "the grace period after a recovery must be at most {:duration}"},
    {Code::recovery_note_too_long, "the recovery note is too long: the limit is {} bytes"},
    {Code::waiter_disconnected,
     "the request was removed from the wait queue while this client was disconnected; "
     "it is not queued again, because it could supersede a newer request"},
    {Code::keys_in_several_groups,
     "{} belongs to another group than the transaction's first key; use keys of one range, "
     "or join the ranges with `lockctl groups move`"},
    {Code::move_aborted, "move {} was aborted; see `lockctl groups` for where the names are"},
    {Code::too_many_moves,
     "too many moves in progress: the limit is {}; wait, or use `lockctl groups abort`"},
    {Code::groups_not_empty, "the groups cannot be removed, because names are in them or are moving"},
    {Code::groups_being_removed, "the empty groups are being removed; retry when `lockctl groups` lists one"},
    {Code::credentials_refused, "the server refused this client: {}"},
    {Code::no_key_rights, "permission denied: scripts need a permission on some key; see `lockctl access`"},
    {Code::rules_unavailable, "cannot check the access rules: no majority of the servers replied; retry"},
    {Code::too_many_connections,
     "too many connections: {} are open, {} of them by this account; retry later, or raise lockd's "
     "--max-connections or its limit of open files"},
    {Code::session_share_used,
     "too many sessions: this account has {}, and the rest of {} is reserved for other accounts; "
     "retry later or raise the limit with `lockctl limits sessions=N`"},
    {Code::keys_are_reserved, "a key is reserved for a transaction that has conflicted repeatedly; retry"},
    {Code::range_splits_messages, "pub/sub messages must stay in one group; move them together as {}"},
    {Code::bad_pool_request, "a request for a pool must name one pool and lock 1 to {} members exclusively"},
    {Code::bad_member_count,
     "a change of this pool must name 1 to {} members; the more requests wait for a pool, the fewer"},
    {Code::bad_label,
     "invalid label; write KEY or KEY=VALUE, each with at most {} letters, digits, '.', '_', '-' or '/'"},
    {Code::too_many_labels, "too many labels; use at most {}"},
    {Code::drain_needs_reason, "draining a member requires a note that says why"},
    {Code::no_such_pool, "pool {} has no members; add one with `lockctl pool add`"},
    {Code::too_few_members,
     "pool {} has too few members with the requested labels that the caller may lock (found {}); "
     "see `lockctl pool ls`"},
    {Code::not_in_pool, "{} is not a member of pool {}; see `lockctl pool ls`"},
    {Code::in_another_pool, "{} is a member of another pool; remove it from that pool first"},
    {Code::pool_is_full, "pool {} cannot have more than {} members; use several pools"},
    {Code::too_many_pool_members, "the limit of {} members in all pools is reached; remove unused members"},
    {Code::grants_suspended, "the server grants nothing new: {}"},
    {Code::other_cluster_name, "the cluster is named '{}', not '{}'; check the addresses and --cluster"},
    {Code::server_disk_full, "the disk of server {} is full; free space there, or choose another server"},
    {Code::server_out_of_service, "this server cannot serve requests ({}); retry at another server"},
    {Code::bad_period_claim,
     "invalid claim: it needs a period, and at most {} earlier ones in order or one to run again"},
    {Code::bad_pause, "invalid pause: its reason must have at most {} bytes"},
    {Code::job_paused, "{} is paused; see `lockctl jobs`"},
    {Code::job_not_listed,
     "{} cannot be listed as a job: the limit of jobs or a quota of records is reached; remove unused jobs"},
    {Code::period_forgotten,
     "this period of {} is too old to know whether it has run; check this machine's clock, or use --again"},
    {Code::period_is_running, "this period of {} is running; run it again when that run has ended"},
    {Code::server_busy, "the server is busy with other requests of this account; retry later"},
    {Code::memory_share_used,
     "this account has used its share of the server's memory for requests; send fewer or smaller ones"},
    {Code::idempotency_key_reused,
     "this Idempotency-Key was used for a request with other names or data; use a new key"},
    {Code::too_many_holders,
     "too many holders of shared locks and semaphores: the limit is {}; retry later or raise it with "
     "`lockctl limits waiters=N`"},
    {Code::quota_holders,
     "quota exceeded for {}: `waiters` allows at most {} further holders of shared locks and semaphores; "
     "retry later or see `lockctl access quota`"},
    {Code::inner_entry_has_ended,
     "the entry of `acquire` on {} has already ended or expired; the enclosing command keeps the lock"},
    {Code::entry_not_named,
     "the hold of {} has several entries, and the request names none; release each in the shell that has "
     "acquired it, or use `lockctl break`"},
    {Code::origin_too_long, "the origin of the entry is too long: the limit is {} bytes"},
    {Code::bad_owner, "an owner has at most {} bytes, and requires a lock with its own lease"},
    {Code::entry_has_owner, "the hold belongs to the owner {}; release it by its owner or its token"},
    {Code::wait_delays_client,
     "the wait was canceled, because below feature level 5 only {} requests of a client can follow a "
     "waiting one; upgrade the servers, or wait with a separate client"},
    {Code::too_many_waits, "one client can wait for at most {} locks at a time; use several clients"},
};

constexpr bool is_indexed_by_code(std::span<const Sentence> sentences) {
  for (std::size_t i = 0; i < sentences.size(); ++i) {
    if (sentences[i].code != static_cast<Code>(i)) return false;
  }
  return sentences.size() == kCodeCount;
}
static_assert(is_indexed_by_code(kWording), "kWording needs one row per code, in the order of the codes");

}  // namespace

const char* name_of(Code code) {
  return kCodes[static_cast<std::size_t>(code)].name;
}

RefusalKind Refused::kind() const {
  return kCodes[static_cast<std::size_t>(code)].kind;
}

std::string Refused::text() const {
  return kWording[static_cast<std::size_t>(code)].format(arguments);
}

std::string released_text(const Refused& refused) {
  const auto* sentence = find_sentence(released_sentences(), refused.code);
  return sentence == nullptr ? refused.text() : sentence->format(refused.arguments);
}

// An argument can contain words of another sentence, so several sentences may match. The one with the longest
// fixed beginning wins, and of those the longest. Replicas must agree on this choice, so it is frozen too.
Refused from_released_text(std::string_view text) {
  Refused best;
  std::pair<std::size_t, std::size_t> best_rank;
  for (const Sentence& sentence : released_sentences()) {
    const auto& pattern = sentence.pattern;
    const std::pair rank(std::min(pattern.find('{'), pattern.size()), pattern.size());
    if (rank <= best_rank) continue;
    if (auto arguments = sentence.match(text)) {
      best = {sentence.code, std::move(*arguments)};
      best_rank = rank;
    }
  }
  if (best.code != Code::other) return best;
  // A newer code was sent in a frame of level 1. Levels 1 and 2 never store such a code.
  for (const Sentence& sentence : kWording) {
    if (find_sentence(released_sentences(), sentence.code) != nullptr) continue;
    if (auto arguments = sentence.match(text)) return {sentence.code, std::move(*arguments)};
  }
  return best;
}

void normalize(Refused& refused, base::Level level) {
  if (level < base::kLevelThird) refused = from_released_text(released_text(refused));
}

}  // namespace lock
