#include "core/state/parts/lock_table.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/api/modes.hpp"
#include "core/state/parts/lock_validation.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

std::optional<LogTime> first_entry_end(const Hold& hold) {
  std::optional<LogTime> first;
  for (const HoldEntry& entry : hold.entries) {
    if (entry.max_end) first = std::min(*entry.max_end, first.value_or(*entry.max_end));
  }
  return first;
}

void for_each_expiry(Token token, const Hold& hold, auto see) {
  if (hold.detached_end) see(Expiry{*hold.detached_end, Expiry::Kind::hold, token.value});
  if (hold.max_end) see(Expiry{*hold.max_end, Expiry::Kind::max, token.value});
  if (hold.entry_end) see(Expiry{*hold.entry_end, Expiry::Kind::entry, token.value});
}

Expiry expiry_of(Token token, const Block& block) {
  return {block.until, Expiry::Kind::block, token.value};
}

// These three return the entry of the name index for the i-th name of a hold, a block or a request.
Holding holding_at(Token token, const Hold& hold, std::size_t i) {
  return {token, hold.owner, hold.locks[i].mode, hold.slots.empty() ? kNoSlot : hold.slots[i]};
}
Blocked blocked_at(Token token, const Block& block, std::size_t i) {
  return {token, block.modes.empty() ? std::nullopt : std::optional(block.modes[i]),
          block.slots.empty() ? kNoSlot : block.slots[i]};
}
WaitQueue::Waiter waiter_at(SessionId id, Sequence sequence, SessionId owner, const Waiting& request,
                            std::size_t i) {
  return {request.place, id, sequence, owner, request.locks[i].mode, request.newest, request.needs_record()};
}

WaitQueue::Waiter pool_waiter(SessionId id, Sequence sequence, SessionId owner, const Waiting& request) {
  return {request.place, id, sequence, owner, Exclusive{}, request.newest};
}

std::pair<std::string, std::uint64_t> owner_key_of(const Waiting& request) {
  return {std::string(request.terms.owner.view()), request.place.arrival};
}

template <class Item>
void insert_by_token(auto& items, const Item& item) {
  items.insert(std::ranges::upper_bound(items, item.token, {}, &Item::token), item);
}

template <class Items>
auto find_by_token(Items& items, Token token) {
  const auto at = std::ranges::lower_bound(items, token, {}, &Items::value_type::token);
  CHECK(at != items.end() && at->token == token);
  return at;
}

// A group's own sessions never come back.
bool may_be_relisted(const HoldEntry& entry, GroupId self, const SessionTable& sessions) {
  return owning_group_of(entry.session) != self && sessions.find(entry.session) == nullptr;
}

}  // namespace

LogTime hold_end(const Hold& hold, const SessionTable& sessions, LogTime stamp) {
  LogTime end;
  for (const HoldEntry& entry : hold.entries) {
    const LogTime its =
        entry.detached ? hold.lease_end(entry, stamp) : lease_end(sessions.at(entry.session), stamp);
    end = std::max(end, std::min(its, entry.max_end.value_or(its)));
  }
  return std::min(end, hold.max_end.value_or(end));
}

const LockState* LockTable::find(const std::string& name) const {
  const auto at = names_.find(name);
  return at == names_.end() ? nullptr : &at->second;
}

const WaitQueue* LockTable::find_pool_queue(const std::string& pool) const {
  const auto at = pool_queues_.find(pool);
  return at == pool_queues_.end() ? nullptr : &at->second;
}

const Hold* LockTable::find_hold(const std::string& name, Token token) const {
  const auto at = holds_.find(token);
  if (at == holds_.end()) return nullptr;
  const auto& locks = at->second.locks;
  return std::ranges::find(locks, name, &Wanted::name) != locks.end() ? &at->second : nullptr;
}

const Holding* LockTable::find_owned(const std::string& name, std::string_view owner,
                                     std::string_view account) const {
  const LockState* lock = owner.empty() ? nullptr : find(name);
  if (lock == nullptr) return nullptr;
  const auto found = std::ranges::find_if(lock->holders, [&](const Holding& holding) {
    const Hold& hold = holds_.at(holding.token);
    return hold.by.view() == account && lock::find_owned(hold.entries, owner, name) != nullptr;
  });
  return found == lock->holders.end() ? nullptr : &*found;
}

std::set<SessionId> LockTable::waiting_sessions() const {
  std::set<SessionId> ids;
  for (const auto& [name, unused] : awaited_) {
    for (const auto& waiter : names_.at(name).queue) ids.insert(waiter.session);
  }
  for (const auto& [pool, queue] : pool_queues_) {
    for (const auto& waiter : queue) ids.insert(waiter.session);
  }
  return ids;
}

std::vector<SessionId> LockTable::waiters_of_owner(std::string_view owner) const {
  std::vector<SessionId> ids;
  for (auto at = owner_waiters_.lower_bound({std::string(owner), 0});
       at != owner_waiters_.end() && at->first.first == owner; ++at)
    ids.push_back(at->second);
  return ids;
}

bool LockTable::has_once_waiters(const std::string& name) const {
  const LockState* lock = find(name);
  return lock != nullptr && lock->queue.onces() > 0;
}

bool LockTable::is_available(const Wanted& wanted, const std::optional<WaitQueue::Place>& place) const {
  const LockState* lock = find(wanted.name);
  if (lock == nullptr) return true;
  const auto earlier = place ? lock->queue.counts_before(*place) : WaitQueue::Counts();
  return !lock->is_in_the_way_of(wanted.mode, earlier);
}

LockTable::Names::const_iterator LockTable::use_name(const std::string& name) {
  const auto [at, is_new] = names_.try_emplace(name);
  if (is_new) usage_.add(name, &Usage::locks, 1);
  return at;
}

LockState& LockTable::edit_name(const std::string& name) {
  auto at = use_name(name);
  return names_.edit(at);
}

void LockTable::forget_if_idle(const std::string& name) {
  const auto at = names_.find(name);
  if (at == names_.end() || !at->second.idle()) return;
  usage_.add(name, &Usage::locks, -1);
  names_.erase(at);
}

void LockTable::add_hold(Token token, Hold&& hold, SessionTable& sessions) {
  hold.entry_end = first_entry_end(hold);
  for_each_expiry(token, hold, [&](const Expiry& expiry) { expiries_.add(expiry); });
  for (std::size_t i = 0; i < hold.locks.size(); ++i) {
    insert_by_token(edit_name(hold.locks[i].name).holders, holding_at(token, hold, i));
    count_holding(hold.locks[i].name, 1);
  }
  for (const HoldEntry& entry : hold.entries) {
    if (Session* session = sessions.edit_if_present(entry.session))
      session->entries.try_emplace(entry.acquire, token);
    count_owned(entry, hold, 1);
  }
  sessions.count_hold(hold, 1);
  CHECK(holds_.try_emplace(token, std::move(hold)).second);
}

Hold LockTable::take_hold(Token token, SessionTable& sessions) {
  auto at = holds_.find(token);
  CHECK(at != holds_.end());
  Hold hold = std::move(holds_.edit(at));
  holds_.erase(at);
  for_each_expiry(token, hold, [&](const Expiry& expiry) { expiries_.remove(expiry); });
  for (const Wanted& lock : hold.locks) {
    auto& holders = names_.edit(lock.name).holders;
    holders.erase(find_by_token(holders, token));
    count_holding(lock.name, -1);
  }
  unlist_entries(hold.entries, sessions);
  for (const HoldEntry& entry : hold.entries) count_owned(entry, hold, -1);
  sessions.count_hold(hold, -1);
  return hold;
}

void LockTable::set_deadline(Token token, Expiry::Kind kind, std::optional<LogTime>& field,
                             std::optional<LogTime> end) {
  if (field == end) return;
  if (field) expiries_.remove({*field, kind, token.value});
  if (end) expiries_.add({*end, kind, token.value});
  field = end;
}

void LockTable::add_entry(Token token, HoldEntry entry, SessionTable& sessions) {
  sessions.edit(entry.session).entries.try_emplace(entry.acquire, token);
  Hold& hold = holds_.edit(token);
  count_owned(entry, hold, 1);
  hold.entries.push_back(std::move(entry));
  set_deadline(token, Expiry::Kind::entry, hold.entry_end, first_entry_end(hold));
}

void LockTable::index_unlisted_entries(Token token, GroupId self, const SessionTable& sessions) {
  for (const HoldEntry& entry : holds_.at(token).entries) {
    if (may_be_relisted(entry, self, sessions))
      unlisted_entries_.try_emplace({entry.session, entry.acquire}, token);
  }
}

void LockTable::relist_entries(SessionId id, SessionTable& sessions) {
  for (;;) {
    const auto at = unlisted_entries_.lower_bound({id, {}});
    if (at == unlisted_entries_.end() || at->first.first != id) return;
    sessions.edit(id).entries.try_emplace(at->first.second, at->second);
    unlisted_entries_.erase(at);
  }
}

void LockTable::unlist_entries(const HoldEntries& entries, SessionTable& sessions) {
  for (const HoldEntry& entry : entries) {
    if (Session* session = sessions.edit_if_present(entry.session)) session->entries.erase(entry.acquire);
    unlisted_entries_.erase({entry.session, entry.acquire});
  }
}

void LockTable::unindex_entries(Token token, Hold& hold, const HoldEntries& removed, SessionTable& sessions) {
  unlist_entries(removed, sessions);
  for (const HoldEntry& entry : removed) count_owned(entry, hold, -1);
  set_deadline(token, Expiry::Kind::entry, hold.entry_end, first_entry_end(hold));
  drop_unused_lease(token, hold);
}

void LockTable::drop_unused_lease(Token token, Hold& hold) {
  if (std::ranges::none_of(hold.entries, &HoldEntry::has_lease))
    set_deadline(token, Expiry::Kind::hold, hold.detached_end, std::nullopt);
}

void LockTable::make_endless(Token token, const DetachedEntry& id) {
  Hold& hold = holds_.edit(token);
  for (HoldEntry& entry : hold.entries) {
    if (DetachedEntry{entry.session, entry.acquire} == id) entry.is_endless = true;
  }
  drop_unused_lease(token, hold);
}

void LockTable::mark_released(Token token, const DetachedEntry& id) {
  Hold& hold = holds_.edit(token);
  for (HoldEntry& entry : hold.entries) {
    if (DetachedEntry{entry.session, entry.acquire} != id) continue;
    count_owned(entry, hold, -1);
    entry.is_endless = false;
    entry.terms.owner = {};
  }
}

void LockTable::extend_lease(Token token, LogTime end) {
  Hold& hold = holds_.edit(token);
  if (std::ranges::none_of(hold.entries, &HoldEntry::has_lease)) return;
  auto& lease = hold.detached_end;
  set_deadline(token, Expiry::Kind::hold, lease, std::max(end, lease.value_or(end)));
}

void LockTable::set_mode(Token token, const std::string& name, const Mode& mode) {
  std::ranges::find(holds_.edit(token).locks, name, &Wanted::name)->mode = mode;
  find_by_token(names_.edit(name).holders, token)->mode = mode;
}

void LockTable::remove_name(Token token, const std::string& name) {
  auto& holders = names_.edit(name).holders;
  holders.erase(find_by_token(holders, token));
  count_holding(name, -1);
  Hold& hold = holds_.edit(token);
  for (const HoldEntry& entry : hold.entries) count_owned(entry, name, -1);
  const auto at = std::ranges::find(hold.locks, name, &Wanted::name);
  if (!hold.slots.empty()) hold.slots.erase(hold.slots.begin() + (at - hold.locks.begin()));
  hold.locks.erase(at);
}

void LockTable::add_block(Token token, Block block) {
  for (std::size_t i = 0; i < block.names.size(); ++i) {
    insert_by_token(edit_name(block.names[i]).blocked_by, blocked_at(token, block, i));
    count_holding(block.names[i], 1);
  }
  for (const HoldEntry& entry : block.entries) count_owned(entry, block, 1);
  expiries_.add(expiry_of(token, block));
  CHECK(blocks_.try_emplace(token, std::move(block)).second);
}

Block LockTable::take_block(Token token) {
  Block block = std::move(blocks_.edit(token));
  blocks_.erase(token);
  expiries_.remove(expiry_of(token, block));
  for (const auto& name : block.names) {
    auto& blocked_by = names_.edit(name).blocked_by;
    blocked_by.erase(find_by_token(blocked_by, token));
    count_holding(name, -1);
  }
  for (const HoldEntry& entry : block.entries) count_owned(entry, block, -1);
  return block;
}

void LockTable::remove_block_entries(Token token, const std::function<bool(const HoldEntry&)>& matches) {
  Block& block = blocks_.edit(token);
  for (const HoldEntry& entry : block.entries) {
    if (matches(entry)) count_owned(entry, block, -1);
  }
  erase_if(block.entries, std::cref(matches));
}

void LockTable::count_owned(const HoldEntry& entry, const std::string& name, std::int64_t change) {
  if (entry.terms.owner.size() == 0) return;
  auto at = owned_names_.try_emplace({std::string(entry.terms.owner.view()), name}, 0).first;
  auto& count = owned_names_.edit(at);
  count += change;
  if (count == 0) owned_names_.erase(at);
}

void LockTable::count_owned(const HoldEntry& entry, const Hold& hold, std::int64_t change) {
  for (const Wanted& lock : hold.locks) count_owned(entry, lock.name, change);
}

void LockTable::count_owned(const HoldEntry& entry, const Block& block, std::int64_t change) {
  for (const auto& name : block.names) count_owned(entry, name, change);
}

void LockTable::add_waiter(const std::string& name, const WaitQueue::Waiter& waiter) {
  WaitQueue& queue = edit_name(name).queue;
  if (queue.empty()) awaited_.try_emplace(name);
  CHECK(queue.insert(waiter));
  usage_.add(name, &Usage::waiters, 1);
  ++queue_entries_;
}

void LockTable::remove_waiter(const std::string& name, WaitQueue::Place place) {
  WaitQueue& queue = names_.edit(name).queue;
  queue.remove(place);
  if (queue.empty()) awaited_.erase(name);
  usage_.add(name, &Usage::waiters, -1);
  --queue_entries_;
}

void LockTable::enqueue(SessionId id, Sequence sequence, SessionId owner, const Waiting& request) {
  for (std::size_t i = 0; i < request.locks.size(); ++i)
    add_waiter(request.locks[i].name, waiter_at(id, sequence, owner, request, i));
  if (request.pool() != nullptr) {
    auto queue = pool_queues_.try_emplace(request.pool()->name).first;
    CHECK(pool_queues_.edit(queue).insert(pool_waiter(id, sequence, owner, request)));
    usage_.add(request.pool()->name, &Usage::waiters, 1);
  }
  if (request.terms.owner.size() != 0) owner_waiters_.try_emplace(owner_key_of(request), id);
  ++waiters_;
}

void LockTable::dequeue(const Waiting& request) {
  for (const Wanted& wanted : request.locks) remove_waiter(wanted.name, request.place);
  if (request.pool() != nullptr) {
    WaitQueue& queue = pool_queues_.edit(request.pool()->name);
    queue.remove(request.place);
    if (queue.empty()) pool_queues_.erase(request.pool()->name);
    usage_.add(request.pool()->name, &Usage::waiters, -1);
  }
  if (request.terms.owner.size() != 0) owner_waiters_.erase(owner_key_of(request));
  --waiters_;
}

void LockTable::set_candidate(const WaitQueue::Waiter& waiter, Waiting& request, const std::string& name,
                              bool is_candidate) {
  const auto at = std::ranges::lower_bound(request.locks, name, {}, &Wanted::name);
  CHECK(is_candidate != (at != request.locks.end() && at->name == name));
  if (is_candidate) {
    request.locks.insert(at, {name});
    add_waiter(name, waiter);
  } else {
    request.locks.erase(at);
    remove_waiter(name, request.place);
  }
}

std::vector<WaitQueue::Waiter> LockTable::dequeue_onces(const std::string& name) {
  WaitQueue& queue = names_.edit(name).queue;
  auto onces = queue.take_onces();
  if (queue.empty()) awaited_.erase(name);
  usage_.add(name, &Usage::waiters, -std::ssize(onces));
  waiters_ -= onces.size();
  queue_entries_ -= onces.size();
  return onces;
}

UsageCounter LockTable::counted(const QuotaScopes& scopes, const UsageCounter& earlier) const {
  UsageCounter counter(scopes, earlier);
  counter.add_rows(earlier, names_, "", [](Usage& usage, const std::string&, const LockState& lock) {
    ++usage.locks;
    usage.waiters += lock.queue.size();
  });
  counter.add_rows(earlier, pool_queues_, "", [](Usage& usage, const std::string&, const WaitQueue& queue) {
    usage.waiters += queue.size();
  });
  return counter;
}

UsageCounter LockTable::counted_holdings(const QuotaScopes& scopes, const UsageCounter& earlier) const {
  UsageCounter counter(scopes, earlier);
  counter.add_rows(earlier, names_, "", [](Usage& usage, const std::string&, const LockState& lock) {
    usage.locks += lock.holders.size() + lock.blocked_by.size();
  });
  return counter;
}

void LockTable::count_usage(const QuotaScopes& scopes) {
  usage_ = counted(scopes, usage_);
  holdings_usage_ = counted_holdings(scopes, holdings_usage_);
}

void LockTable::count_holding(const std::string& name, std::int64_t change) {
  holdings_ += static_cast<std::uint64_t>(change);
  holdings_usage_.add(name, &Usage::locks, change);
}

void LockTable::select_tied(Selection& selection, const SessionTable& sessions, const PoolTable& pools,
                            std::size_t tied_max) const {
  auto open = selection.names_for(names_);
  for (const auto& more : {selection.names_for(pools.rows()), selection.names_for(pools.pools())})
    open.insert(open.end(), more.begin() + std::ssize(selection.tied), more.end());
  const auto tie = [&](const std::string& name) {
    if (selection.has(name)) return;
    selection.tied.insert(name);
    open.push_back(name);
  };
  std::set<Token> seen;
  while (!open.empty() && selection.tied.size() <= tied_max) {
    const std::string next = std::move(open.back());
    open.pop_back();
    if (const PoolMember* member = pools.find(next)) tie(member->pool);
    for (const auto& member : pools.members_of(next)) tie(member);
    const LockState* found = find(next);
    if (found == nullptr) continue;
    const LockState& lock = *found;
    for (const Holding& holding : lock.holders) {
      if (!seen.insert(holding.token).second) continue;
      for (const Wanted& wanted : holds_.at(holding.token).locks) tie(wanted.name);
    }
    for (const Blocked& blocked : lock.blocked_by) {
      for (const auto& name : blocks_.at(blocked.token).names) tie(name);
    }
    for (const auto& waiter : lock.queue) {
      for (const Wanted& wanted : sessions.request_of(waiter).locks) tie(wanted.name);
    }
  }
}

void LockTable::export_names(const Selection& selection, SessionTable& sessions, ExportedState& to) {
  const auto export_waiters = [&](const WaitQueue& queue) {
    for (const auto& waiter : queue) {
      auto request = sessions.edit(waiter.session).waiting.extract(waiter.sequence);
      dequeue(request.mapped());
      sessions.export_session(waiter.session, true, to).waiting.insert(std::move(request));
    }
  };
  for (const auto& pool : selection.names_for(pool_queues_)) {
    if (const WaitQueue* queue = find_pool_queue(pool)) export_waiters(WaitQueue(*queue));
  }
  for (const auto& name : selection.names_for(names_)) {
    if (!names_.contains(name)) continue;
    const LockState lock = names_.at(name);
    export_waiters(lock.queue);
    // The last holder and the last block are the cheapest to remove.
    for (auto holding = lock.holders.rbegin(); holding != lock.holders.rend(); ++holding) {
      Hold hold = take_hold(holding->token, sessions);
      for (const HoldEntry& entry : hold.entries) {
        if (sessions.find(entry.session) != nullptr) sessions.export_session(entry.session, true, to);
      }
      to.holds.emplace(holding->token, std::move(hold));
    }
    for (auto blocked = lock.blocked_by.rbegin(); blocked != lock.blocked_by.rend(); ++blocked)
      to.blocks.emplace(blocked->token, take_block(blocked->token));
    forget_if_idle(name);
  }
}

void LockTable::import_names(const ExportedState& from, const ClockShift& shift, SessionTable& sessions) {
  for (const auto& [token, exported] : from.holds) {
    Hold hold = exported;
    shift(hold.since, hold.detached_end, hold.max_end, hold.owed_until);
    for (HoldEntry& entry : hold.entries) shift(entry.max_end);
    add_hold(token, std::move(hold), sessions);
  }
  for (const auto& [token, exported] : from.blocks) {
    Block block = exported;
    shift(block.until, block.owed_until, block.leases_end);
    for (HoldEntry& entry : block.entries) shift(entry.max_end);
    add_block(token, std::move(block));
  }
}

Invalid LockTable::restore_waiters(SessionId id, const Session& session, Validator& validator) {
  for (const auto& [sequence, request] : session.waiting) {
    if (const Invalid invalid = validate(request, validator)) return invalid;
    for (const Wanted& wanted : request.locks) {
      if (has_other_limit(find(wanted.name), wanted.mode)) return "a name has two limits";
    }
    enqueue(id, sequence, session.owner, request);
  }
  return nullptr;
}

Invalid LockTable::restore(Token token, Hold hold, SessionTable& sessions, Validator& validator) {
  if (const Invalid invalid = validate(token, hold, sessions, validator)) return invalid;
  std::set<std::pair<SessionId, Sequence>> requests;
  for (const HoldEntry& entry : hold.entries) {
    const Session* session = sessions.find(entry.session);
    if (session == nullptr) continue;
    if (session->entries.contains(entry.acquire) || !requests.emplace(entry.session, entry.acquire).second)
      return "one request was granted twice";
  }
  for (const Wanted& wanted : hold.locks) {
    const LockState* lock = find(wanted.name);
    if (lock == nullptr) continue;
    if (!lock->holders.empty() && !go_together(lock->holders.front().mode, wanted.mode))
      return "a name has holders in incompatible modes";
    const auto* counted = base::get_if<Counted>(&wanted.mode);
    if (has_other_limit(lock, wanted.mode) || (counted != nullptr && lock->holders.size() >= counted->limit))
      return "a name has more holders than permits, or two limits";
  }
  // Equal texts share their bytes.
  const Session* acquirer = sessions.find(hold.acquirer);
  if (acquirer != nullptr && acquirer->who == hold.who) hold.who = acquirer->who;
  add_hold(token, std::move(hold), sessions);
  index_unlisted_entries(token, validator.shards.group(), sessions);
  return nullptr;
}

Invalid LockTable::restore(Token token, Block block, Validator& validator) {
  if (const Invalid invalid = validate(token, block, *this, validator)) return invalid;
  add_block(token, std::move(block));
  return nullptr;
}

void LockTable::digest(Hasher& hasher) const {
  hasher(holds_, blocks_);
}

void LockTable::check_name_index(const std::string& name, const LockState& lock,
                                 const SessionTable& sessions) const {
  CHECK(!lock.idle() && awaited_.contains(name) != lock.queue.empty());
  Token last;
  for (const Holding& holding : lock.holders) {
    CHECK(holding.token > std::exchange(last, holding.token) && find_hold(name, holding.token) != nullptr);
    CHECK(lock.holders.size() == 1 || go_together(holding.mode, lock.holders.front().mode));
    const auto* counted = base::get_if<Counted>(&holding.mode);
    if (counted != nullptr) CHECK(counted->limit == lock.limit() && lock.holders.size() <= counted->limit);
  }
  CHECK(std::ranges::is_sorted(lock.blocked_by, {}, &Blocked::token));
  WaitQueue expected;
  for (const auto& waiter : lock.queue) {
    CHECK(expected.ahead_of(waiter.place) == expected.size() && expected.insert(waiter));
    CHECK(sessions.request_of(waiter).place == waiter.place && !has_other_limit(&lock, waiter.mode));
  }
  CHECK(expected.counts() == lock.queue.counts() && expected.onces() == lock.queue.onces() &&
        expected.newests() == lock.queue.newests());
}

void LockTable::check_owned_names() const {
  LockTable expected;
  for (const auto& [token, hold] : holds_) {
    for (const HoldEntry& entry : hold.entries) expected.count_owned(entry, hold, 1);
  }
  for (const auto& [token, block] : blocks_) {
    for (const HoldEntry& entry : block.entries) expected.count_owned(entry, block, 1);
  }
  CHECK(expected.owned_names_.size() == owned_names_.size());
  for (const auto& [key, count] : expected.owned_names_) CHECK(owned_names_.at(key) == count);
}

// Finds the index entries of every row, and then counts the entries to show that there are no others.
void LockTable::check(const SessionTable& sessions, Validator& validator) const {
  std::size_t for_pools = 0, for_owners = 0, unlisted = 0;
  std::size_t waiters = 0, queued = 0, held = 0, blocked = 0, expiring = blocks_.size(), listed = 0;
  for (const auto& [id, session] : sessions.rows()) {
    for (const auto& [sequence, request] : session.waiting) {
      check_valid(validate(request, validator));
      if (request.terms.owner.size() != 0) {
        CHECK(owner_waiters_.at(owner_key_of(request)) == id);
        ++for_owners;
      }
      if (request.pool() != nullptr) {
        const WaitQueue& queue = pool_queues_.at(request.pool()->name);
        const std::size_t ahead = queue.ahead_of(request.place);
        CHECK(ahead < queue.size() &&
              queue.begin()[ahead] == pool_waiter(id, sequence, session.owner, request));
        ++for_pools;
      }
      for (std::size_t i = 0; i < request.locks.size(); ++i, ++queued) {
        const WaitQueue& queue = names_.at(request.locks[i].name).queue;
        const std::size_t ahead = queue.ahead_of(request.place);
        CHECK(ahead < queue.size() &&
              queue.begin()[ahead] == waiter_at(id, sequence, session.owner, request, i));
      }
    }
    waiters += session.waiting.size();
    listed += session.entries.size();
  }
  for (const auto& [pool, queue] : pool_queues_) for_pools -= queue.size();
  CHECK(waiters == waiters_ && queued == queue_entries_ && for_pools == 0);
  CHECK(for_owners == owner_waiters_.size());
  std::map<SessionId, std::uint64_t> through_family;
  for (const auto& [token, hold] : holds_) {
    check_valid(validate(token, hold, sessions, validator));
    CHECK(hold.entry_end == first_entry_end(hold));
    for_each_expiry(token, hold, [&](const Expiry& expiry) {
      CHECK(expiries_.contains(expiry));
      ++expiring;
    });
    for (const HoldEntry& entry : hold.entries) {
      if (may_be_relisted(entry, validator.shards.group(), sessions)) {
        CHECK(unlisted_entries_.at({entry.session, entry.acquire}) == token);
        ++unlisted;
      }
      const Session* session = sessions.find(entry.session);
      if (session == nullptr) continue;
      CHECK(session->entries.at(entry.acquire) == token);
      --listed;
    }
    for (std::size_t i = 0; i < hold.locks.size(); ++i, ++held) {
      const Holding *found = names_.at(hold.locks[i].name).find(token), expected = holding_at(token, hold, i);
      CHECK(found != nullptr && found->mode == expected.mode && found->owner == expected.owner &&
            found->slot == expected.slot);
    }
    if (hold.acquirer != hold.owner) ++through_family[hold.owner];
  }
  CHECK(sessions.holds_through_families() == through_family && unlisted == unlisted_entries_.size());
  for (const auto& [token, block] : blocks_) {
    check_valid(validate(token, block, *this, validator));
    CHECK(expiries_.contains(expiry_of(token, block)));
    for (std::size_t i = 0; i < block.names.size(); ++i, ++blocked) {
      const Blocked *found = names_.at(block.names[i]).find_block(token),
                    expected = blocked_at(token, block, i);
      CHECK(found != nullptr && found->mode == expected.mode && found->slot == expected.slot);
    }
  }
  CHECK(held + blocked == holdings_ && holdings_usage_ == counted_holdings(usage_.scopes(), {}));
  for (const auto& [name, lock] : names_) {
    check_name_index(name, lock, sessions);
    queued -= lock.queue.size();
    held -= lock.holders.size();
    blocked -= lock.blocked_by.size();
  }
  for (const auto& [name, unused] : awaited_) CHECK(names_.contains(name));
  CHECK(queued == 0 && held == 0 && blocked == 0 && listed == 0 && expiring == expiries_.entries().size());
  CHECK(usage_ == counted(usage_.scopes(), {}));
  check_owned_names();
  holds_.check();
  blocks_.check();
  names_.check();
  expiries_.entries().check();
}

bool LockTable::shed(std::size_t& budget) {
  return holds_.shed(budget) && blocks_.shed(budget) && names_.shed(budget) && pool_queues_.shed(budget) &&
         awaited_.shed(budget) && unlisted_entries_.shed(budget) && expiries_.shed(budget) &&
         owner_waiters_.shed(budget) && owned_names_.shed(budget);
}

}  // namespace lock
