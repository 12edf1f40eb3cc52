#include "core/host/routing/scatter_gather.hpp"

namespace host {
namespace {

// An operator needs to see a group most when it does not reply.
lock::Groups view_from_map(const lock::GroupMap& map, GroupId group) {
  lock::GroupView view{.id = group, .leader = {}, .names = {}, .servers = map.groups.at(group).servers()};
  for (auto& range : map.directory.ranges()) {
    if (range.group == group) view.names.push_back(std::move(range.names));
  }
  return {{std::move(view)}};
}

template <class Part>
std::vector<lock::KeyRange> covered_by(const GroupReplies& replies) {
  std::vector<lock::KeyRange> all;
  for (const auto& [group, reply] : replies) {
    const auto& covers = base::get<Part>(reply).covers;
    all.insert(all.end(), covers.begin(), covers.end());
  }
  return all;
}

bool accepts_part(const lock::Query& query) {
  const auto* list = base::get_if<lock::List>(&query);
  const auto* audit = base::get_if<lock::GetAudit>(&query);
  return (list != nullptr && list->accepts_part) || (audit != nullptr && audit->accepts_part);
}

bool is_mergeable(const lock::Reply& reply) {
  return base::holds_alternative<lock::Listing>(reply) || base::holds_alternative<lock::AuditTrail>(reply) ||
         base::holds_alternative<lock::Groups>(reply) || base::holds_alternative<lock::Reset>(reply) ||
         base::holds_alternative<lock::PolicyView>(reply);
}

}  // namespace

bool spans_groups(const lock::GroupMap& map, const lock::Request& request) {
  const auto* query = base::get_if<lock::Query>(&request);
  if (query == nullptr) return false;
  const auto* watch = lock::query_in<lock::Watch>(request);
  if (watch != nullptr && lock::is_scoped(watch->name))
    return map.has_split_keys && lock::is_watched_prefix(watch->name);
  const auto use = lock::footprint_of(*query);
  return (use && !use->needs_owner) || base::holds_alternative<lock::GetGroups>(*query) ||
         base::holds_alternative<lock::GetPolicy>(*query);
}

void drop_watch_position(lock::Request& request) {
  if (const auto* watch = lock::query_in<lock::Watch>(request))
    request = lock::Query(lock::from_start(*watch));
}

void ScatterGather::start() {
  attempt_ = {call_.groups().map().groups.size()};
  if (const auto* list = base::get_if<lock::List>(&query()))
    return scatter({lock::beginning_with(list->prefix)});
  const auto* watch = lock::query_in<lock::Watch>(call_.request());
  if (watch == nullptr) return scatter({});
  if (watch->positions.empty()) return scatter({lock::watched_names(watch->name)});
  // These groups owned all watched names. One that has lost any of them since replies with a Reset.
  attempt_.is_resumed = true;
  attempt_.positions = watch->positions;
  for (const auto& [group, position] : watch->positions) {
    attempt_.awaited.insert(group);
    submit_to(group);
  }
}

void ScatterGather::restart() {
  if (!call_.retry()) return;
  call_.cancel_requests();
  start();
}

void ScatterGather::restart_with_reset() {
  drop_watch_position(call_.request());
  restart();
}

// If `names` is empty, the query goes to all groups, including those that own no names.
void ScatterGather::scatter(const std::vector<lock::KeyRange>& names) {
  const auto& map = call_.groups().map();
  if (names.empty() || call_.retries() > call_.groups().tuning().directory_retries) {
    attempt_.awaited.emplace(0);
    for (const auto& [group, replicas] : map.groups) attempt_.awaited.insert(group);
  }
  for (const auto& range : names) attempt_.awaited.merge(map.directory.groups_of(range));
  for (const GroupId group : attempt_.awaited) submit_to(group);
}

// A group receives only its own position, however many the request has.
void ScatterGather::submit_to(GroupId group) {
  const auto own = [&](const lock::Positions& all) {
    const auto at = all.find(group);
    return at == all.end() ? lock::Positions() : lock::Positions{*at};
  };
  const auto submit = [&](lock::Query part) {
    call_.submit(group, {call_.message().call, call_.message().consistency, std::move(part)});
  };
  if (const auto* watch = lock::query_in<lock::Watch>(call_.request()))
    return submit(lock::Watch{watch->name, watch->since, own(watch->positions), true, watch->for_pub_sub});
  if (const auto* audit = base::get_if<lock::GetAudit>(&query()))
    return submit(lock::GetAudit{audit->name, audit->before, audit->after});
  call_.submit(group);
}

void ScatterGather::on_reply(GroupId group, lock::Reply reply) {
  if (auto* changes = base::get_if<lock::Changes>(&reply)) return on_changes(group, std::move(*changes));
  const bool is_unreachable =
      base::holds_alternative<lock::NotLeader>(reply) || base::holds_alternative<lock::LeadershipLost>(reply);
  if (is_unreachable && group && base::holds_alternative<lock::GetGroups>(query())) {
    if (!call_.groups().map().groups.contains(group)) return restart();
    reply = view_from_map(call_.groups().map(), group);
  } else if (is_unreachable &&
             (accepts_part(query()) || (group && base::holds_alternative<lock::GetPolicy>(query())))) {
    attempt_.awaited.erase(group);
    if (!call_.is_removed(group)) attempt_.missing.insert(group);
    if (attempt_.awaited.empty()) attempt_.replies.empty() ? call_.reply(std::move(reply)) : finish();
    return;
  }
  if (!is_mergeable(reply)) return call_.reply(std::move(reply));
  // If one group cannot continue a watch, all groups begin again.
  if (attempt_.awaited.erase(group) == 0 || attempt_.is_resumed) return restart_with_reset();
  if (const auto* reset = base::get_if<lock::Reset>(&reply)) attempt_.positions[group] = reset->through;
  attempt_.replies.emplace_back(group, std::move(reply));
  if (attempt_.awaited.empty()) finish();
}

void ScatterGather::on_changes(GroupId group, lock::Changes changes) {
  if (attempt_.awaited.erase(group) != 0) {
    if (!attempt_.replies.empty()) return restart_with_reset();
    attempt_.is_resumed = true;
  }
  // Changes wait until all groups have replied. Any reply ends the client's backoff, so it would reconnect
  // without a pause while one group is down.
  attempt_.buffered.emplace_back(group, std::move(changes));
  if (attempt_.awaited.empty()) return flush_changes();
  if (attempt_.buffered.size() > call_.groups().tuning().buffered_changes)
    call_.reply(lock::LeadershipLost{});
}

void ScatterGather::flush_changes() {
  for (auto& [group, changes] : std::exchange(attempt_.buffered, {})) {
    attempt_.positions[group] = changes.through;
    if (attempt_.positions.size() > 1) changes.positions = {{group, changes.through}};
    changes.through = lock::position_of(attempt_.positions);
    call_.reply(std::move(changes));
  }
}

// No name may be omitted from the reply because it was in transit.
void ScatterGather::finish_listing(const lock::List& list) {
  auto covered = covered_by<lock::Listing>(attempt_.replies);
  if (!attempt_.missing.empty()) {
    for (auto& range : call_.groups().map().directory.ranges()) {
      if (attempt_.missing.contains(range.group)) covered.push_back(std::move(range.names));
    }
  }
  if (const auto rest = lock::gaps(lock::beginning_with(list.prefix), covered); !rest.empty()) {
    if (call_.retry()) scatter(rest);
    return;
  }
  auto listing = merge_listings(attempt_.replies, call_.groups().tuning());
  listing.missing = {attempt_.missing.begin(), attempt_.missing.end()};
  call_.reply(std::move(listing));
}

// A client resumes after the highest number that it has seen, so no group may issue a lower one later. The
// entries of a single name have rising numbers anyway, but a group may have added one after it was read.
void ScatterGather::finish_audit(const lock::GetAudit& audit) {
  auto trail = merge_audit_trails(attempt_.replies, audit.after.has_value(), call_.groups().tuning());
  trail.more = trail.more || (has_later_entries_ && audit.after && !trail.entries.empty());
  trail.missing = {attempt_.missing.begin(), attempt_.missing.end()};
  if (trail.entries.empty()) return call_.reply(std::move(trail));
  const auto highest = std::max(trail.entries.front().number, trail.entries.back().number);
  std::vector<GroupId> behind;
  for (const auto& [group, reply] : attempt_.replies) {
    if (base::get<lock::AuditTrail>(reply).floor.value_or(highest) < highest) behind.push_back(group);
  }
  const bool is_of_one_name = !audit.name.empty();
  if (behind.empty() || (is_of_one_name && audit.before != 0)) return call_.reply(std::move(trail));
  has_later_entries_ = trail.more;
  base::get<lock::GetAudit>(base::get<lock::Query>(call_.request())).before = highest + 1;
  if (!is_of_one_name) return raise_audit_floors(behind, highest);
  call_.cancel_requests();
  start();
}

// The groups are read again afterwards, because they may have added entries below the floor.
void ScatterGather::raise_audit_floors(const std::vector<GroupId>& groups, std::uint64_t floor) {
  attempt_.awaited = {groups.begin(), groups.end()};
  for (const GroupId group : groups) {
    call_.side_request(group, lock::Command(lock::RaiseAuditFloor{floor}), server_identity(),
                       [this, group](const lock::Reply&) {
                         attempt_.awaited.erase(group);
                         if (attempt_.awaited.empty()) restart();
                       });
  }
}

void ScatterGather::finish() {
  auto& replies = attempt_.replies;
  const Tuning& tuning = call_.groups().tuning();
  if (const auto* list = base::get_if<lock::List>(&query())) return finish_listing(*list);
  if (attempt_.groups_in_map != call_.groups().map().groups.size()) return restart();
  if (const auto* groups = base::get_if<lock::GetGroups>(&query())) {
    auto all = merge_group_views(replies);
    return call_.reply(groups->only_leaders ? lock::leaders_of(all) : std::move(all));
  }
  if (base::holds_alternative<lock::GetPolicy>(query())) {
    auto policy = merge_policies(replies);
    policy.missing = {attempt_.missing.begin(), attempt_.missing.end()};
    return call_.reply(std::move(policy));
  }
  if (const auto* audit = base::get_if<lock::GetAudit>(&query())) return finish_audit(*audit);
  const auto watched = lock::watched_names(base::get<lock::Watch>(query()).name);
  if (!lock::is_partition(watched, covered_by<lock::Reset>(replies))) return restart();
  auto reset = merge_resets(std::exchange(replies, {}), tuning);
  reset.through = lock::position_of(attempt_.positions);
  if (attempt_.positions.size() > 1) reset.positions = attempt_.positions;
  call_.reset_retries();
  call_.reply(std::move(reset));
  flush_changes();
}

}  // namespace host
