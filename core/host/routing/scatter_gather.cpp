// Questions about names of several groups: each is asked, and their answers are told as one.
#include <algorithm>
#include <utility>

#include "core/host/host.hpp"

namespace host {
namespace {

// As lock::Limits has them for one group.
constexpr std::size_t kListedMax = 1'000;
constexpr std::size_t kListedBytesMax = 1u << 20;
// For names that were on their way from one group to the next. From the third time on all groups are asked:
// the directory may lag behind.
constexpr std::uint32_t kGatheredAgainMax = 12, kByDirectoryMax = 2;
// While a watch begins: one of each group, and some more.
constexpr std::size_t kUntoldChangesMax = 2'048;

std::size_t size_of(const lock::NameView& view) {
  return view.name.size() + (view.record ? view.record->value.size() : 0);
}

std::size_t size_of(const lock::AuditEntry& entry) {
  return entry.name.size() + entry.who.size() + entry.why.size() + entry.by.size();
}

// Before the first that is behind what is known, or more than one answer takes. Whether any is left out.
template <class Element, class IsBehind>
bool cut(std::vector<Element>& elements, const IsBehind& is_behind) {
  std::size_t count = 0, bytes = 0;
  for (const auto& element : elements) {
    bytes += size_of(element);
    if (is_behind(element) || count >= kListedMax || (count > 0 && bytes > kListedBytesMax)) break;
    ++count;
  }
  const bool is_cut = count < elements.size();
  elements.resize(count);
  return is_cut;
}

// Of each group the first names; behind the last of one that has more nothing is known.
template <class Names>
Names together(const std::vector<lock::Reply>& replies) {
  Names all;
  std::optional<std::string> known;
  for (const auto& reply : replies) {
    const auto& its = base::get<Names>(reply);
    all.names.insert(all.names.end(), its.names.begin(), its.names.end());
    if (its.more && (!known || its.names.back().name < *known)) known = its.names.back().name;
  }
  std::ranges::stable_sort(all.names, {}, &lock::NameView::name);
  // It was seen before it left one group, and after it had come to the next.
  const auto is_same = [](const auto& one, const auto& other) { return one.name == other.name; };
  all.names.erase(std::unique(all.names.begin(), all.names.end(), is_same), all.names.end());
  const bool is_cut = cut(all.names, [&](const auto& view) { return known && view.name > *known; });
  all.more = is_cut || known;
  return all;
}

lock::AuditTrail trail_of(const std::vector<lock::Reply>& replies, bool oldest_first) {
  lock::AuditTrail all;
  const auto comes_first = [&](std::uint64_t a, std::uint64_t b) { return oldest_first ? a < b : a > b; };
  std::optional<std::uint64_t> known;
  for (const auto& reply : replies) {
    const auto& its = base::get<lock::AuditTrail>(reply);
    all.entries.insert(all.entries.end(), its.entries.begin(), its.entries.end());
    if (its.more && (!known || comes_first(its.entries.back().number, *known)))
      known = its.entries.back().number;
  }
  std::ranges::sort(all.entries, comes_first, &lock::AuditEntry::number);
  const bool is_cut =
      cut(all.entries, [&](const auto& entry) { return known && comes_first(*known, entry.number); });
  all.more = is_cut || known;
  return all;
}

// The number of each group's last entry in `trail`, whose entries rise.
lock::Positions positions_in(const lock::AuditTrail& trail, const std::vector<lock::Reply>& replies,
                             const std::vector<GroupId>& repliers) {
  lock::Positions positions;
  for (std::size_t i = 0; i < replies.size() && !trail.entries.empty(); ++i) {
    for (const auto& entry : base::get<lock::AuditTrail>(replies[i]).entries) {
      if (entry.number <= trail.entries.back().number) positions[repliers[i]] = entry.number;
    }
  }
  return positions;
}

// A group is sent no other position than its own, however many there are.
Dispatcher::Question question_for(GroupId group, const Dispatcher::Question& asked) {
  const auto own = [&](const lock::Positions& all) {
    const auto at = all.find(group);
    return at == all.end() ? lock::Positions() : lock::Positions{*at};
  };
  const auto with = [&](lock::Query query) {
    return std::make_shared<const wire::ClientRequest>(
        wire::ClientRequest{asked->call, asked->consistency, std::move(query)});
  };
  const auto& query = base::get<lock::Query>(asked->request);
  if (const auto* watch = base::get_if<lock::Watch>(&query))
    return with(lock::Watch{watch->name, watch->since, own(watch->positions)});
  if (const auto* audit = base::get_if<lock::GetAudit>(&query))
    return with(lock::GetAudit{audit->name, audit->before, audit->after, own(audit->positions)});
  return asked;
}

const lock::Watch* watch_in(const lock::Request& request) {
  return base::get_if<lock::Watch>(base::get_if<lock::Query>(&request));
}

lock::Groups groups_of(const std::vector<lock::Reply>& replies) {
  lock::Groups all;
  std::vector<lock::GroupView> views;
  for (const auto& reply : replies) {
    const auto& its = base::get<lock::Groups>(reply);
    if (!its.groups.at(0).id) all = its;
    views.push_back(its.groups.at(0));
  }
  std::ranges::sort(views, {}, &lock::GroupView::id);
  all.groups = std::move(views);
  return all;
}

// The first group's. A quota counts in each group by itself, so its usage is that of the fullest.
lock::PolicyView policy_of(const std::vector<lock::Reply>& replies, const std::vector<GroupId>& repliers) {
  const auto first = std::ranges::find(repliers, GroupId(0)) - repliers.begin();
  auto policy = base::get<lock::PolicyView>(replies.at(static_cast<std::size_t>(first)));
  for (const auto& reply : replies) {
    for (const auto& [names, its] : base::get<lock::PolicyView>(reply).quotas) {
      const auto at = policy.quotas.find(names);
      if (at == policy.quotas.end()) continue;
      auto& most = at->second.usage;
      most = {std::max(most.locks, its.usage.locks), std::max(most.waiters, its.usage.waiters),
              std::max(most.records, its.usage.records), std::max(most.bytes, its.usage.bytes)};
    }
  }
  return policy;
}

// An operator wants to see a group most where it doesn't answer.
lock::Groups as_the_map_has_it(const lock::GroupMap& map, GroupId group) {
  lock::GroupView view{.id = group, .leader = {}, .names = {}, .servers = map.groups.at(group).servers()};
  for (auto& range : map.directory.ranges()) {
    if (range.group == group) view.names.push_back(std::move(range.names));
  }
  return {{std::move(view)}};
}

template <class T>
std::vector<lock::KeyRange> covered_by(const std::vector<lock::Reply>& replies) {
  std::vector<lock::KeyRange> all;
  for (const auto& reply : replies) {
    const auto& its = base::get<T>(reply).covers;
    all.insert(all.end(), its.begin(), its.end());
  }
  return all;
}

bool is_part_of_the_answer(const lock::Reply& reply) {
  return base::holds_alternative<lock::Listing>(reply) || base::holds_alternative<lock::AuditTrail>(reply) ||
         base::holds_alternative<lock::Groups>(reply) || base::holds_alternative<lock::Reset>(reply) ||
         base::holds_alternative<lock::PolicyView>(reply);
}

}  // namespace

bool is_for_all(const lock::Request& request) {
  const auto* query = base::get_if<lock::Query>(&request);
  if (query == nullptr) return false;
  const auto* watch = watch_in(request);
  return (watch != nullptr && lock::is_of_prefix(*watch)) || base::holds_alternative<lock::List>(*query) ||
         base::holds_alternative<lock::GetAudit>(*query) ||
         base::holds_alternative<lock::GetGroups>(*query) || base::holds_alternative<lock::GetPolicy>(*query);
}

void Host::ask_all(const CallId& id) {
  Call& call = call_of(id);
  call.gathering = std::make_unique<Gathering>();
  call.gathering->groups = groups_.map().groups.size();
  const auto& query = base::get<lock::Query>(call.asked->request);
  if (const auto* list = base::get_if<lock::List>(&query))
    return ask_for(id, {lock::beginning_with(list->prefix)});
  const auto* watch = base::get_if<lock::Watch>(&query);
  if (watch == nullptr) return ask_for(id, {});
  if (watch->positions.empty()) return ask_for(id, {lock::watched_names(watch->name)});
  // These groups had all its names, and one that has lost any since answers with a Reset.
  call.gathering->resumes = true;
  call.gathering->through = watch->positions;
  for (const auto& [group, position] : watch->positions) {
    call.gathering->awaited.insert(group);
    ask(id, group, question_for(group, call.asked));
  }
}

// A watch's positions may be in groups that this server is yet to hear of.
bool Host::knows_positions(const Call& call) const {
  const auto* watch = watch_in(call.asked->request);
  return watch == nullptr || std::ranges::all_of(watch->positions, [&](const auto& position) {
           return dispatcher_.knows(position.first) && lock::group_at(position.second) == position.first;
         });
}

// A client of 83c91c0 drops whatever lies behind what it has been told, a Reset too, and positions of several
// groups have no order. So it is told numbers that only rise and that no group takes for its own.
void Host::raise_through(Call& call, lock::Reply& reply) const {
  auto* changes = base::get_if<lock::Changes>(&reply);
  auto* reset = base::get_if<lock::Reset>(&reply);
  if ((changes == nullptr && reset == nullptr) || (!has_several() && !lock::group_at(call.told_through)))
    return;
  call.told_through = std::max(call.told_through, lock::position_in(lock::kNoGroup, 0)) + 1;
  (changes != nullptr ? changes->through : reset->through) = call.told_through;
}

// A watch can't go on from where it was, and is told a Reset. Any other question is asked again.
void Host::ask_without_position(const CallId& id) {
  Call& call = call_of(id);
  if (const auto* watch = watch_in(call.asked->request)) {
    auto anew = *call.asked;
    anew.request = lock::Query(lock::Watch{watch->name, {}});
    call.asked = std::make_shared<const wire::ClientRequest>(std::move(anew));
  }
  has_several() && is_for_all(call.asked->request) ? ask_all_again(id) : route(id);
}

// `names`: none for all groups, also those that have no names.
void Host::ask_for(const CallId& id, const std::vector<lock::KeyRange>& names) {
  Call& call = call_of(id);
  auto& awaited = call.gathering->awaited;
  if (names.empty() || call.asked_in_vain > kByDirectoryMax) {
    awaited.emplace(0);
    for (const auto& [group, replicas] : groups_.map().groups) awaited.insert(group);
  }
  for (const auto& range : names) awaited.merge(groups_.map().directory.groups_of(range));
  for (const GroupId group : awaited) ask(id, group, question_for(group, call.asked));
}

void Host::ask_all_again(const CallId& id) {
  Call& call = call_of(id);
  if (++call.asked_in_vain > kGatheredAgainMax) return answer(id, lock::LeadershipLost{});
  forget_tickets(call);
  ask_all(id);
}

void Host::gather(const CallId& id, GroupId group, lock::Reply reply) {
  Call& call = call_of(id);
  Gathering& gathering = *call.gathering;
  if (auto* changes = base::get_if<lock::Changes>(&reply)) {
    if (gathering.awaited.erase(group) != 0) {
      if (!gathering.replies.empty()) return ask_without_position(id);
      gathering.resumes = true;
    }
    // Changes wait until all groups have answered. Any answer ends the client's backoff, so it would
    // reconnect without a pause while one group is down.
    gathering.untold.emplace_back(group, std::move(*changes));
    if (gathering.awaited.empty()) return tell_changes(id);
    return gathering.untold.size() > kUntoldChangesMax ? answer(id, lock::LeadershipLost{}) : void();
  }
  const bool is_out_of_reach =
      base::holds_alternative<lock::NotLeader>(reply) || base::holds_alternative<lock::LeadershipLost>(reply);
  const auto& query = base::get<lock::Query>(call.asked->request);
  if (is_out_of_reach && group && base::holds_alternative<lock::GetGroups>(query))
    reply = as_the_map_has_it(groups_.map(), group);
  if (is_out_of_reach && group && base::holds_alternative<lock::GetPolicy>(query)) reply = lock::PolicyView{};
  if (!is_part_of_the_answer(reply)) return answer(id, std::move(reply));
  // Where one group can't go on with a watch, all begin anew.
  if (gathering.awaited.erase(group) == 0 || gathering.resumes) return ask_without_position(id);
  if (const auto* reset = base::get_if<lock::Reset>(&reply)) gathering.through[group] = reset->through;
  gathering.replies.push_back(std::move(reply));
  gathering.repliers.push_back(group);
  if (gathering.awaited.empty()) conclude(id);
}

void Host::tell_changes(const CallId& id) {
  Gathering& gathering = *call_of(id).gathering;
  for (auto& [group, changes] : std::exchange(gathering.untold, {})) {
    gathering.through[group] = changes.through;
    if (gathering.through.size() > 1) changes.positions = {{group, changes.through}};
    changes.through = lock::position_of(gathering.through);
    answer(id, std::move(changes));
  }
}

// No name may be missing because it was on its way.
void Host::conclude(const CallId& id) {
  Call& call = call_of(id);
  Gathering& gathering = *call.gathering;
  const auto& query = base::get<lock::Query>(call.asked->request);
  if (const auto* list = base::get_if<lock::List>(&query)) {
    const auto missing =
        lock::gaps(lock::beginning_with(list->prefix), covered_by<lock::Listing>(gathering.replies));
    if (missing.empty()) return answer(id, together<lock::Listing>(gathering.replies));
    return ++call.asked_in_vain > kGatheredAgainMax ? answer(id, lock::LeadershipLost{})
                                                    : ask_for(id, missing);
  }
  if (gathering.groups != groups_.map().groups.size()) return ask_all_again(id);
  if (base::holds_alternative<lock::GetGroups>(query)) return answer(id, groups_of(gathering.replies));
  if (base::holds_alternative<lock::GetPolicy>(query))
    return answer(id, policy_of(gathering.replies, gathering.repliers));
  if (const auto* audit = base::get_if<lock::GetAudit>(&query)) {
    auto trail = trail_of(gathering.replies, audit->after.has_value());
    if (audit->after) trail.positions = positions_in(trail, gathering.replies, gathering.repliers);
    return answer(id, std::move(trail));
  }
  const auto watched = lock::watched_names(base::get<lock::Watch>(query).name);
  if (!lock::is_partition(watched, covered_by<lock::Reset>(gathering.replies))) return ask_all_again(id);
  auto reset = together<lock::Reset>(std::exchange(gathering.replies, {}));
  reset.through = lock::position_of(gathering.through);
  if (gathering.through.size() > 1) reset.positions = gathering.through;
  call.asked_in_vain = 0;
  answer(id, std::move(reset));
  tell_changes(id);
}

}  // namespace host
