// What the Raft groups of a cluster know of each other, and what they write (placement.hpp).
#include <algorithm>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/state/machine.hpp"
#include "core/state/shards/selection.hpp"
#include "core/state/types/group_message.hpp"

namespace lock {

bool Machine::was_given_out(SessionId id) const {
  const bool is_of_one_gone = placement_ && home_of(id) <= placement_->gone && home_of(id);
  return is_remote(id) || is_of_one_gone || id <= last_.session;
}

Placement& Machine::edit_placement() {
  CHECK(placement_);
  if (placement_.use_count() > 1) placement_ = std::make_shared<Placement>(*placement_);
  return *placement_;
}

std::optional<GroupId> Machine::elsewhere(std::string_view name) const {
  if (!placement_) return std::nullopt;
  const GroupId at = placement_->places.at(name);
  return at == placement_->self ? std::nullopt : std::optional(at);
}

std::optional<Elsewhere> Machine::find_unowned(const KeyRange& names) const {
  auto name = placement_ ? placement_->places.first_not_at(group(), names) : std::nullopt;
  if (!name) return std::nullopt;
  return Elsewhere{placement_->places.at(*name), std::move(*name)};
}

std::optional<Elsewhere> Machine::find_unowned(const Transaction& transaction) const {
  if (!placement_ || !find_unowned(key_scope())) return std::nullopt;
  for (const auto& name : names_in(transaction)) {
    if (auto unowned = find_unowned(only(name))) return unowned;
  }
  for (const RangeRead& read : transaction.ranges) {
    if (auto unowned = find_unowned(scoped(read.range))) return unowned;
  }
  const bool is_torn = level_ < base::kLevelThird || placement_->has_torn_keys;
  return is_torn && !transaction.writes.empty() ? find_unowned(key_scope()) : std::nullopt;
}

bool Machine::has_part_of_the_keys() const {
  return find_unowned(key_scope()) && !names_here(key_scope()).empty();
}

std::optional<Elsewhere> Machine::find_elsewhere(const Operation& operation) const {
  if (!placement_) return std::nullopt;
  auto name = name_in(operation);
  const auto at = name.empty() ? std::nullopt : elsewhere(name);
  return at ? std::optional(Elsewhere{*at, std::move(name)}) : std::nullopt;
}

std::optional<Elsewhere> Machine::find_missing(const Operation& operation) const {
  if (!placement_) return std::nullopt;
  if (const auto* acquire = base::get_if<Acquire>(&operation)) {
    const auto is_away = [&](const Wanted& wanted) { return elsewhere(wanted.name).has_value(); };
    const auto away = std::ranges::find_if(acquire->locks, is_away);
    // acquire() refuses a malformed request before it looks at any lock.
    if (away == acquire->locks.end() || refuse_acquire(*acquire)) return std::nullopt;
    return Elsewhere{*elsewhere(away->name), away->name};
  }
  // Level 2 looks at the first key alone; its leader doesn't propose the others (node/proposal_guard.hpp).
  const auto* transaction = base::get_if<Transaction>(&operation);
  if (transaction != nullptr && level_ >= base::kLevelThird) {
    if (auto unowned = find_unowned(*transaction)) return unowned;
  }
  for (const SessionId id : sessions_in(operation)) {
    if (!is_remote(id) || id >= kSessionOfNoGroup) continue;
    const auto at = sessions_.find(id);
    if (at == sessions_.end() || at->second.is_inactive) return Elsewhere{group()};
  }
  return std::nullopt;
}

std::vector<KeyRange> Machine::names_here(const KeyRange& names) const {
  return placement_ ? placement_->places.all_at(group(), names) : std::vector{names};
}

RequestFound Machine::find_request(const FindRequest& query) const {
  RequestFound found;
  const auto at = sessions_.find(query.session);
  if (at == sessions_.end()) return found;
  const Session& session = at->second;
  if (const auto waits = session.waiting.find(query.sequence); waits != session.waiting.end()) {
    found.name = waits->second.locks.front().name;
  } else if (const auto entry = session.entries.find(query.sequence); entry != session.entries.end()) {
    found.name = holds_.at(entry->second).locks.front().name;
  } else if (const auto about = session.about.find(query.sequence); about != session.about.end()) {
    found.name = about->second;
  }
  for (const SessionRegistration& visit : session.registrations) {
    if (visit.is_inactive) continue;
    found.visited.push_back(visit.to);
    const auto outbox = placement_->outboxes.find(visit.to);
    found.is_in_transit |= outbox != placement_->outboxes.end() && !outbox->second.waiting.empty();
  }
  return found;
}

void Machine::post(GroupId to, GroupMessage letter) {
  post(to, std::make_shared<const GroupMessage>(std::move(letter)));
}

void Machine::post(GroupId to, std::shared_ptr<const GroupMessage> letter) {
  Outbox& outbox = edit_placement().outboxes[to];
  outbox.waiting.push_back(std::move(letter));
  posted_.push_back({to, ++outbox.last});
  written_to_.push_back(to);
}

std::shared_ptr<const GroupMessage> Machine::rules_letter() const {
  return std::make_shared<const GroupMessage>(
      GroupMessage{RulesChanged{stamp_, settings_of(limits_), policy_->state(), placement_->last}});
}

// To all that the first group has made.
void Machine::post_rules() {
  if (!placement_ || group()) return;
  const auto rules = rules_letter();
  for (GroupId to = placement_->gone.next(); to <= placement_->last; to = to.next()) post(to, rules);
}

SessionRegistration& Machine::visit_to(Session& session, GroupId group) {
  const auto place = std::ranges::lower_bound(session.registrations, group, {}, &SessionRegistration::to);
  if (place != session.registrations.end() && place->to == group) return *place;
  return *session.registrations.insert(place, SessionRegistration{group, Sequence(), true});
}

Reply Machine::begin_visit(const RegisterSession& request) {
  auto at = sessions_.find(request.session);
  if (at == sessions_.end()) return SessionExpired{};
  if (request.to == group()) return SessionRegistered{};
  if (!visit_to(sessions_.edit(at), request.to).is_inactive) {
    // It may still be on its way: from here, or from where it has gone on.
    const auto outbox = placement_->outboxes.find(request.to);
    if (outbox != placement_->outboxes.end()) posted_.push_back({request.to, outbox->second.last});
    return SessionRegistered{};
  }
  RangeExported letter{{}, {stamp_, last_.token, last_.revision, {}, {}, {}, {}, {}}};
  enlist(request.session, letter.part);
  hand_over_sessions(Selection(), request.to, letter.part);
  post(request.to, GroupMessage{std::move(letter)});
  return SessionRegistered{};
}

Reply Machine::take_letters(const ReceiveMessages& request, Applied& out) {
  // Without the rules it would let anybody have the names.
  if (group() && !placement_->knows_rules && request.from && request.from != group())
    return MessagesReceived{};
  std::uint64_t number = request.first;
  for (const auto& letter : request.messages) {
    auto& received = edit_placement().received[request.from];
    if (number++ != received + 1) continue;
    ++received;
    base::visit(base::Overload{[&](const RemoteSessionMoved& what) { take_in(what); },
                               [&](const RangeImported& what) { take_in(what); },
                               [&](const auto& what) { take_in(what, out); }},
                letter->what);
  }
  // What follows from them takes its own time.
  posted_.clear();
  return MessagesReceived{placement_->received.at(request.from)};
}

Reply Machine::drop_letters(const AcknowledgeMessages& request) {
  Outbox& outbox = edit_placement().outboxes[request.to];
  const std::uint64_t dropped = outbox.last - outbox.waiting.size();
  if (request.through > dropped && request.through <= outbox.last) {
    const auto end = outbox.waiting.begin() + static_cast<std::ptrdiff_t>(request.through - dropped);
    outbox.waiting.erase(outbox.waiting.begin(), end);
  }
  return MessagesReceived{request.through};
}

void Machine::take_in(const RemoteSessionEnded& letter, Applied& out) {
  const auto at = sessions_.find(letter.session);
  if (at == sessions_.end() || !is_remote(letter.session)) return;
  Freed freed;
  end_session(at, letter.expired ? EndReason::session_expired : EndReason::session_closed, freed, out);
  settle(freed, out);
}

// Of one that is over the sender knows, or soon will, and tells that group.
void Machine::take_in(const RemoteSessionMoved& letter) {
  const auto at = sessions_.find(letter.session);
  if (at == sessions_.end()) return;
  visit_to(sessions_.edit(letter.session), letter.to).is_inactive = false;
}

void Machine::take_in(const RulesChanged& letter, Applied& out) {
  edit_placement().last = letter.last;
  placement_->knows_rules = true;
  for (const Setting& setting : letter.settings) CHECK(apply_setting(limits_, setting).ok());
  Policy::State state = letter.policy;
  for (auto& [digest, key] : state.keys) {
    key.made = here(key.made, letter.stamp);
    if (!key.ends) continue;
    key.ends = here(*key.ends, letter.stamp);
    const auto known = policy_->state().keys.find(digest);
    if (level_ < base::kLevelThird || known == policy_->state().keys.end() ||
        known->second.number != key.number)
      continue;
    // The first group's clock may be the one that is behind: the end of a key only moves earlier.
    if (known->second.ends <= key.ends) key = known->second;
    out.changed_rights |= key.ends <= stamp_ && known->second.ends > stamp_;
  }
  const Policy former = *policy_;
  policy_ = std::make_shared<const Policy>(std::move(state));
  count_usage();
  if (!policy_->has_other_rights_than(former)) return;
  out.changed_rights = true;
  refuse_waiters(out);
}

}  // namespace lock
