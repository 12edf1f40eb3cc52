// The replicated state machine: sessions, locks, status records. The same entries give the same state,
// replies and events on every replica; nothing that is not in the log changes it.
//
// This class is the interface of core/state; README.md describes the parts behind it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/request.hpp"
#include "core/state/parts/applied.hpp"
#include "core/state/parts/state.hpp"

namespace lock {

// Copied in microseconds, whatever its size: a copy shares what neither of the two has changed
// (base/cow_map.hpp).
class Machine {
 public:
  // At the level of the log that it is to apply.
  explicit Machine(Limits limits = {}, base::Level level = base::kLevelNewest);
  explicit Machine(State&& state);
  // These are large, so they are compiled once.
  Machine(const Machine&);
  Machine(Machine&&) noexcept;
  Machine& operator=(const Machine&);
  Machine& operator=(Machine&&) noexcept;
  ~Machine();

  // The first state of a group that the map of the first group has.
  static Machine founded(GroupId group, const Placement& first, const Limits& limits = {});

  // Applies one log entry: first ends everything the stamp has passed, in the order (end, kind, id), then
  // carries out the commands in order. `stamp` is at least the last one.
  Applied apply_in_place(LogTime stamp, const CommandRefs& commands);
  Applied apply(LogTime stamp, const std::vector<Command>& commands) {
    return apply_in_place(stamp, refs_to(commands));
  }

  // From the next entry on. `level` is above the present one. Returns what Applied::written_to would.
  std::vector<GroupId> raise(base::Level level);

  // Reads never change anything. Ages and times left count from `now`, at least the last applied stamp; what
  // has ended by then but for want of an entry is shown as it stands in the log.
  NameView view(const std::string& name, LogTime now) const;
  // As the session sees it that waits for it, where one does: GetStatus::waiter.
  NameView view(const std::string& name, SessionId waiter, LogTime now) const;
  Listing list(const std::string& prefix, const std::string& after, LogTime now) const;
  // As far as the rules let the asker see them.
  Listing list(const List& query, LogTime now, const Identity& by) const;
  // Leaves out the other names of a hold that the asker may not see.
  void hide_unseen(NameView& row, const Identity& by, LogTime now) const;
  Keys keys(const GetKeys& query, LogTime now) const { return state_.keys.read(query, limits(), now); }
  // Nothing: no such hold.
  std::optional<Millis> hold_left(const std::string& name, Token token, LogTime now) const;
  // Whether a WaitStatus on this name would be answered now.
  bool wait_is_over(const WaitStatus& wait) const;
  // The place in the queue of a waiting Acquire or Once; nothing when it does not wait.
  std::optional<Queued> waiting(SessionId session, Sequence sequence, LogTime now) const;
  bool would_withdraw(const WithdrawWaiter& request) const;
  AuditTrail audit(const GetAudit& query, LogTime now) const;
  Settings settings() const { return Settings{settings_of(limits())}; }
  PolicyView policy(const Identity& by, LogTime now) const;
  bool is_session_of(SessionId id, const Identity& by, LogTime now) const;
  // Returns nullopt if there is no such hold, or if it belongs to another account.
  std::optional<EntryList> entries(const GetEntries& query, const Identity& by, LogTime now) const;
  // Returns the reply to a GetEntries for which entries() has found nothing.
  Reply missing_entries(const GetEntries& query, const Identity& by, LogTime now) const;
  // The message that the move would send if it were applied now; null if it would send none.
  std::shared_ptr<const GroupMessage> preview(const MoveNames& request) const;
  std::shared_ptr<const GroupMessage> preview(const ContinueMove& request) const;

  // When the earliest lease, hold, block, record or rest ends.
  // Temporary sessions are left out, because their expiry needs no entry.
  std::optional<LogTime> next_expiry() const;
  // The same, or when an access key expires if that is earlier.
  std::optional<LogTime> next_deadline() const;

  base::Level level() const { return state_.head.level; }
  LogTime stamp() const { return state_.head.stamp; }
  const Counters& counters() const { return state_.head.last; }
  const Limits& limits() const { return state_.head.limits; }
  const std::optional<Rest>& rest() const { return state_.head.grace_period; }
  // Members whose disks have no room for a larger state.
  const std::vector<base::NodeId>& full_disks() const { return state_.head.full_disks; }

  // For whoever writes it down; Rebuild (snapshot/rebuild.hpp) makes a machine of them again.
  const State& state() const { return state_; }
  const AccessControl& access() const { return state_.access; }
  const ShardState& shards() const { return state_.shards; }
  const SessionTable::Rows& sessions() const { return state_.sessions.rows(); }
  const LockTable::Holds& holds() const { return state_.locks.holds(); }
  const LockTable::Names& locks() const { return state_.locks.names(); }
  const LockTable::Blocks& blocks() const { return state_.locks.blocks(); }
  const RecordStore::Rows& records() const { return state_.records.rows(); }
  const KeyStore::Rows& keys() const { return state_.keys.rows(); }
  const JobTable::Rows& jobs() const { return state_.jobs.rows(); }
  const PoolTable::Rows& pool_members() const { return state_.pools.rows(); }
  const ErasedKeys& erased_keys() const { return state_.keys.erased(); }
  const Audit& audit() const { return state_.audit; }
  const Policy& policy() const { return state_.access.policy(); }
  // Nothing: it is the only group of its cluster.
  const Placement* placement() const { return state_.shards.placement(); }
  GroupId group() const { return state_.shards.group(); }
  // Only the first group's says anything.
  const GroupMap& map() const { return state_.shards.map(); }

  // Over the whole state, the same on every replica after the same entries; but of the audit trail only the
  // newest eight: what one entry adds beyond that is never compared.
  std::uint64_t digest() const { return state_.digest(); }
  // Holds of its own structure; throws base::CheckFailed.
  void check() const { state_.check(); }
  // Takes itself apart, about that many elements at a time: destroying a million at once would stop an event
  // loop for long. Whether nothing is left. Of no other use afterwards.
  bool shed(std::size_t elements) { return state_.shed(elements); }

 private:
  State state_;
};

}  // namespace lock
