#include "core/state/shards/merge.hpp"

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
constexpr Millis kMoment{1};

using Trail = std::map<std::uint64_t, AuditRecord>;

class Reunion {
 public:
  // A grant that no log has made would be told to its client, also while the new cluster rests.
  explicit Reunion(std::map<GroupId, Machine> machines)
      : machines_(std::move(machines)), has_rested_(first().rest().has_value()) {
    for (auto& [group, machine] : machines_) {
      machine.rest_until(machine.stamp() + kMoment);
      // Level 2 would leave behind the keys that were written ahead of their move.
      if (group && machine.level() < base::kLevelThird) machine.raise(base::kLevelThird);
    }
  }

  // Where each knows less of another than that one has taken in of it, it lags behind.
  void settle_who_has_what() {
    GroupId last;
    for (const auto& [group, machine] : machines_) last = std::max({last, group, machine.placement()->last});
    for (auto& [group, machine] : machines_) {
      const auto& its = *machine.placement();
      if (group ? !its.knows_rules : its.last < last) tell_rules(group, last);
    }
    for (const auto& [behind, machine] : machines_) {
      for (const auto& [ahead, its] : machines_) {
        if (ahead != behind && received(ahead, behind) > written(behind, ahead)) yield(behind, ahead);
      }
    }
  }

  // Every name is in one of them: what is on its way says nothing new.
  void drop_letters() {
    for (const auto& [from, machine] : machines_) {
      const auto outboxes = machine.placement()->outboxes;
      for (const auto& [to, outbox] : outboxes) ask(from, AcknowledgeMessages{to, outbox.last});
      if (from && !machine.placement()->knows_rules) tell_rules(from, first().placement()->last);
    }
    renumbers_ = true;
  }

  // In one line, why not.
  base::Status bring_together() {
    for (const auto& [group, machine] : machines_) {
      if (!group) continue;
      for (bool all = false; !all;) {
        const auto reply = ask(group, MoveNames{kAllNames, GroupId(0), {std::string(kLocalRoot)}});
        const auto* moved = base::get_if<NamesMoved>(&reply);
        if (moved == nullptr) {
          const auto* refused = base::get_if<Refused>(&reply);
          return base::Error{"the names of group " + std::to_string(group.value) +
                             " can't be taken together" + (refused ? ": " + refused->text() : "")};
        }
        all = moved->all;
        deliver();
      }
    }
    return base::Done{};
  }

  // Of a session in the first group's machine, which is its home from now on.
  LogTime end_of(SessionId id, const Session& session) const {
    if (is_over(id)) return first().stamp() + kMoment;
    return first().placement()->home(id) ? first().stamp() + session.ttl : session.end;
  }
  // Its home has ended it, or some of its holds may have been in a group that is lost: its client learns that
  // with the next renewal.
  bool is_over(SessionId id) const {
    const auto home = machines_.find(first().placement()->home(id));
    if (home == machines_.end()) return true;
    const auto session = home->second.sessions().find(id);
    if (session == home->second.sessions().end()) return id <= home->second.counters().session;
    return std::ranges::any_of(session->second.registrations, [&](const SessionRegistration& visit) {
      return !visit.is_inactive && !machines_.contains(visit.to);
    });
  }
  // The constructor's rest goes into the result where somebody waits, who is served at its end.
  std::optional<Rest> rest() const {
    return has_rested_ || first().waiters() > 0 ? first().rest() : std::nullopt;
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
            ask(to, ReceiveMessages{from, before + 1, outbox.waiting});
          }
          ask(from, AcknowledgeMessages{to, outbox.last});
        }
      }
    }
  }

  const Machine& first() const { return machines_.at(GroupId(0)); }
  // Nothing is given out again that any of them had given out.
  Machine::Counters counters() const {
    auto counters = first().counters();
    for (const auto& [group, machine] : machines_) {
      counters.token = std::max(counters.token, machine.counters().token);
      counters.revision = std::max(counters.revision, machine.counters().revision);
      counters.audit = std::max(counters.audit, machine.counters().audit);
    }
    return counters;
  }
  // The newest entries of all trails, as many as one keeps. Each is as old as by its own group's clock, and
  // no younger than the next.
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
  Reply ask(GroupId group, const Command& command) {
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
  std::uint64_t written(GroupId by, GroupId to) const {
    const auto& all = machines_.at(by).placement()->outboxes;
    const auto found = all.find(to);
    return found == all.end() ? 0 : found->second.last;
  }

  // As the first group tells the others.
  void tell_rules(GroupId group, GroupId last) {
    const RulesChanged rules{first().stamp(), first().settings().settings, first().policy().state(), last};
    ask(group,
        ReceiveMessages{
            group, received(group, group) + 1, {std::make_shared<const GroupMessage>(GroupMessage{rules})}});
  }

  // What others have is handed over into nowhere: to one that has had all letters already, and gets no more.
  void yield(GroupId behind, GroupId ahead) {
    for (const auto& [owner, machine] : machines_) {
      if (owner == behind) continue;
      const auto pieces = machine.placement()->places.pieces();
      for (auto at = pieces.begin(); at != pieces.end(); ++at) {
        const auto next = std::next(at);
        if (at->second == owner)
          hand_over(behind, {at->first, next == pieces.end() ? "" : next->first}, ahead);
      }
    }
    ask(behind, AcknowledgeMessages{ahead, written(behind, ahead)});
  }

  void hand_over(GroupId from, const KeyRange& names, GroupId to) {
    for (bool all = false; !all;) {
      const auto reply = ask(from, MoveNames{names, to, {std::string(kLocalRoot)}});
      const auto* moved = base::get_if<NamesMoved>(&reply);
      all = moved == nullptr || moved->all;
    }
  }

  std::map<GroupId, Machine> machines_;
  bool has_rested_;         // the first one, before it came here
  bool renumbers_ = false;  // letters follow those that their receiver has
};

// A grant may have been lost with the end of a log, and be known by the hold alone: whoever asks again is
// told.
void tell_of_grants(Session& session, LogTime stamp) {
  for (const auto& [acquire, token] : session.entries) {
    if (acquire <= session.acknowledged) continue;
    session.waiting.erase(acquire);
    auto& outcome = session.outcomes[acquire];
    const auto* granted = base::get_if<Granted>(&outcome);
    if (granted == nullptr || granted->token != token) outcome = Granted{token, {stamp, session.end}};
  }
}

// Of the others it keeps that they were there, and leaves out what follows from the rest.
base::Result<Machine> alone(const Reunion& reunion) {
  const Machine& machine = reunion.first();
  const Trail audit = reunion.trail();
  auto counters = reunion.counters();
  GroupId last = machine.placement()->last;
  for (const auto& [id, session] : machine.sessions()) {
    last = std::max(last, home_of(id));
    if (!home_of(id)) counters.session = std::max(counters.session, id);
  }
  Placement placement{GroupId(0), last, Places(), {}, {}, last};
  placement.map.placement_policy = machine.map().placement_policy;
  Rebuild rebuild(machine.limits());
  auto status =
      rebuild.begin({machine.level(), machine.stamp(), counters, reunion.rest(), machine.settings().settings,
                     machine.sessions().size(), machine.holds().size(), machine.blocks().size(),
                     machine.records().size(), audit.size(), machine.policy().state(), machine.full_disks(),
                     machine.keys().size(), std::move(placement)});
  const auto add_all = [&](const auto& elements) {
    for (const auto& [key, element] : elements) {
      if (status) status = rebuild.add(key, element);
    }
  };
  for (const auto& [id, its] : machine.sessions()) {
    Session session = its;
    session.end = reunion.end_of(id, session);
    session.is_inactive = false;
    tell_of_grants(session, machine.stamp());
    session.entries = {};
    session.registrations = {};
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
  if (!status) return status.failure();
  return rebuild.finish();
}

}  // namespace

base::Result<Machine> merge_groups(std::map<GroupId, Machine> machines, Moments moments) {
  if (machines.at(GroupId(0)).placement() == nullptr) return std::move(machines.at(GroupId(0)));
  Reunion reunion(std::move(machines));
  if (moments == Moments::of_one_placement) {
    reunion.drop_letters();
  } else {
    reunion.settle_who_has_what();
    reunion.deliver();
  }
  if (const auto together = reunion.bring_together(); !together) return together.failure();
  return alone(reunion);
}

}  // namespace lock
