// What all modules of a node work on: Raft, the state machine as of the last applied entry, and the time and
// the effects of the current step. The context knows no module. Every reply leaves through respond().
#pragma once

#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/histogram.hpp"
#include "core/node/step/reply_budget.hpp"
#include "core/node/step/types.hpp"
#include "core/node/step/wanted_holds.hpp"
#include "core/state/machine.hpp"

namespace node {

// What a node has done since it started, beside Raft's own counters.
struct Counters {
  std::uint64_t entries_applied = 0;
  std::uint64_t commands_applied = 0;
  std::uint64_t steps_that_left_a_backlog = 0;
  std::uint64_t replies = 0;
  std::uint64_t redirections = 0;
  std::uint64_t queries_linearizable = 0;
  std::uint64_t queries_lease = 0;
  std::uint64_t queries_stale = 0;
  std::uint64_t clock_readings = 0;  // These reads only fetched the leader's log clock.
  std::uint64_t watch_messages = 0;
  std::uint64_t watch_resets = 0;     // They count as messages too.
  std::uint64_t watches_overrun = 0;  // These resets replaced changes that the watch needed.
  std::uint64_t batches_split = 0;
  std::uint64_t moves_continued = 0;  // These steps of a move left names for a further step.
  std::uint64_t waits_ended = 0;      // A change of the record ended them.
  std::uint64_t rate_limited = 0;
  std::uint64_t waiters_withdrawn = 0;
  std::uint64_t snapshots_saved = 0;
  std::uint64_t snapshot_bytes = 0;  // This is the size of the snapshot on the disk.
  base::Histogram batch_commands;    // It has one sample per entry.
  base::Histogram step_inputs;
  base::Histogram hold_ms;  // Only the leader counts a hold, so that the servers' figures can be added.
};

class Context {
 public:
  // `machine` is the state of the snapshot in `log`.
  Context(Config config, raft::Recovered log, lock::Machine machine, Instant now);

  const Config& config() const { return config_; }
  const Tuning& tuning() const { return config_.tuning; }
  raft::Raft& raft() { return raft_; }
  const raft::Raft& raft() const { return raft_; }
  const lock::Machine& machine() const { return machine_; }
  raft::Index applied() const { return applied_; }
  Counters& counters() { return counters_; }
  const Counters& counters() const { return counters_; }
  const WantedHolds& wanted_holds() const { return wanted_holds_; }
  // Returns true if this server leads and has applied everything that any leader has committed.
  bool is_current() const { return raft_.commit_is_current() && applied_ >= raft_.commit(); }
  // Returns true if this server leads, has committed an entry of its term, and is not changing the members.
  bool has_stable_members() const { return raft_.commit_is_current() && !raft_.change_is_under_way(); }

  const ListFindings& list_findings() const { return list_findings_; }
  void set_list_findings(ListFindings findings) { list_findings_ = std::move(findings); }

  void begin_step(Instant now);
  Instant now() const { return now_; }
  // Returns the log time from which queries count ages and time left. It never overstates the time left.
  base::LogTime read_time() const;

  Effects& effects() { return effects_; }
  void note(Note note) { effects_.notes.push_back(std::move(note)); }
  // Drops the reply if the ticket is abandoned or 0, which marks a command of the server itself.
  void respond(Ticket ticket, lock::Reply reply);
  // Also charges the reply to the caller's budget.
  void respond_to_query(Ticket ticket, const lock::Identity& by, lock::Reply reply);
  ReplyBudget& reply_budget() { return reply_budget_; }
  // Makes room for the first replies of a step, which are expensive to move.
  void expect_replies(std::size_t count) {
    if (effects_.responses.empty()) effects_.responses.reserve(count);
  }
  // Counts and returns a NotLeader, with the leader's address if the leader was heard recently.
  lock::NotLeader redirection();
  void redirect(Ticket ticket) { respond(ticket, redirection()); }
  // Records that no client waits for a reply that is still being prepared.
  void abandon(Ticket ticket) { abandoned_.insert(ticket); }
  // Returns true, and forgets the ticket, if it was abandoned.
  bool take_abandoned(Ticket ticket) { return abandoned_.erase(ticket) != 0; }
  std::size_t abandoned() const { return abandoned_.size(); }

  // Only the loop that feeds the state machine calls these three. `commands` are those of `entry`.
  lock::Applied apply(const raft::Entry& entry, const lock::CommandRefs& commands);
  std::vector<base::GroupId> raise(base::Level level) { return machine_.raise(level); }
  void finish_applying();
  // Replaces the state with that of a snapshot.
  void install(raft::Index at, lock::Machine machine);
  // Stops applying entries and standing for election, for good.
  void halt();
  bool is_halted() const { return is_halted_; }

  // Destroying a large machine at once would block the event loop, so each step frees a slice of one.
  void discard(lock::Machine machine) { discarded_.push_back(std::move(machine)); }
  void free_discarded();
  bool has_discarded() const { return !discarded_.empty(); }

 private:
  Config config_;
  raft::Raft raft_;
  lock::Machine machine_;
  raft::Index applied_;
  bool is_halted_ = false;
  Instant now_;
  base::LogTime last_stamp_;
  Instant last_stamp_seen_;
  Counters counters_;
  WantedHolds wanted_holds_;
  ListFindings list_findings_;
  Effects effects_;
  ReplyBudget reply_budget_{config_.tuning.reply_bytes_per_step};
  std::set<Ticket> abandoned_;
  std::vector<lock::Machine> discarded_;
};

}  // namespace node
