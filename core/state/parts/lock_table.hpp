// The holds and the blocks, indexed by name and by expiry, and the wait queue of each name.
//
// A session lists its own holds and waiting requests. The methods that take a SessionTable keep its list of
// holds in step. A name stays in the table when it becomes idle, until forget_if_idle() removes it.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/state/parts/pool_table.hpp"
#include "core/state/parts/session_table.hpp"
#include "core/state/parts/usage_counter.hpp"
#include "core/state/types/name_index.hpp"

namespace lock {

// Returns when the hold ends unless it is renewed.
LogTime hold_end(const Hold& hold, const SessionTable& sessions, LogTime stamp);

class LockTable {
 public:
  using Holds = base::CowMap<Token, Hold, 8>;
  using Blocks = base::CowMap<Token, Block, 8>;
  using Names = base::CowMap<base::SharedString, LockState, 8>;
  using NameSet = base::CowMap<std::string, bool>;
  using PoolQueues = base::CowMap<std::string, WaitQueue>;
  // For an owner and a name, the number of that owner's entries in the holds and blocks of the name.
  using OwnedNames = base::CowMap<std::pair<std::string, std::string>, std::int64_t>;

  const Holds& holds() const { return holds_; }
  const Blocks& blocks() const { return blocks_; }
  const Names& names() const { return names_; }
  // A request for a pool with members is in the pool's queue, and in the queues of the members it could get.
  const PoolQueues& pool_queues() const { return pool_queues_; }
  const NameSet& awaited_names() const { return awaited_; }
  const OwnedNames& owned_names() const { return owned_names_; }
  const ExpiryQueue& expiries() const { return expiries_; }
  const UsageCounter& usage() const { return usage_; }
  // These count each name of each hold and block; the second does so as Usage::locks.
  std::uint64_t holdings() const { return holdings_; }
  const UsageCounter& holdings_usage() const { return holdings_usage_; }
  std::uint64_t waiters() const { return waiters_; }
  // A request waits in the queue of each of its names.
  std::uint64_t queue_entries() const { return queue_entries_; }

  const LockState* find(const std::string& name) const;
  // Returns null if no request waits for the pool.
  const WaitQueue* find_pool_queue(const std::string& pool) const;
  // Returns null unless the hold exists and includes the name.
  const Hold* find_hold(const std::string& name, Token token) const;
  std::set<SessionId> waiting_sessions() const;
  // Returns the sessions of the waiting requests that name this owner, of any account.
  std::vector<SessionId> waiters_of_owner(std::string_view owner) const;
  bool has_once_waiters(const std::string& name) const;
  // Returns whether a request at `place` could be granted the name. Without a place, waiters are ignored.
  bool is_available(const Wanted& wanted, const std::optional<WaitQueue::Place>& place) const;

  // Adds the name if it is new. Returns the table's copy, which events and audit records share.
  base::SharedString share_name(const std::string& name) { return use_name(name)->first; }
  void add_hold(Token token, Hold&& hold, SessionTable& sessions);
  Hold take_hold(Token token, SessionTable& sessions);
  // The reference is valid until a hold is added or taken. The methods below change the indexed fields.
  // Returns the hold of the name in which this owner of this account has an entry, or null.
  const Holding* find_owned(const std::string& name, std::string_view owner, std::string_view account) const;
  Hold& edit_hold(Token token) { return holds_.edit(token); }
  void add_entry(Token token, HoldEntry entry, SessionTable& sessions);
  // Returns the removed entries. The lease ends with the last entry that has it. The hold remembers `record`,
  // or else each detached entry as lapsed, unless a client has named that entry in a Release.
  template <class Matches>
  HoldEntries remove_entries(Token token, SessionTable& sessions, Matches matches,
                             const EndedEntry* record = nullptr);
  // Starts or extends the lease of the entries that have one; never shortens it.
  void extend_lease(Token token, LogTime end);
  // The hold's lease no longer applies to this detached entry.
  void make_endless(Token token, const DetachedEntry& id);
  // Turns this entry into one with the hold's lease and without an owner.
  void mark_released(Token token, const DetachedEntry& id);
  void set_mode(Token token, const std::string& name, const Mode& mode);
  void remove_name(Token token, const std::string& name);

  // A detached entry outlives its session, and a late move can bring a session of another group back. The
  // session must then list that entry again, as it does after a snapshot has been loaded. The first method
  // notes the hold's entries of such absent sessions, and the second lists those of a session that is back.
  void index_unlisted_entries(Token token, GroupId self, const SessionTable& sessions);
  void relist_entries(SessionId id, SessionTable& sessions);

  void add_block(Token token, Block block);
  Block take_block(Token token);
  HoldEntries& edit_block_entries(Token token) { return blocks_.edit(token).entries; }
  void remove_block_entries(Token token, const std::function<bool(const HoldEntry&)>& matches);
  void remember_in_block(Token token, EndedEntry entry) {
    remember(blocks_.edit(token).ended, std::move(entry));
  }

  void enqueue(SessionId id, Sequence sequence, SessionId owner, const Waiting& request);
  void dequeue(const Waiting& request);
  // Adds a name to a request that waits for a pool, or removes it. The request keeps its place.
  void set_candidate(const WaitQueue::Waiter& waiter, Waiting& request, const std::string& name,
                     bool is_candidate);
  // Dequeues every Once that waits for the name, in linear time.
  std::vector<WaitQueue::Waiter> dequeue_onces(const std::string& name);
  void forget_if_idle(const std::string& name);

  void count_usage(const QuotaScopes& scopes);

  // Adds the tied names to the selection, and stops when there are more than `tied_max`.
  void select_tied(Selection& selection, const SessionTable& sessions, const PoolTable& pools,
                   std::size_t tied_max) const;
  void export_names(const Selection& selection, SessionTable& sessions, ExportedState& to);
  // Imports holds and blocks. The sessions must have been imported.
  void import_names(const ExportedState& from, const ClockShift& shift, SessionTable& sessions);

  Invalid restore_waiters(SessionId id, const Session& session, Validator& validator);
  Invalid restore(Token token, Hold hold, SessionTable& sessions, Validator& validator);
  Invalid restore(Token token, Block block, Validator& validator);
  void digest(Hasher& hasher) const;
  void check(const SessionTable& sessions, Validator& validator) const;
  bool shed(std::size_t& budget);

 private:
  Names::const_iterator use_name(const std::string& name);
  LockState& edit_name(const std::string& name);
  void add_waiter(const std::string& name, const WaitQueue::Waiter& waiter);
  void remove_waiter(const std::string& name, WaitQueue::Place place);
  void unlist_entries(const HoldEntries& entries, SessionTable& sessions);
  void unindex_entries(Token token, Hold& hold, const HoldEntries& removed, SessionTable& sessions);
  void drop_unused_lease(Token token, Hold& hold);
  void set_deadline(Token token, Expiry::Kind kind, std::optional<LogTime>& field,
                    std::optional<LogTime> end);
  UsageCounter counted(const QuotaScopes& scopes, const UsageCounter& earlier) const;
  UsageCounter counted_holdings(const QuotaScopes& scopes, const UsageCounter& earlier) const;
  void count_holding(const std::string& name, std::int64_t change);
  void count_owned(const HoldEntry& entry, const std::string& name, std::int64_t change);
  void count_owned(const HoldEntry& entry, const Hold& hold, std::int64_t change);
  void count_owned(const HoldEntry& entry, const Block& block, std::int64_t change);
  void check_owned_names() const;
  void check_name_index(const std::string& name, const LockState& lock, const SessionTable& sessions) const;

  Holds holds_;
  Blocks blocks_;
  Names names_;
  NameSet awaited_;  // the names whose queues are not empty
  PoolQueues pool_queues_;
  base::CowMap<std::pair<std::string, std::uint64_t>, SessionId> owner_waiters_;  // by owner and arrival
  OwnedNames owned_names_;
  base::CowMap<std::pair<SessionId, Sequence>, Token> unlisted_entries_;
  ExpiryQueue expiries_;
  UsageCounter usage_;
  UsageCounter holdings_usage_;
  std::uint64_t holdings_ = 0;
  std::uint64_t waiters_ = 0;
  std::uint64_t queue_entries_ = 0;
};

template <class Matches>
HoldEntries LockTable::remove_entries(Token token, SessionTable& sessions, Matches matches,
                                      const EndedEntry* record) {
  Hold& hold = holds_.edit(token);
  HoldEntries removed;
  std::ranges::copy_if(hold.entries, std::back_inserter(removed), matches);
  erase_if(hold.entries, matches);
  if (record != nullptr) remember(hold.ended, *record);
  for (const HoldEntry& entry : removed) {
    if (record == nullptr && entry.detached && entry.mark != ReleaseMark::inferred)
      remember(hold.ended, {std::string(entry.terms.origin.view())});
  }
  unindex_entries(token, hold, removed, sessions);
  return removed;
}

}  // namespace lock

extern template class base::CowMap<lock::Token, lock::Hold, 8>;
extern template class base::CowMap<lock::Token, lock::Block, 8>;
extern template class base::CowMap<base::SharedString, lock::LockState, 8>;
extern template class base::CowMap<std::string, lock::WaitQueue>;
