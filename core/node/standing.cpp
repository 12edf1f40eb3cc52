// Queries that stand until something happens: waits for a status, and watches.
#include <utility>

#include "core/base/overload.hpp"
#include "core/node/node.hpp"

namespace node {

namespace {

// The index in this group's log behind which a watch goes on; nothing: it begins anew.
std::optional<std::uint64_t> index_of(const lock::Watch& watch, const lock::Machine& machine) {
  const auto its = watch.positions.find(machine.group());
  const auto position = its != watch.positions.end() ? its->second : watch.since;
  if (!position || lock::group_at(*position) != machine.group()) return std::nullopt;
  // One position says nothing about names of other groups.
  const auto names = lock::watched_names(watch.name);
  if (its == watch.positions.end() && machine.names_here(names) != std::vector{names}) return std::nullopt;
  return lock::index_at(*position);
}

lock::Changes with_positions(base::GroupId group, lock::Changes changes) {
  changes.through = lock::position_in(group, changes.through);
  for (auto& change : changes.changes) change.index = lock::position_in(group, change.index);
  return changes;
}

}  // namespace

void Node::wait(Ticket ticket, const lock::Identity& by, const lock::WaitStatus& wait) {
  if (halted_) return respond(ticket, redirection());
  // Of a name that can't be, it would wait for ever.
  if (const auto name = lock::check_name(wait.name); !name) {
    return respond(ticket, name.failure());
  }
  if (machine_.wait_is_over(wait)) return respond(ticket, view(lock::GetStatus{wait.name}, by));
  if (gone_.erase(ticket)) return;
  awaited_[wait.name].emplace(ticket, Waiter{by, wait});
  standing_[ticket] = Awaiting{wait.name};
}

// Who asks as the one before is told the same, however many they are: looked at once, its value shared.
void Node::answer_waits(const std::string& name) {
  const auto awaited = awaited_.find(name);
  if (awaited == awaited_.end()) return;
  std::optional<std::pair<lock::Identity, lock::NameView>> told;
  std::erase_if(awaited->second, [&](const auto& waiting) {
    const auto& [ticket, waiter] = waiting;
    if (!machine_.wait_is_over(waiter.wait)) return false;
    if (!told || told->first != waiter.by) told = {waiter.by, view(lock::GetStatus{name}, waiter.by)};
    standing_.erase(ticket);
    ++counters_.waits_answered;
    respond(ticket, told->second);
    return true;
  });
  if (awaited->second.empty()) awaited_.erase(awaited);
}

void Node::stand(Ticket ticket, const lock::Identity& by, const lock::Watch& watch, bool is_confirmed) {
  if (halted_) return respond(ticket, redirection());
  if (const auto name = Watches::check(watch); !name) return respond(ticket, name.failure());
  if (gone_.erase(ticket)) return;
  auto missed = watches_.stand(ticket, {watch.name, index_of(watch, machine_)}, is_confirmed);
  standing_[ticket] = Watching{watch.name, by};
  ++counters_.watch_messages;
  if (missed) return respond(ticket, with_positions(config_.group, std::move(*missed)));
  ++counters_.watch_resets;
  respond(ticket, reset_of(watch.name, by));
}

// Everything that the step has applied, as one message each.
void Node::tell_watches() {
  std::optional<lock::Reset> reset;
  std::pair<std::string, lock::Identity> reset_for;
  for (auto& told : watches_.tell()) {
    ++counters_.watch_messages;
    if (told.changes) {
      respond(told.ticket, with_positions(config_.group, std::move(*told.changes)));
      continue;
    }
    ++counters_.watch_resets;
    const auto& by = base::get<Watching>(standing_.at(told.ticket)).by;
    if (!reset || reset_for != std::pair(told.name, by)) {
      reset = reset_of(told.name, by);
      reset_for = {told.name, by};
    }
    respond(told.ticket, *reset);
  }
}

lock::Reset Node::reset_of(const std::string& name, const lock::Identity& by) const {
  const auto through = lock::position_in(config_.group, applied_.value);
  if (lock::is_scoped(name)) {
    auto found = machine_.keys({lock::watched_keys(name)}, read_time());
    return {through, {}, found.more, std::move(found.keys)};
  }
  if (!name.empty() && name.back() != '/') return {through, {view(lock::GetStatus{name}, by)}, false};
  auto listing = machine_.list(name, "", read_time(), by);
  lock::Reset reset{through, std::move(listing.names), listing.more};
  if (machine_.placement()) reset.covers = machine_.names_here(lock::beginning_with(name));
  return reset;
}

void Node::judge_standing() {
  std::vector<std::pair<Ticket, lock::Refused>> unallowed;
  const auto judge = [&](Ticket ticket, const lock::Identity& by, const lock::Query& query) {
    if (auto refused = refuse(by, query)) unallowed.emplace_back(ticket, std::move(*refused));
  };
  for (const auto& [ticket, where] : standing_) {
    base::visit(base::Overload{[](const Asked&) {},
                               [&, &asked = ticket](const Awaiting& at) {
                                 const auto& waiter = awaited_.at(at.name).at(asked);
                                 judge(asked, waiter.by, waiter.wait);
                               },
                               [&, &asked = ticket](const Watching& at) {
                                 judge(asked, at.by, lock::Watch{at.name, {}});
                               }},
                where);
  }
  for (auto& [ticket, refused] : unallowed) {
    abandon(ticket);
    respond(ticket, std::move(refused));
  }
}

// Whoever hears no leader doesn't learn of changes: ask another server.
void Node::bounce_waits() {
  for (const auto& [name, waits] : std::exchange(awaited_, {})) {
    for (const auto& [ticket, waiter] : waits) {
      standing_.erase(ticket);
      respond(ticket, redirection());
    }
  }
  for (const auto& [index, readings] : std::exchange(confirmed_, {})) {
    for (const auto& reading : readings) respond(reading.ticket, redirection());
  }
}

void Node::bounce_watches() {
  for (const Ticket ticket : watches_.bounce()) {
    standing_.erase(ticket);
    respond(ticket, redirection());
  }
}

}  // namespace node
