// Takes each command from its arrival to its last reply: it batches commands into log entries and matches the
// state machine's results to their tickets. A command that was never appended is redirected. One that was
// appended gets LeadershipLost if the leader steps down, because it may still be applied.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/node/reads/reads.hpp"
#include "core/node/step/context.hpp"
#include "core/node/writes/disconnected_waiters.hpp"
#include "core/node/writes/epoch.hpp"
#include "core/node/writes/key_reservations.hpp"
#include "core/node/writes/large_requests.hpp"
#include "core/node/writes/move_steps.hpp"
#include "core/node/writes/shard_outbox.hpp"
#include "core/node/writes/wall_clock.hpp"

namespace node {

class Proposals {
 public:
  Proposals(Context& context, Reads& reads, ShardOutbox& outbox)
      : context_(context), reads_(reads), outbox_(outbox) {}

  // Signs the request, which is a command, and adds it to the batch.
  void add(SlotPtr request);
  // Appends the batch unless it has to wait, and an empty entry if something expires. A follower redirects
  // it.
  void propose();
  // Returns the time at which propose() has work even without an input, or base::kNever.
  Instant deadline() const;
  // is_before_barrier() is true from this call until the current batch and all committed entries are applied.
  void set_barrier() { barrier_.reset(); }
  bool is_before_barrier() const;

  // Returns the slots' commands if this leader has appended the entry at `at`, and nothing if the entry has
  // to be decoded. They are valid until on_applied() returns.
  lock::CommandRefs commands_of(raft::Position at) const;
  // Replies to the commands of the entry at `at`, and to the queued acquires that it has ended.
  void on_applied(raft::Position at, const lock::CommandRefs& commands, lock::Applied& result);
  void on_session_ended(lock::SessionId session);
  // Redirects the queued acquires that have moved to another group with `names`.
  void on_names_exported(const lock::KeyRange& names);
  void on_names_imported() { pacer_.restart(context_.now()); }
  void on_elected();
  void set_wall_offset(lock::Millis offset) { wall_clock_.set_offset(offset); }
  // Treats the clients of all queued acquires as disconnected, so that none of them receives a grant.
  void dismiss_waiters();
  void on_stepped_down();
  // Forgets a ticket that waits for a lock or a move. Returns false if the ticket is not one.
  bool remove(Ticket ticket);

  bool is_idle() const { return appended_.empty() && batch_.requests.empty(); }
  std::size_t replies_owed() const;
  std::size_t entries() const { return appended_.size(); }
  std::size_t queued_acquires() const { return queued_.size(); }
  std::size_t queued_tickets() const { return request_of_.size(); }

 private:
  struct Batch {
    std::vector<SlotPtr> requests;
    bool has_shard_commands = false;  // A move or a ReceiveMessages is among the commands.
    Instant due = base::kNever;       // It waits for a release until then; see Tuning::busy_lock_delay.
  };
  struct Appended {
    raft::Term term;
    std::vector<SlotPtr> requests;
    bool equals_slots = false;  // Decoding the entry would yield the commands in the slots.
  };

  void withdraw_disconnected();
  bool joins_busy_lock(const lock::Command& command) const;
  bool must_wait() const;
  void append_batch();
  // Returns false if the command must not be appended. It then gets its reply now, or after a read.
  bool admit(const SlotPtr& slot, bool is_sharded);
  void append(std::vector<SlotPtr> requests);
  std::optional<base::LogTime> next_tick() const;
  void respond_to_queued(RequestId request, const lock::Reply& reply);

  Context& context_;
  Reads& reads_;
  ShardOutbox& outbox_;
  CounterPacer pacer_;
  MoveSteps moves_{context_};
  WallClock wall_clock_{context_};
  KeyReservations reservations_{context_};
  LargeRequests large_{context_.tuning().large_value_bytes};
  Batch batch_;
  std::size_t last_batch_size_ = 0;
  std::optional<raft::Index> barrier_ = raft::Index(0);  // It is nullopt until the batch is appended.
  std::map<raft::Index, Appended> appended_;
  // These acquires are in a wait queue. A client may repeat one on any connection, and each copy gets a
  // reply.
  std::map<RequestId, std::vector<Ticket>> queued_;
  std::map<Ticket, RequestId> request_of_;
  DisconnectedWaiters disconnected_;
};

}  // namespace node
