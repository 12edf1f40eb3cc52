#include "core/state/parts/session_table.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include "core/base/overload.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

Expiry expiry_of(SessionId id, const Session& session) {
  return {session.end, Expiry::Kind::session, id.value};
}

void insert_sorted(std::vector<SessionId>& ids, SessionId id) {
  ids.insert(ids.empty() || ids.back() < id ? ids.end() : std::ranges::lower_bound(ids, id), id);
}

void erase_sorted(std::vector<SessionId>& ids, SessionId id) {
  const auto at = std::ranges::lower_bound(ids, id);
  CHECK(at != ids.end() && *at == id);
  ids.erase(at);
}

// Calls `see` with each session to whose family this one belongs.
void for_each_parent(SessionId id, const Session& session, auto see) {
  if (session.owner != id) see(session.owner);
  for (const SessionId ancestor : session.ancestors) see(ancestor);
}

// Returns an inactive session with the fields that are the same in every group.
Session identity_of(const Session& session) {
  Session copy;
  copy.ttl = session.ttl;
  copy.who = session.who;
  copy.owner = session.owner;
  copy.ancestors = session.ancestors;
  copy.shown = session.shown;
  copy.by = session.by;
  copy.is_inactive = true;
  copy.used = session.used;
  return copy;
}

bool has_issued_numbers(const Outcome& outcome, const Validator& validator) {
  const Revision last = validator.head.last.revision;
  if (is_of_run_without_record(outcome)) return validator.head.rules().has_period_table;
  return base::visit(base::Overload{
                         [&](const Granted& v) { return validator.was_issued(v.token); },
                         [&](const StatusSet& v) { return validator.was_issued(v.revision); },
                         [&](const OnceOutcome& v) { return validator.was_issued(v.ended.revision); },
                         [&](const OnceFinished& v) { return validator.was_issued(v.revision); },
                         [&](const RevisionMismatch& v) { return v.actual <= last; },
                         [&](const Committed& v) { return v.revision <= last; },
                         [&](const Conflict& v) { return v.actual <= last; },
                         [](const auto&) { return true; },
                     },
                     outcome);
}

// Returns the approximate size of the reply's texts and lists, or 0 if it is small.
std::size_t size_if_large(const Outcome& outcome) {
  constexpr std::size_t kTextOverhead = 32, kSmallBytesMax = 256;
  std::size_t bytes = 0;
  const auto add = [&](const std::string& text) { bytes += kTextOverhead + text.size(); };
  base::visit(base::Overload{
                  [&](const Granted& v) {
                    std::ranges::for_each(v.names, add);
                    for (const auto& [name, slot] : v.slots) add(name);
                  },
                  [&](const Deadlock& v) {
                    for (const auto& link : v.cycle)
                      std::ranges::for_each(std::array{link.who, link.waits_for}, add);
                  },
                  [&](const Refused& v) { std::ranges::for_each(v.arguments, add); },
                  [&](const Held& v) { add(v.holder); },
                  [&](const Superseded& v) { add(v.by); },
                  [&](const OnceOutcome& v) { add(v.name); },
                  [&](const Conflict& v) { add(v.key); },
                  [&](const Committed& v) { bytes = v.sums.size() * sizeof(std::int64_t); },
                  [](const auto&) {},
              },
              outcome);
  return bytes > kSmallBytesMax ? bytes : 0;
}

std::size_t amount_of(const base::CowMap<std::string, std::size_t>& amounts, std::string_view account) {
  const auto at = amounts.find(std::string(account));
  return at == amounts.end() ? 0 : at->second;
}

// `change` wraps around if it is negative.
void add_amount(base::CowMap<std::string, std::size_t>& amounts, const Session& session, std::size_t change) {
  auto at = amounts.try_emplace(std::string(session.by.view())).first;
  std::size_t& amount = amounts.edit(at);
  amount += change;
  if (amount == 0) amounts.erase(at);
}

bool is_strictly_ascending(const auto& items) {
  return std::ranges::adjacent_find(items, std::greater_equal()) == items.end();
}

}  // namespace

SessionRegistration& registration_at(Session& session, GroupId group) {
  auto& all = session.registrations;
  const auto at = std::ranges::lower_bound(all, group, {}, &SessionRegistration::to);
  return at != all.end() && at->to == group ? *at : *all.insert(at, {group, Sequence(), true});
}

bool may_have_used(const UsedNames& used, const Selection& selection) {
  if (used.overlaps(selection.range)) return true;
  if (!used.names.empty())
    return std::ranges::any_of(used.names, [&](const auto& name) { return selection.tied.contains(name); });
  const auto tied = used.range ? selection.tied.lower_bound(used.range->first) : selection.tied.end();
  return tied != selection.tied.end() && contains(*used.range, *tied);
}

bool needs_mark(const Session& session, const Selection& selection, GroupId group) {
  const auto& all = session.registrations;
  const auto at = std::ranges::lower_bound(all, group, {}, &SessionRegistration::to);
  if (session.acknowledged <= (at != all.end() && at->to == group ? at->acknowledged : Sequence()))
    return false;
  return may_have_used(session.used, selection);
}

const Session* SessionTable::find(SessionId id) const {
  const auto at = rows_.find(id);
  return at == rows_.end() ? nullptr : &at->second;
}

SessionId SessionTable::with_nonce(std::uint64_t nonce) const {
  const auto at = nonces_.lower_bound({nonce, {}});
  return at != nonces_.end() && at->first.first == nonce ? at->first.second : SessionId();
}

std::map<SessionId, std::uint64_t> SessionTable::holds_through_families() const {
  std::map<SessionId, std::uint64_t> holds;
  for (const auto& [owner, family] : families_) {
    if (family.holds > 0) holds.emplace(owner, family.holds);
  }
  return holds;
}

const std::vector<SessionId>* SessionTable::showing(Token token) const {
  const auto at = showing_.find(token);
  return at == showing_.end() ? nullptr : &at->second;
}

std::vector<SessionId> SessionTable::users_of(const Selection& selection) const {
  std::vector<SessionId> ids;
  const auto add_users = [&](const KeyRange& names) {
    for (auto at = users_of_one_name_.lower_bound({names.first, {}});
         at != users_of_one_name_.end() && contains(names, at->first.first); ++at)
      ids.push_back(at->first.second);
  };
  add_users(selection.range);
  for (const auto& name : selection.tied) {
    if (!contains(selection.range, name)) add_users(only(name));
  }
  std::ranges::sort(ids);
  const auto sorted = std::ssize(ids);
  for (const auto& [id, unused] : users_of_a_range_) ids.push_back(id);
  std::inplace_merge(ids.begin(), ids.begin() + sorted, ids.end());
  return ids;
}

std::vector<SessionId> SessionTable::inactive_of(GroupId owner) const {
  std::vector<SessionId> ids;
  for (auto at = inactive_.upper_bound(before_first_session_of(owner));
       at != inactive_.end() && owning_group_of(at->first) == owner; ++at)
    ids.push_back(at->first);
  return ids;
}

std::size_t SessionTable::count_of(std::string_view account) const {
  return amount_of(counts_, account);
}

std::size_t SessionTable::large_reply_bytes_of(std::string_view account) const {
  return amount_of(large_replies_, account);
}

void SessionTable::count(const Session& session, int change) {
  add_amount(counts_, session, static_cast<std::size_t>(change));
  for (const auto& [sequence, outcome] : session.outcomes) count_reply(session, outcome, change);
}

void SessionTable::count_reply(const Session& session, const Outcome& outcome, int change) {
  const std::size_t bytes = size_if_large(outcome) * static_cast<std::size_t>(change);
  if (bytes == 0) return;
  add_amount(large_replies_, session, bytes);
  large_reply_bytes_ += bytes;
}

void SessionTable::set_account(Session& session, base::Bytes account) {
  count(session, -1);
  session.by = std::move(account);
  count(session, 1);
}

void SessionTable::index_used(SessionId id, const UsedNames& used, int sign) {
  const auto update = [&](auto& index, const auto& key) {
    sign > 0 ? void(index.try_emplace(key)) : void(index.erase(key));
  };
  if (used.is_one_name()) return update(users_of_one_name_, std::pair(used.range->first, id));
  if (!used.is_known || used.range) update(users_of_a_range_, id);
}

void SessionTable::add_used(SessionId id, Session& session, const UsedNames& names, base::Level level) {
  UsedNames& used = session.used;
  if (used.includes(names)) return;
  if (Rules::at(level).confirms_session_ends) {
    // A group passes a mark on only for the names that came with it, so each group needs it again.
    for (SessionRegistration& registration : session.registrations) registration.acknowledged = {};
  }
  const bool stays_indexed = used.range && !used.is_one_name();
  if (!stays_indexed) index_used(id, used, -1);
  used.add(names, level);
  if (!stays_indexed) index_used(id, used, 1);
}

void SessionTable::activate(SessionId id) {
  rows_.edit(id).is_inactive = false;
  inactive_.erase(id);
}

Session* SessionTable::edit_if_present(SessionId id) {
  auto at = rows_.find(id);
  return at == rows_.end() ? nullptr : &rows_.edit(at);
}

void SessionTable::add(SessionId id, Session session, bool expires) {
  for_each_parent(id, session, [&](SessionId parent) {
    auto at = families_.try_emplace(parent).first;
    insert_sorted(families_.edit(at).sessions, id);
  });
  for (const Token token : session.shown) {
    auto at = showing_.try_emplace(token).first;
    insert_sorted(showing_.edit(at), id);
  }
  count(session, 1);
  index_used(id, session.used, 1);
  if (session.is_inactive) inactive_.try_emplace(id);
  if (session.nonce != 0) nonces_.try_emplace({session.nonce, id});
  if (expires) queue_of(session).add(expiry_of(id, session));
  auto [row, is_new] = rows_.try_emplace(id);
  CHECK(is_new);
  rows_.edit(row) = std::move(session);
}

Session SessionTable::take(SessionId id) {
  Session session = std::move(rows_.edit(id));
  rows_.erase(id);
  count(session, -1);
  index_used(id, session.used, -1);
  if (session.is_inactive) inactive_.erase(id);
  if (session.nonce != 0) nonces_.erase({session.nonce, id});
  if (auto& queue = queue_of(session); queue.contains(expiry_of(id, session)))
    queue.remove(expiry_of(id, session));
  for_each_parent(id, session, [&](SessionId parent) {
    Family& family = families_.edit(parent);
    erase_sorted(family.sessions, id);
    if (family.sessions.empty() && family.holds == 0) families_.erase(parent);
  });
  for (const Token token : session.shown) {
    auto& ids = showing_.edit(token);
    erase_sorted(ids, id);
    if (ids.empty()) showing_.erase(token);
  }
  return session;
}

void SessionTable::set_end(SessionId id, Session& session, LogTime end) {
  if (auto& queue = queue_of(session); queue.contains(expiry_of(id, session)))
    queue.move(expiry_of(id, session), end);
  session.end = end;
}

void SessionTable::end_temporary(SessionId id, Session& session) {
  if (!std::exchange(session.is_temporary, false)) return;
  temporary_expiries_.remove(expiry_of(id, session));
  expiries_.add(expiry_of(id, session));
}

void SessionTable::expire_from(SessionId id, LogTime end) {
  Session& session = rows_.edit(id);
  end_temporary(id, session);
  set_end(id, session, std::max(session.end, end));
  if (!expiries_.contains(expiry_of(id, session))) expiries_.add(expiry_of(id, session));
}

void SessionTable::count_hold(const Hold& hold, int change) {
  if (hold.acquirer == hold.owner) return;
  auto at = families_.try_emplace(hold.owner).first;
  Family& family = families_.edit(at);
  family.holds += static_cast<std::uint64_t>(change);
  if (family.sessions.empty() && family.holds == 0) families_.erase(at);
}

std::vector<SessionId> SessionTable::make_each_its_own_owner() {
  std::vector<SessionId> changed;
  for (const auto& [owner, family] : families_)
    changed.insert(changed.end(), family.sessions.begin(), family.sessions.end());
  for (const SessionId id : changed) {
    Session& session = rows_.edit(id);
    session.ancestors = {std::exchange(session.owner, id)};
  }
  return changed;
}

Session& SessionTable::export_session(SessionId id, bool is_active, ExportedState& to) const {
  const auto [at, is_new] = to.sessions.try_emplace(id);
  Session& copy = at->second;
  if (is_new) {
    const Session& session = rows_.at(id);
    copy = identity_of(session);
    copy.end = session.end;
    copy.acknowledged = session.acknowledged;
  }
  if (is_active) copy.is_inactive = false;
  return copy;
}

void SessionTable::export_for_handover(SessionId id, const ShardState& shards, ExportedState& to) const {
  const Session& session = at(id);
  // The client of a remote session may still have to learn that it has lost a hold here.
  if (shards.is_remote(id) && session.taken.empty()) return;
  Session& copy = export_session(id, true, to);
  copy.taken = session.taken;
  copy.outcomes = session.outcomes;
  copy.overflowed = session.overflowed;
}

// Below level 4, a reply that is not filed under a name goes along with every export.
void SessionTable::export_replies(const Selection& selection, GroupId group, base::Level level,
                                  ExportedState& to) const {
  if (!Rules::at(level).bounds_move_steps) {
    for (const auto& [id, session] : rows_) export_replies_of(id, session, selection, group, to);
    return;
  }
  auto ids = users_of(selection);
  const auto users = std::ssize(ids);
  for (const auto& [id, exported] : to.sessions) {
    if (!std::binary_search(ids.begin(), ids.begin() + users, id)) ids.push_back(id);
  }
  for (const SessionId id : ids) {
    const Session& session = rows_.at(id);
    export_replies_of(id, session, selection, group, to);
    // A request that was refused for lack of room has no reply, and must stay refused in the other group.
    if (session.overflowed > session.acknowledged && may_have_used(session.used, selection))
      export_session(id, false, to).overflowed = session.overflowed;
  }
}

void SessionTable::export_replies_of(SessionId id, const Session& session, const Selection& selection,
                                     GroupId group, ExportedState& to) const {
  if (needs_mark(session, selection, group)) export_session(id, false, to);
  for (const auto& [sequence, outcome] : session.outcomes) {
    const auto about = session.about.find(sequence);
    const bool stays =
        about != session.about.end() && !about->second.empty() && !selection.has(about->second);
    // A request for a pool is filed under its first name, but may have been granted another.
    const auto* granted = base::get_if<Granted>(&outcome);
    if (stays && (granted == nullptr || !to.holds.contains(granted->token))) continue;
    Session& copy = export_session(id, false, to);
    copy.outcomes.emplace(sequence, outcome);
    if (about != session.about.end()) copy.about.insert(*about);
    copy.overflowed = session.overflowed;
  }
}

Session& SessionTable::import_session(SessionId id, const Session& exported, const ClockShift& shift,
                                      base::Level level) {
  if (!rows_.contains(id)) add(id, identity_of(exported), false);
  Session& session = rows_.edit(id);
  end_temporary(id, session);
  add_used(id, session, exported.used, level);
  if (session.is_inactive) {
    LogTime end = exported.end;
    shift(end);
    set_end(id, session, std::max(session.end, end));
    if (!exported.is_inactive) activate(id);
  }
  return session;
}

void SessionTable::import_replies(SessionId id, const Session& exported, const ClockShift& shift,
                                  std::size_t lost_holds_max) {
  Session& session = rows_.edit(id);
  session.overflowed = std::max(session.overflowed, exported.overflowed);
  for (const auto& [sequence, outcome] : exported.outcomes) {
    if (sequence <= session.acknowledged || session.waiting.contains(sequence)) continue;
    // If the reply's name arrives with it, a reply that is stored here dates from before that name left.
    const auto about = exported.about.find(sequence);
    if (about != exported.about.end() && !about->second.empty()) {
      if (const auto old = session.outcomes.extract(sequence)) count_reply(session, old.mapped(), -1);
    }
    if (const auto [at, is_new] = session.outcomes.emplace(sequence, outcome); is_new) {
      shift_times(at->second, shift);
      count_reply(session, outcome, 1);
    }
  }
  for (const auto& [sequence, name] : exported.about) {
    if (session.outcomes.contains(sequence)) session.about.emplace(sequence, name);
  }
  auto& taken = session.taken;
  for (const TakenEntry& entry : exported.taken) {
    const auto is_same = [&](const TakenEntry& known) {
      return known.token == entry.token && known.acquire == entry.acquire;
    };
    if (std::ranges::none_of(taken, is_same)) taken.push_back(entry);
  }
  if (taken.size() > lost_holds_max)
    taken.erase(taken.begin(), taken.end() - static_cast<std::ptrdiff_t>(lost_holds_max));
}

// LockTable validates the waiting requests themselves.
Invalid SessionTable::validate(SessionId id, const Session& session, Validator& validator) const {
  const LogTime stamp = validator.head.stamp;
  const Limits& widest = validator.widest;
  const bool has_groups = validator.shards.placement() != nullptr;
  if (!validator.was_issued(id)) return "a session id was never issued";
  if (!session.owner || session.owner > id) return "a session's owner never existed";
  const Session* owner = session.owner == id ? nullptr : find(session.owner);
  if (owner != nullptr && owner->owner != session.owner) return "a session's owner has an owner";
  const auto& ancestors = session.ancestors;
  if (ancestors.size() > Tuning{}.ancestors || session.shown.size() > Tuning{}.ancestors)
    return "a session has too many ancestors or tokens";
  if (!is_strictly_ascending(session.shown)) return "the tokens of a session are out of order";
  if (!ancestors.empty() &&
      (!ancestors.front() || (ancestors.back() >= id && !has_groups) || !is_strictly_ascending(ancestors)))
    return "a session has an invalid ancestor";
  if (!validator.is_duration(session.ttl, widest.ttl_max)) return "a session's time to live is out of range";
  const bool expires = expires_here(id, session, validator.shards, validator.head.level);
  if ((session.end <= stamp && expires) || session.end > stamp + session.ttl)
    return "a session's expiry is out of range";
  if (session.is_temporary && !expires) return "a session of another group is temporary";
  if (!validator.fits(session.who.size())) return "a client's description is too long";
  // A Cancel that takes the last place stores two replies. An import adds the replies of another group.
  const std::size_t passed = validator.head.rules().passes_waiters ? kPassedWaitersMax : 0;
  if (session.outcomes.size() + session.waiting.size() > widest.replies_per_session + passed + 1 &&
      !has_groups)
    return "a session has too many requests";
  for (const auto& [sequence, outcome] : session.outcomes) {
    if (sequence <= session.acknowledged) return "an acknowledged reply is still stored";
    if (!has_issued_numbers(outcome, validator)) return "a reply has a number that was never issued";
  }
  for (const auto& [sequence, waiting] : session.waiting) {
    if (sequence <= session.acknowledged || session.outcomes.contains(sequence))
      return "a waiting request has a reply";
  }
  if (session.taken.size() > Tuning{}.lost_holds) return "a session has lost too many holds";
  for (const TakenEntry& entry : session.taken) {
    if (!validator.was_issued(entry.token)) return "a token was never issued";
    if (entry.why.size() > 3 * widest.text_bytes) return "a reason is too long";
  }
  return nullptr;
}

Invalid SessionTable::restore(SessionId id, Session session, Validator& validator) {
  if (const Invalid invalid = validate(id, session, validator)) return invalid;
  const bool expires = expires_here(id, session, validator.shards, validator.head.level);
  add(id, std::move(session), expires);
  return nullptr;
}

void SessionTable::digest(Hasher& hasher) const {
  hasher(rows_);
}

void SessionTable::check(Validator& validator) const {
  std::size_t expiring = 0, memberships = 0, shown = 0, users = 0, inactive = 0, nonces = 0;
  std::map<std::string_view, std::size_t> counts, replies;
  for (const auto& [key, session] : rows_) {
    const SessionId id = key;
    check_valid(validate(id, session, validator));
    const bool expires = expires_here(id, session, validator.shards, validator.head.level);
    CHECK((session.is_temporary ? temporary_expiries_ : expiries_).contains(expiry_of(id, session)) ==
          expires);
    CHECK(nonces_.contains({session.nonce, id}) == (session.nonce != 0));
    nonces += session.nonce != 0 ? 1 : 0;
    expiring += expires ? 1 : 0;
    for_each_parent(id, session, [&](SessionId parent) {
      CHECK(std::ranges::binary_search(families_.at(parent).sessions, id));
      ++memberships;
    });
    for (const Token token : session.shown) CHECK(std::ranges::binary_search(showing_.at(token), id));
    shown += session.shown.size();
    const UsedNames& used = session.used;
    const bool is_user = !used.is_known || used.range;
    CHECK(used.is_one_name() ? users_of_one_name_.contains({used.range->first, id})
                             : users_of_a_range_.contains(id) == is_user);
    users += is_user ? 1 : 0;
    CHECK(inactive_.contains(id) == session.is_inactive);
    inactive += session.is_inactive ? 1 : 0;
    session.entries.check();
    ++counts[session.by.view()];
    for (const auto& [sequence, outcome] : session.outcomes)
      replies[session.by.view()] += size_if_large(outcome);
  }
  std::size_t reply_bytes = 0;
  for (const auto& [account, bytes] : replies) {
    CHECK(large_reply_bytes_of(account) == bytes);
    reply_bytes += bytes;
  }
  CHECK(reply_bytes == large_reply_bytes_);
  CHECK(counts.size() == counts_.size());
  for (const auto& [account, sessions] : counts) CHECK(count_of(account) == sessions);
  for (const auto& [owner, family] : families_) {
    CHECK(family.holds > 0 || !family.sessions.empty());
    memberships -= family.sessions.size();
  }
  for (const auto& [token, ids] : showing_) shown -= ids.size();
  CHECK(expiring == expiries_.entries().size() + temporary_expiries_.entries().size());
  CHECK(memberships == 0 && shown == 0 && nonces == nonces_.size());
  CHECK(users == users_of_one_name_.size() + users_of_a_range_.size() && inactive == inactive_.size());
  rows_.check();
  families_.check();
  expiries_.entries().check();
}

bool SessionTable::shed(std::size_t& budget) {
  return rows_.shed(budget) && expiries_.shed(budget) && families_.shed(budget) && showing_.shed(budget) &&
         counts_.shed(budget) && users_of_one_name_.shed(budget) && users_of_a_range_.shed(budget) &&
         inactive_.shed(budget) && temporary_expiries_.shed(budget) && nonces_.shed(budget) &&
         large_replies_.shed(budget);
}

}  // namespace lock
