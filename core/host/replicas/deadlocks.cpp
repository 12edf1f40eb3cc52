#include "core/host/replicas/deadlocks.hpp"

#include <algorithm>
#include <map>

namespace host {
namespace {

using lock::SessionId;

// A party is a set of sessions that only end together, so all of them wait if one does.
class Parties {
 public:
  SessionId of(SessionId id) {
    for (auto at = parent_.find(id); at != parent_.end(); at = parent_.find(id)) id = at->second;
    return id;
  }
  void join(SessionId a, SessionId b) {
    const auto [least, other] = std::minmax({of(a), of(b)});
    if (least != other) parent_[other] = least;
  }

 private:
  std::map<SessionId, SessionId> parent_;
};

}  // namespace

wire::Waits waits_in(const lock::Machine& machine, Waiters& before, std::size_t waits_max) {
  Waiters now;
  wire::Waits found;
  const auto note_party = [&](SessionId id) {
    const auto session = machine.sessions().find(id);
    if (session == machine.sessions().end()) return;
    const lock::Session& entry = session->second;
    if (!entry.ancestors.empty() || !entry.shown.empty()) found.parties[id] = {entry.ancestors, entry.shown};
  };
  for (const auto& [name, lock] : machine.locks()) {
    const SessionId* ahead = nullptr;
    for (const auto& waiter : lock.queue) {
      now.emplace(waiter.session, waiter.sequence);
      if (before.contains({waiter.session, waiter.sequence}) && found.waits.size() < waits_max) {
        note_party(waiter.owner);
        for (const auto& holding : lock.holders) {
          if (found.waits.size() >= waits_max) break;
          found.waits.push_back({waiter.owner, holding.owner, name});
          if (found.owners.emplace(holding.token, holding.owner).second) note_party(holding.owner);
        }
        if (ahead != nullptr) found.waits.push_back({waiter.owner, *ahead, name});
      }
      ahead = &waiter.owner;
    }
  }
  before = std::move(now);
  return found;
}

void add_waits(wire::Waits& all, const wire::Waits& more, std::size_t waits_max) {
  if (all.waits.size() >= waits_max) return;
  all.waits.insert(all.waits.end(), more.waits.begin(), more.waits.end());
  all.parties.insert(more.parties.begin(), more.parties.end());
  all.owners.insert(more.owners.begin(), more.owners.end());
}

std::vector<std::string> names_in_cycles(wire::Waits all) {
  auto& waits = all.waits;
  Parties parties;
  for (const auto& [id, party] : all.parties) {
    for (const SessionId above : party.ancestors) parties.join(id, above);
    for (const lock::Token token : party.shown) {
      if (const auto owner = all.owners.find(token); owner != all.owners.end())
        parties.join(id, owner->second);
    }
  }
  // A party that waits for none, or for which none waits, is in no cycle. Such parties are removed
  // repeatedly.
  struct Party {
    std::vector<std::size_t> waits, awaited;
    std::size_t waits_left = 0, awaited_left = 0;
  };
  std::map<SessionId, Party> left;
  for (std::size_t i = 0; i < waits.size(); ++i) {
    waits[i].from = parties.of(waits[i].from);
    waits[i].on = parties.of(waits[i].on);
    left[waits[i].from].waits.push_back(i);
    left[waits[i].on].awaited.push_back(i);
  }
  std::vector<SessionId> removable;
  for (auto& [id, party] : left) {
    party.waits_left = party.waits.size();
    party.awaited_left = party.awaited.size();
    if (party.waits.empty() || party.awaited.empty()) removable.push_back(id);
  }
  std::vector<bool> is_removed(waits.size());
  while (!removable.empty()) {
    const Party party = std::move(left.at(removable.back()));
    removable.pop_back();
    const auto drop = [&](std::size_t wait, SessionId other, std::size_t Party::*count) {
      if (is_removed[wait]) return;
      is_removed[wait] = true;
      Party& entry = left.at(other);
      if (entry.*count > 0 && --(entry.*count) == 0) removable.push_back(other);
    };
    for (const auto wait : party.waits) drop(wait, waits[wait].on, &Party::awaited_left);
    for (const auto wait : party.awaited) drop(wait, waits[wait].from, &Party::waits_left);
  }
  std::set<std::string> names;
  for (std::size_t i = 0; i < waits.size(); ++i) {
    if (!is_removed[i]) names.insert(waits[i].name);
  }
  return {names.begin(), names.end()};
}

}  // namespace host
