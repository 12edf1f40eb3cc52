// The list of refusal codes, each with its kind. docs/reference/errors.md describes them.
//
// A code's position in the list is its number on the wire and on disk, and its name is public. After a
// release, add codes only at the end, and never remove or rename one.
#pragma once

#define LOCKD_REFUSAL_CODES(X)                                           \
  /* A sentence that has no code, or is not in the frozen table.      */ \
  X(other, invalid)                                                      \
  /* Identity and rights. */                                             \
  X(identity_required, unauthenticated)                                  \
  X(unknown_access_key, unauthenticated)                                 \
  X(anonymous_lacks_right, unauthenticated)                              \
  X(anonymous_has_no_rights, unauthenticated)                            \
  X(lacks_right, forbidden)                                              \
  X(has_no_rights, forbidden)                                            \
  X(foreign_parent_session, forbidden)                                   \
  X(foreign_token, forbidden)                                            \
  /* Quotas. */                                                          \
  X(quota_locks, quota)                                                  \
  X(quota_waiters, quota)                                                \
  X(quota_records, quota)                                                \
  X(quota_record_bytes, quota)                                           \
  X(quota_keys, quota)                                                   \
  X(quota_key_bytes, quota)                                              \
  X(quota_requests, rate)                                                \
  /* The cluster's capacity. */                                          \
  X(too_many_sessions, capacity)                                         \
  X(too_many_locks, capacity)                                            \
  X(too_many_waiters, capacity)                                          \
  X(wait_queue_full, capacity)                                           \
  X(records_full, capacity)                                              \
  X(records_and_keys_full, capacity)                                     \
  X(disk_full, capacity)                                                 \
  X(too_many_replies, session_full)                                      \
  X(grace_period, recovering)                                            \
  X(paced, unavailable)                                                  \
  /* Names. */                                                           \
  X(name_empty, invalid)                                                 \
  X(name_too_long, invalid)                                              \
  X(name_begins_with_dash, invalid)                                      \
  X(name_begins_with_slash, invalid)                                     \
  X(name_ends_in_slash, invalid)                                         \
  X(name_has_empty_part, invalid)                                        \
  X(name_not_utf8, invalid)                                              \
  X(name_has_control, invalid)                                           \
  X(name_has_space, invalid)                                             \
  X(name_has_separator, invalid)                                         \
  X(name_given_twice, invalid)                                           \
  /* Sessions and requests. */                                           \
  X(bad_session_ttl, invalid)                                            \
  X(description_too_long, invalid)                                       \
  X(too_many_ancestors, invalid)                                         \
  X(bad_cancel, invalid)                                                 \
  X(frame_too_large, invalid)                                            \
  X(request_too_large, invalid)                                          \
  /* Locks. */                                                           \
  X(bad_name_count, invalid)                                             \
  X(pool_too_large, invalid)                                             \
  X(pool_too_small, invalid)                                             \
  X(pool_share_too_large, invalid)                                       \
  X(zero_limit, invalid)                                                 \
  X(note_too_long, invalid)                                              \
  X(bad_lease, invalid)                                                  \
  X(bad_max_hold, invalid)                                               \
  X(bad_lock_delay, invalid)                                             \
  X(bad_break_reason, invalid)                                           \
  X(limit_differs, conflict)                                             \
  X(already_waiting, conflict)                                           \
  X(holds_some_names, conflict)                                          \
  X(holds_in_other_mode, conflict)                                       \
  X(holds_as_once, conflict)                                             \
  X(holds_as_lock, conflict)                                             \
  X(too_many_entries, conflict)                                          \
  X(release_of_attached, conflict)                                       \
  X(renewal_of_attached, conflict)                                       \
  X(downgrade_of_attached, conflict)                                     \
  X(downgrade_of_once, conflict)                                         \
  X(downgrade_of_counted, conflict)                                      \
  /* Status records and onces. */                                        \
  X(bad_state, invalid)                                                  \
  X(record_value_too_long, invalid)                                      \
  X(bad_record_ttl, invalid)                                             \
  X(reserved_name, invalid)                                              \
  X(bad_keep, invalid)                                                   \
  X(bad_period, invalid)                                                 \
  X(bad_attempts, invalid)                                               \
  X(once_note_too_long, invalid)                                         \
  X(output_too_long, invalid)                                            \
  X(token_not_of_once, conflict)                                         \
  X(record_of_finished_once, conflict)                                   \
  X(record_of_active_once, conflict)                                     \
  X(record_not_of_once, conflict)                                        \
  X(once_option_differs, conflict)                                       \
  X(once_input_differs, conflict)                                        \
  X(once_had_no_input, conflict)                                         \
  /* Keys. */                                                            \
  X(key_too_long, invalid)                                               \
  X(bad_key_size, invalid)                                               \
  X(key_value_too_long, invalid)                                         \
  X(bad_key_ttl, invalid)                                                \
  X(key_written_twice, invalid)                                          \
  X(too_many_keys_read, invalid)                                         \
  X(transaction_too_large, invalid)                                      \
  X(not_an_integer, conflict)                                            \
  X(sum_out_of_range, conflict)                                          \
  X(key_session_ended, conflict)                                         \
  X(key_session_unknown, conflict)                                       \
  /* The access policy and settings. */                                  \
  X(bad_account_size, invalid)                                           \
  X(bad_account_prefix, invalid)                                         \
  X(account_has_control, invalid)                                        \
  X(bad_rights, invalid)                                                 \
  X(bad_key_pattern, invalid)                                            \
  X(access_key_for_local_user, invalid)                                  \
  X(bad_access_key_digest, invalid)                                      \
  X(access_key_note_too_long, invalid)                                   \
  X(bad_access_key_ttl, invalid)                                         \
  X(access_key_in_use, conflict)                                         \
  X(no_such_access_key, conflict)                                        \
  X(too_many_rules, conflict)                                            \
  X(too_many_rules_for_one, conflict)                                    \
  X(too_many_group_members, conflict)                                    \
  X(too_many_access_keys, conflict)                                      \
  X(too_many_quotas, conflict)                                           \
  X(no_administrator_left, conflict)                                     \
  X(locks_out_caller, conflict)                                          \
  X(locks_out_anonymous, conflict)                                       \
  X(no_such_setting, invalid)                                            \
  X(setting_out_of_range, invalid)                                       \
  /* Members, leadership and levels. */                                  \
  X(bad_address, invalid)                                                \
  X(zero_incarnation, invalid)                                           \
  X(address_in_use, conflict)                                            \
  X(address_of_lost_member, conflict)                                    \
  X(member_lost_entries, conflict)                                       \
  X(never_a_member, conflict)                                            \
  X(not_a_member, conflict)                                              \
  X(already_a_member, conflict)                                          \
  X(not_a_voter, conflict)                                               \
  X(no_voter_left, conflict)                                             \
  X(too_many_voters, conflict)                                           \
  X(too_many_members, conflict)                                          \
  X(too_many_admin_requests, unavailable)                                \
  X(not_leading, unavailable)                                            \
  X(leader_is_new, unavailable)                                          \
  X(change_in_progress, unavailable)                                     \
  X(transfer_in_progress, unavailable)                                   \
  X(second_transfer, unavailable)                                        \
  X(transfer_timed_out, unavailable)                                     \
  X(other_server_leads, unavailable)                                     \
  X(no_successor, unavailable)                                           \
  X(server_unreachable, unavailable)                                     \
  X(server_lags, unavailable)                                            \
  X(quorum_unreachable, unavailable)                                     \
  X(quorum_lags, unavailable)                                            \
  X(server_too_old, unsupported)                                         \
  X(joiner_too_old, unsupported)                                         \
  X(level_not_raised, unsupported)                                       \
  X(cluster_level_too_low, unsupported)                                  \
  X(servers_too_old, unsupported)                                        \
  X(client_too_old, unsupported)                                         \
  X(reply_too_large, unsupported)                                        \
  /* Groups. */                                                          \
  X(bad_range, invalid)                                                  \
  X(range_splits_keys, invalid)                                          \
  X(bad_server_list, invalid)                                            \
  X(bad_server_number, invalid)                                          \
  X(too_many_replicas, invalid)                                          \
  X(bad_group_limit, invalid)                                            \
  X(bad_merge_threshold, invalid)                                        \
  X(bad_placement_delay, invalid)                                        \
  X(reason_too_long, invalid)                                            \
  X(announcement_too_long, invalid)                                      \
  X(not_the_first_group, invalid)                                        \
  X(first_group_is_fixed, invalid)                                       \
  X(no_such_group, conflict)                                             \
  X(too_many_groups, conflict)                                           \
  X(replicas_not_set, conflict)                                          \
  X(too_few_replicas, conflict)                                          \
  X(server_not_eligible, conflict)                                       \
  X(placement_changed, conflict)                                         \
  X(group_moved_too_often, conflict)                                     \
  X(replica_is_leaving, unavailable)                                     \
  X(replica_unavailable, unavailable)                                    \
  X(placement_in_progress, unavailable)                                  \
  X(server_has_replicas, unavailable)                                    \
  X(too_many_tied_names, capacity)                                       \
  X(move_too_large, unavailable)                                         \
  X(name_not_movable, unavailable)                                       \
  X(keys_are_moving, unavailable)                                        \
  X(key_move_needs_level, unsupported)                                   \
  /* Backups and recovery. */                                            \
  X(too_many_backups, unavailable)                                       \
  X(no_such_backup, conflict)                                            \
  X(bad_backup_position, invalid)                                        \
  X(bad_token_floor, invalid)                                            \
  X(bad_grace_period, invalid)                                           \
  X(recovery_note_too_long, invalid)                                     \
  /* Wait queues. */                                                     \
  X(waiter_disconnected, interrupted)                                    \
  /* Moves and the removal of groups. */                                 \
  X(keys_in_several_groups, conflict)                                    \
  X(move_aborted, interrupted)                                           \
  X(too_many_moves, capacity)                                            \
  X(groups_not_empty, conflict)                                          \
  X(groups_being_removed, unavailable)                                   \
  /* Admission at a port, and the shares of accounts. */                 \
  X(credentials_refused, unauthenticated)                                \
  X(no_key_rights, forbidden)                                            \
  X(rules_unavailable, unavailable)                                      \
  X(too_many_connections, capacity)                                      \
  X(session_share_used, capacity)                                        \
  /* Keys. */                                                            \
  X(keys_are_reserved, unavailable)                                      \
  X(range_splits_messages, invalid)                                      \
  /* Pools. */                                                           \
  X(bad_pool_request, invalid)                                           \
  X(bad_member_count, invalid)                                           \
  X(bad_label, invalid)                                                  \
  X(too_many_labels, invalid)                                            \
  X(drain_needs_reason, invalid)                                         \
  X(no_such_pool, conflict)                                              \
  X(too_few_members, conflict)                                           \
  X(not_in_pool, conflict)                                               \
  X(in_another_pool, conflict)                                           \
  X(pool_is_full, capacity)                                              \
  X(too_many_pool_members, capacity)                                     \
  /* The identity of a server and of its cluster. */                     \
  X(grants_suspended, interrupted)                                       \
  X(other_cluster_name, conflict)                                        \
  /* Degraded servers. */                                                \
  X(server_disk_full, unavailable)                                       \
  X(server_out_of_service, unavailable)                                  \
  /* The periods of a job. */                                            \
  X(bad_period_claim, invalid)                                           \
  X(bad_pause, invalid)                                                  \
  X(job_paused, conflict)                                                \
  X(job_not_listed, capacity)                                            \
  X(period_forgotten, conflict)                                          \
  X(period_is_running, conflict)                                         \
  /* The ports. */                                                       \
  X(server_busy, unavailable)                                            \
  X(memory_share_used, capacity)                                         \
  X(idempotency_key_reused, conflict)                                    \
  /* Shared locks and semaphores. */                                     \
  X(too_many_holders, capacity)                                          \
  X(quota_holders, quota)                                                \
  /* Nested locks. */                                                    \
  X(inner_entry_has_ended, conflict)                                     \
  X(entry_not_named, conflict)                                           \
  X(origin_too_long, invalid)                                            \
  /* Named owners. */                                                    \
  X(bad_owner, invalid)                                                  \
  X(entry_has_owner, conflict)                                           \
  /* A client reports these itself. */                                   \
  X(wait_delays_client, unsupported)                                     \
  X(too_many_waits, capacity)
