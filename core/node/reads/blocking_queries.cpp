#include "core/node/reads/blocking_queries.hpp"

#include <tuple>
#include <utility>

#include "core/node/reads/queries.hpp"

namespace node {
namespace {

// Returns the index in this group's log after which the watch resumes, or nullopt if it needs a Reset.
std::optional<std::uint64_t> resume_index(const lock::Watch& watch, const lock::Machine& machine) {
  const auto own = watch.positions.find(machine.group());
  const auto position = own != watch.positions.end() ? own->second : watch.since;
  if (!position || lock::group_at(*position) != machine.group()) return std::nullopt;
  if (own == watch.positions.end() && machine.placement() != nullptr) {
    // A single position says nothing about the names of other groups.
    const auto names = lock::watched_names(watch.name);
    if (machine.shards().owned(names) != std::vector{names}) return std::nullopt;
  }
  return lock::index_at(*position);
}

// Lists the first owned range that has keys.
lock::Reset reset_of_keys(const Context& context, const lock::Watch& watch, std::uint64_t through) {
  const auto& machine = context.machine();
  lock::Reset reset{through, {}};
  const auto ranges = machine.shards().owned(lock::watched_names(watch.name));
  for (const auto& [first, end] : ranges) {
    if (!reset.keys.empty() || watch.for_pub_sub) {
      reset.more = true;
      break;
    }
    const auto unscoped = [](const std::string& bound) {
      return lock::is_scoped(bound) ? bound.substr(lock::kKeyScope.size()) : std::string();
    };
    auto found = machine.keys({{unscoped(first), unscoped(end)}}, context.read_time());
    reset.keys = std::move(found.keys);
    reset.more = found.more;
  }
  if (machine.shards().has_other_groups()) reset.covers = ranges;
  return reset;
}

lock::Changes with_positions(base::GroupId group, lock::Changes changes) {
  if (!group) return changes;
  changes.through = lock::position_in(group, changes.through);
  for (auto& change : changes.changes) change.index = lock::position_in(group, change.index);
  return changes;
}

}  // namespace

BlockingQueries::BlockingQueries(Context& context) : context_(context) {
  watches_.begin(context.applied().value);
}

void BlockingQueries::add(Ticket ticket, const lock::Identity& by, const lock::WaitStatus& wait) {
  if (context_.is_halted()) return context_.redirect(ticket);
  // A wait for an invalid name would never end.
  if (const auto valid = lock::check_name(wait.name); !valid)
    return context_.respond(ticket, valid.failure());
  if (context_.machine().wait_is_over(wait))
    return context_.respond_to_query(ticket, by, status_of(context_, by, {wait.name}));
  if (context_.take_abandoned(ticket)) return;
  queries_.emplace(ticket, Blocked{by, wait});
  waits_[wait.name].insert(ticket);
}

void BlockingQueries::add(Ticket ticket, const lock::Identity& by, const lock::Watch& watch,
                          bool is_confirmed) {
  if (context_.is_halted()) return context_.redirect(ticket);
  if (const auto valid = Watches::check(watch); !valid) return context_.respond(ticket, valid.failure());
  if (context_.take_abandoned(ticket)) return;
  const lock::Watch own{
      watch.name, resume_index(watch, context_.machine()), {}, watch.accepts_part, watch.for_pub_sub};
  auto missed = watches_.stand(ticket, own, is_confirmed);
  queries_.emplace(ticket, Blocked{by, own});
  ++context_.counters().watch_messages;
  // The backlog of a subscription follows in this step, so its empty first reply must not use up the budget.
  if (missed && missed->changes.empty())
    return context_.respond(ticket, with_positions(context_.config().group, std::move(*missed)));
  if (missed)
    return context_.respond_to_query(ticket, by, with_positions(context_.config().group, std::move(*missed)));
  ++context_.counters().watch_resets;
  if (watch.since) ++context_.counters().watches_overrun;
  context_.respond_to_query(ticket, by, reset_of(watch, by));
}

bool BlockingQueries::remove(Ticket ticket) {
  const auto found = queries_.extract(ticket);
  if (!found) return false;
  if (const auto* wait = base::get_if<lock::WaitStatus>(&found.mapped().query)) {
    const auto waits = waits_.find(wait->name);
    waits->second.erase(ticket);
    if (waits->second.empty()) waits_.erase(waits);
  } else {
    watches_.leave(ticket, base::get<lock::Watch>(found.mapped().query).name);
  }
  return true;
}

void BlockingQueries::record(lock::Applied& applied) {
  watches_.happened(context_.applied().value, std::move(applied.events));
  for (const auto& names : applied.left) watches_.moved(names);
  for (const auto& names : applied.came) watches_.moved(names);
}

void BlockingQueries::notify_watches() {
  // Consecutive watches of one name and one client identity share a Reset.
  std::optional<lock::Reset> reset;
  std::tuple<std::string, bool, lock::Identity> reset_key;
  auto& budget = context_.reply_budget();
  const auto may_tell = [&](Ticket ticket, std::size_t bytes) {
    const auto& by = queries_.at(ticket).by;
    return budget.has_room(by) && (budget.charge(by, bytes), true);
  };
  for (auto& message : watches_.tell(std::cref(may_tell))) {
    if (const auto& by = queries_.at(message.ticket).by;
        message.is_postponed || (!message.changes && !budget.has_room(by))) {
      context_.respond(message.ticket, budget.postpone(by));
      remove(message.ticket);
      continue;
    }
    ++context_.counters().watch_messages;
    if (message.changes) {
      context_.respond(message.ticket, with_positions(context_.config().group, std::move(*message.changes)));
      if (message.is_partial && remove(message.ticket)) context_.redirect(message.ticket);
      continue;
    }
    ++context_.counters().watch_resets;
    ++context_.counters().watches_overrun;
    const auto& [by, query] = queries_.at(message.ticket);
    const auto& watch = base::get<lock::Watch>(query);
    if (!reset || reset_key != std::tie(watch.name, watch.for_pub_sub, by)) {
      reset = reset_of(watch, by);
      reset_key = {watch.name, watch.for_pub_sub, by};
    }
    context_.respond_to_query(message.ticket, by, *reset);
  }
}

lock::Reset BlockingQueries::reset_of(const lock::Watch& watch, const lock::Identity& by) const {
  const std::string& name = watch.name;
  const auto through = lock::position_in(context_.config().group, context_.applied().value);
  if (lock::is_scoped(name)) return reset_of_keys(context_, watch, through);
  if (!name.empty() && name.back() != '/') return {through, {status_of(context_, by, {name})}, false};
  auto listing = listing_of(context_, by, {name, ""});
  lock::Reset reset{through, std::move(listing.names), listing.more};
  reset.covers = std::move(listing.covers);
  return reset;
}

void BlockingQueries::on_status_changed(const std::string& name) {
  const auto waits = waits_.find(name);
  if (waits == waits_.end()) return;
  // Consecutive waits of one client identity share a view, and with it the record's value.
  std::optional<std::pair<lock::Identity, lock::NameView>> last;
  std::erase_if(waits->second, [&](Ticket ticket) {
    const auto& [by, query] = queries_.at(ticket);
    if (!context_.machine().wait_is_over(base::get<lock::WaitStatus>(query))) return false;
    if (!last || last->first != by) last = {by, status_of(context_, by, {name})};
    ++context_.counters().waits_ended;
    // A wait cannot be postponed, because the outcome may be gone when it is repeated. Its value is shared.
    context_.respond(ticket, last->second);
    queries_.erase(ticket);
    return true;
  });
  if (waits->second.empty()) waits_.erase(waits);
}

void BlockingQueries::end_if(const auto& reply_to) {
  for (auto next = queries_.begin(); next != queries_.end();) {
    const Ticket ticket = next->first;
    auto reply = reply_to(next->second);
    ++next;
    if (!reply) continue;
    remove(ticket);
    context_.respond(ticket, std::move(*reply));
  }
}

void BlockingQueries::on_rights_changed() {
  end_if([&](const Blocked& blocked) { return check_query(context_, blocked.by, blocked.query); });
}

void BlockingQueries::on_names_exported() {
  end_if([&](const Blocked& blocked) { return find_unowned(context_.machine(), blocked.query); });
}

// A snapshot shows only the resulting state, so anything may have changed.
void BlockingQueries::on_snapshot_installed() {
  on_rights_changed();
  on_names_exported();
  std::vector<std::string> names;
  for (const auto& [name, tickets] : waits_) names.push_back(name);
  for (const auto& name : names) on_status_changed(name);
  // The leader may still have the events that the watches have missed.
  redirect_watches();
  watches_.begin(context_.applied().value);
}

void BlockingQueries::redirect_waits() {
  for (const auto& [name, tickets] : std::exchange(waits_, {})) {
    for (const Ticket ticket : tickets) {
      queries_.erase(ticket);
      context_.redirect(ticket);
    }
  }
}

void BlockingQueries::redirect_watches() {
  for (const Ticket ticket : watches_.bounce()) {
    queries_.erase(ticket);
    context_.redirect(ticket);
  }
}

}  // namespace node
