#include "core/state/snapshot/merge.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/state/snapshot/rebuild.hpp"
#include "core/state/types/group_message.hpp"

namespace lock {
namespace {

const KeyRange kAllNames{};
constexpr Millis kOneTick{1};

using Trail = std::map<std::uint64_t, AuditRecord>;

class Merger {
 public:
  // Each machine gets a grace period, because a grant made here would be in no log and yet reach its client.
  explicit Merger(std::map<GroupId, Machine> machines)
      : machines_(std::move(machines)), had_grace_period_(first().rest().has_value()) {
    // A server erases a removed group some time after the map has changed.
    std::erase_if(machines_, [&](const auto& entry) { return first().placement()->is_gone(entry.first); });
    const bool has_level_3 = std::ranges::any_of(
        machines_, [](const auto& entry) { return entry.second.level() >= base::kLevelThird; });
    for (auto& [group, machine] : machines_) {
      machine.rest_until(machine.stamp() + kOneTick);
      // Level 2 would not export the keys that were written ahead of their move, nor keep jobs and pools.
      if ((group || has_level_3) && machine.level() < base::kLevelThird) machine.raise(base::kLevelThird);
    }
  }

  // A group lags if another has received more of its messages than its own log has sent.
  void resolve_ownership() {
    GroupId last;
    for (const auto& [group, machine] : machines_) last = std::max({last, group, machine.placement()->last});
    for (auto& [group, machine] : machines_) {
      const auto& its = *machine.placement();
      if (group ? !its.knows_rules : its.last < last) send_rules(group, last);
    }
    for (const auto& [lagging, machine] : machines_) {
      for (const auto& [ahead, its] : machines_) {
        if (ahead != lagging && received(ahead, lagging) > sent(lagging, ahead))
          drop_foreign_names(lagging, ahead);
      }
    }
  }

  // Every name is in one group, so the messages in transit add nothing.
  void drop_messages() {
    for (const auto& [from, machine] : machines_) {
      const auto outboxes = machine.placement()->outboxes;
      for (const auto& [to, outbox] : outboxes) apply_to(from, AcknowledgeMessages{to, outbox.last});
      if (from && !machine.placement()->knows_rules) send_rules(from, first().placement()->last);
    }
    renumbers_ = true;
  }

  base::Status move_all_to_first() {
    for (const auto& [group, machine] : machines_) {
      if (!group || machine.placement()->is_retired) continue;
      for (bool all = false; !all;) {
        const auto reply = apply_to(group, MoveNames{kAllNames, GroupId(0), {std::string(kLocalRoot)}});
        const auto* moved = base::get_if<NamesMoved>(&reply);
        if (moved == nullptr) {
          const auto* refused = base::get_if<Refused>(&reply);
          return base::Error{"cannot merge the names of group " + std::to_string(group.value) +
                             (refused ? ": " + refused->text() : "")};
        }
        all = moved->all;
        deliver();
      }
    }
    return base::Done{};
  }

  // Returns the new expiry of a session, which the first group owns from now on.
  LogTime end_of(SessionId id, const Session& session) const {
    if (has_ended(id)) return first().stamp() + kOneTick;
    return first().placement()->owning_group(id) ? first().stamp() + session.ttl : session.end;
  }
  // A session ends if its owning group has ended it, or if it may have had holds in a lost group. Its client
  // learns that with the next renewal.
  bool has_ended(SessionId id) const {
    for (const auto& [group, machine] : machines_) {
      if (machine.shards().has_expired(id)) return true;
    }
    const auto home = machines_.find(first().placement()->owning_group(id));
    if (home == machines_.end()) return true;
    const auto session = home->second.sessions().find(id);
    if (session == home->second.sessions().end()) return id <= home->second.counters().session;
    return std::ranges::any_of(session->second.registrations, [&](const SessionRegistration& registration) {
      return !registration.is_inactive && !machines_.contains(registration.to) &&
             !first().placement()->is_gone(registration.to);
    });
  }
  // The constructor's grace period is kept if there are waiters, so that they are served when it ends.
  std::optional<Rest> rest() const {
    return had_grace_period_ || first().state().locks.waiters() > 0 ? first().rest() : std::nullopt;
  }

  void deliver() {
    for (bool any = true; std::exchange(any, false);) {
      for (const auto& [from, machine] : machines_) {
        const auto outboxes = machine.placement()->outboxes;
        for (const auto& [to, outbox] : outboxes) {
          if (outbox.waiting.empty()) continue;
          any = true;
          if (machines_.contains(to)) {
            const auto before = renumbers_ ? received(to, from) : outbox.last - outbox.waiting.size();
            apply_to(to, ReceiveMessages{from, before + 1, outbox.waiting});
          }
          apply_to(from, AcknowledgeMessages{to, outbox.last});
        }
      }
    }
  }

  const Machine& first() const { return machines_.at(GroupId(0)); }
  // No number that any group has issued is issued again.
  Counters counters() const {
    auto counters = first().counters();
    for (const auto& [group, machine] : machines_) {
      counters.token = std::max(counters.token, machine.counters().token);
      counters.revision = std::max(counters.revision, machine.counters().revision);
      counters.audit = std::max(counters.audit, machine.counters().audit);
    }
    return counters;
  }
  // Returns the newest entries of all audit trails. Each keeps its age by its own group's clock, but is
  // never younger than the next.
  Trail trail() const {
    Trail all;
    const LogTime now = first().stamp();
    for (const auto& [group, machine] : machines_) {
      for (const auto& [number, entry] : machine.audit().entries()) {
        const auto age = machine.stamp().ms - entry.record->at.ms;
        all.emplace(number, *entry.record).first->second.at = LogTime{now.ms - std::min(age, now.ms)};
      }
      while (all.size() > first().limits().audit_entries) all.erase(all.begin());
    }
    LogTime next = now;
    for (auto at = all.rbegin(); at != all.rend(); ++at) next = at->second.at = std::min(at->second.at, next);
    return all;
  }

 private:
  Reply apply_to(GroupId group, const Command& command) {
    Machine& machine = machines_.at(group);
    auto applied = machine.apply(machine.stamp(), {command});
    const auto answer = std::ranges::find(applied.answers, std::optional<std::size_t>(0), &Answer::command);
    CHECK(answer != applied.answers.end());
    return std::move(answer->reply);
  }

  std::uint64_t received(GroupId at, GroupId from) const {
    const auto& all = machines_.at(at).placement()->received;
    const auto found = all.find(from);
    return found == all.end() ? 0 : found->second;
  }
  std::uint64_t sent(GroupId by, GroupId to) const {
    const auto& all = machines_.at(by).placement()->outboxes;
    const auto found = all.find(to);
    return found == all.end() ? 0 : found->second.last;
  }

  void send_rules(GroupId group, GroupId last) {
    const RulesChanged rules{first().stamp(), first().settings().settings, first().policy().state(), last};
    apply_to(group, ReceiveMessages{group,
                                    received(group, group) + 1,
                                    {std::make_shared<const GroupMessage>(GroupMessage{rules})}});
  }

  // The lagging group drops the names that others own: it exports them, and the messages are discarded.
  void drop_foreign_names(GroupId lagging, GroupId ahead) {
    for (const auto& [owner, machine] : machines_) {
      if (owner == lagging) continue;
      const auto pieces = machine.placement()->places.pieces();
      for (auto at = pieces.begin(); at != pieces.end(); ++at) {
        const auto next = std::next(at);
        if (at->second == owner)
          export_all(lagging, {at->first, next == pieces.end() ? "" : next->first}, ahead);
      }
    }
    apply_to(lagging, AcknowledgeMessages{ahead, sent(lagging, ahead)});
  }

  void export_all(GroupId from, const KeyRange& names, GroupId to) {
    for (bool all = false; !all;) {
      const auto reply = apply_to(from, MoveNames{names, to, {std::string(kLocalRoot)}});
      const auto* moved = base::get_if<NamesMoved>(&reply);
      all = moved == nullptr || moved->all;
    }
  }

  std::map<GroupId, Machine> machines_;
  bool had_grace_period_;   // of the first group, before the merge
  bool renumbers_ = false;  // Messages continue from the last one that their receiver has.
};

// The reply to a grant may have been lost with the end of a log. It is restored from the hold, so that a
// retry gets it.
void restore_grant_replies(Session& session, LogTime stamp) {
  for (const auto& [acquire, token] : session.entries) {
    if (acquire <= session.acknowledged) continue;
    session.waiting.erase(acquire);
    auto& outcome = session.outcomes[acquire];
    const auto* granted = base::get_if<Granted>(&outcome);
    if (granted == nullptr || granted->token != token) outcome = Granted{token, {stamp, session.end}};
  }
}

// Returns the first group as the only one. It remembers the ids of the others, so that none is reused.
base::Result<Machine> as_one_group(const Merger& merger) {
  // The names of a lost group are lost, even if a move has left copies of some.
  State state = merger.first().state();
  for (const KeyRange& lost : gaps(kAllNames, state.shards.owned(kAllNames))) {
    if (!state.shards.has_transfers()) break;
    state.records.erase_range(lost, state.records.rows().size());
    state.keys.erase_range(lost, state.keys.rows().size());
  }
  const Machine machine(std::move(state));
  const Trail audit = merger.trail();
  auto counters = merger.counters();
  GroupId last = machine.placement()->last;
  // A lagging log may not have opened a session that the other groups know of.
  const auto count_session = [&](SessionId id) {
    last = std::max(last, owning_group_of(id));
    if (!owning_group_of(id)) counters.session = std::max(counters.session, id);
  };
  for (const auto& [id, session] : machine.sessions()) count_session(id);
  for (const auto& [token, hold] : machine.holds()) {
    count_session(hold.owner);
    count_session(hold.acquirer);
    for (const HoldEntry& entry : hold.entries) count_session(entry.session);
  }
  for (const auto& [token, block] : machine.blocks()) {
    for (const HoldEntry& entry : block.entries) count_session(entry.session);
  }
  Placement placement{GroupId(0), last, Places(), {}, {}, last};
  placement.map.placement_policy = machine.map().placement_policy;
  Rebuild rebuild(machine.limits());
  auto status = rebuild.begin({machine.level(),
                               machine.stamp(),
                               counters,
                               merger.rest(),
                               machine.settings().settings,
                               machine.sessions().size(),
                               machine.holds().size(),
                               machine.blocks().size(),
                               machine.records().size(),
                               audit.size(),
                               machine.policy().state(),
                               machine.full_disks(),
                               machine.keys().size(),
                               std::move(placement),
                               {},
                               machine.jobs().size(),
                               machine.pool_members().size(),
                               machine.state().head.epoch});
  const auto add_all = [&](const auto& elements) {
    for (const auto& [key, element] : elements) {
      if (status) status = rebuild.add(key, element);
    }
  };
  for (const auto& [id, its] : machine.sessions()) {
    Session session = its;
    session.end = merger.end_of(id, session);
    session.is_inactive = false;
    restore_grant_replies(session, machine.stamp());
    session.entries = {};
    session.registrations = {};
    session.used = {};
    if (status) status = rebuild.add(id, std::move(session));
  }
  for (const auto& [token, its] : machine.holds()) {
    Hold hold = its;
    hold.entry_end.reset();
    if (status) status = rebuild.add(token, std::move(hold));
  }
  add_all(machine.blocks());
  add_all(machine.records());
  add_all(audit);
  add_all(machine.keys());
  add_all(machine.jobs());
  add_all(machine.pool_members());
  if (!status) return status.failure();
  return rebuild.finish();
}

}  // namespace

base::Result<Machine> merge_groups(std::map<GroupId, Machine> machines, Moments moments) {
  if (machines.at(GroupId(0)).placement() == nullptr) return std::move(machines.at(GroupId(0)));
  Merger merger(std::move(machines));
  if (moments == Moments::of_one_placement) {
    merger.drop_messages();
  } else {
    merger.resolve_ownership();
    merger.deliver();
  }
  if (const auto moved = merger.move_all_to_first(); !moved) return moved.failure();
  return as_one_group(merger);
}

}  // namespace lock
