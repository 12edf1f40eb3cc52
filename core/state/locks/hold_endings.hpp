// Ends holds and their entries, and blocks names whose former holder may still be working. These functions
// add to Context::freed and grant nothing.
#pragma once

#include "core/state/data/job_history.hpp"
#include "core/state/parts/context.hpp"

namespace lock {

struct Ending {
  EndReason reason;
  SessionId session;            // The session of the last entry.
  std::string why = {};         // The text of the audit entry.
  std::string notice = {};      // The text that the holders get with their next renewal; empty if they know.
  SessionId requester = {};     // This session needs no notice.
  bool has_result = false;      // A FinishOnce ends the hold, and writes the record itself.
  bool has_failed = false;      // The holder releases the lock, but its work has not succeeded.
  RunEnd run = {};              // what the holder reports about the run of a Once
  bool is_unannounced = false;  // See AuditEntry.
};

void end_hold(Context& ctx, Token token, const Ending& ending);
// Call this when a run has ended and its job has another attempt. It blocks the name for the retry delay.
void delay_retry(Context& ctx, Token token, const Hold& run);
// Call this when some entries have been removed and others remain. The end is clean if the holders of the
// removed entries know of it.
void continue_hold(Context& ctx, Token token, bool is_clean, bool has_failed = false);
// Reduces the hold to the names and modes that its entries requested.
void shrink_to_entries(Context& ctx, Token token, bool has_failed = false);
void weaken(Context& ctx, Token token, const std::string& name, const Mode& mode);
// Leaves a notice for each session that has no entry of the hold any more.
void notify_removed(Context& ctx, Token token, const HoldEntries& removed, const std::string& notice);

// A confirmable block also ends when every entry has confirmed its release.
void block_names(Context& ctx, Token token, const Hold& hold, LogTime until, bool confirmable,
                 std::optional<LogTime> leases_end = std::nullopt);
// Makes the lock delay of a hold, or of its block after a break, count from now.
void owe_delay(Context& ctx, Token token);
// Requires a block, and never shortens it.
void extend_block(Context& ctx, Token token, LogTime until);
// Removes the block; if `not_before` is in the future, replaces it with a plain block until then.
void lift_block(Context& ctx, Token token, std::optional<LogTime> not_before);
// One entry of a broken hold, or with nullopt every entry of the session, confirms that it has stopped.
void confirm_release(Context& ctx, Token token, SessionId session, std::optional<Sequence> acquire,
                     bool was_stopped = false);

// Handles an expiry of LockTable.
void expire_in_locks(Context& ctx, const Expiry& expiry);

}  // namespace lock
