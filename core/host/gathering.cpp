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
// While a watch begins.
constexpr std::size_t kEarlyChangesMax = 1'000;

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
    const auto& its = std::get<Names>(reply);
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
    const auto& its = std::get<lock::AuditTrail>(reply);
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

lock::Reset reset_of(const std::vector<lock::Reply>& replies) {
  auto all = together<lock::Reset>(replies);
  for (const auto& reply : replies) all.through += std::get<lock::Reset>(reply).through;
  return all;
}

lock::Groups groups_of(const std::vector<lock::Reply>& replies) {
  lock::Groups all;
  std::vector<lock::GroupView> views;
  for (const auto& reply : replies) {
    const auto& its = std::get<lock::Groups>(reply);
    if (!its.groups.at(0).id) all = its;
    views.push_back(its.groups.at(0));
  }
  std::ranges::sort(views, {}, &lock::GroupView::id);
  all.groups = std::move(views);
  return all;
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
    const auto& its = std::get<T>(reply).covers;
    all.insert(all.end(), its.begin(), its.end());
  }
  return all;
}

bool is_part_of_the_answer(const lock::Reply& reply) {
  return std::holds_alternative<lock::Listing>(reply) || std::holds_alternative<lock::AuditTrail>(reply) ||
         std::holds_alternative<lock::Groups>(reply) || std::holds_alternative<lock::Reset>(reply);
}

}  // namespace

bool is_for_all(const lock::Request& request) {
  const auto* query = std::get_if<lock::Query>(&request);
  if (query == nullptr) return false;
  const auto* watch = std::get_if<lock::Watch>(query);
  const bool of_many =
      watch != nullptr && !lock::is_scoped(watch->name) && (watch->name.empty() || watch->name.back() == '/');
  return of_many || std::holds_alternative<lock::List>(*query) ||
         std::holds_alternative<lock::GetAudit>(*query) || std::holds_alternative<lock::GetGroups>(*query);
}

void Host::ask_all(const CallId& id) {
  Call& call = call_of(id);
  call.gathering = std::make_unique<Gathering>();
  call.gathering->groups = groups_.map().groups.size();
  const auto& query = std::get<lock::Query>(call.asked->request);
  if (const auto* list = std::get_if<lock::List>(&query))
    return ask_for(id, {lock::beginning_with(list->prefix)});
  ask_for(id, {});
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
  for (const GroupId group : awaited) ask(id, group);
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
  if (auto* changes = std::get_if<lock::Changes>(&reply)) {
    if (gathering.awaited.empty()) return tell_changes(id, group, std::move(*changes));
    gathering.early.emplace_back(group, std::move(*changes));
    return gathering.early.size() > kEarlyChangesMax ? answer(id, lock::LeadershipLost{}) : void();
  }
  const bool is_out_of_reach =
      std::holds_alternative<lock::NotLeader>(reply) || std::holds_alternative<lock::LeadershipLost>(reply);
  if (is_out_of_reach && group &&
      std::holds_alternative<lock::GetGroups>(std::get<lock::Query>(call.asked->request)))
    reply = as_the_map_has_it(groups_.map(), group);
  if (!is_part_of_the_answer(reply)) return answer(id, std::move(reply));
  // A group whose watch was left behind begins anew, and so do all.
  if (gathering.awaited.erase(group) == 0) return answer(id, lock::LeadershipLost{});
  if (const auto* reset = std::get_if<lock::Reset>(&reply)) gathering.through[group] = reset->through;
  gathering.replies.push_back(std::move(reply));
  if (gathering.awaited.empty()) conclude(id);
}

void Host::tell_changes(const CallId& id, GroupId group, lock::Changes changes) {
  auto& through = call_of(id).gathering->through;
  through[group] = std::exchange(changes.through, 0);
  for (const auto& [its, index] : through) changes.through += index;
  answer(id, std::move(changes));
}

// No name may be missing because it was on its way.
void Host::conclude(const CallId& id) {
  Call& call = call_of(id);
  Gathering& gathering = *call.gathering;
  const auto& query = std::get<lock::Query>(call.asked->request);
  if (const auto* list = std::get_if<lock::List>(&query)) {
    const auto missing =
        lock::gaps(lock::beginning_with(list->prefix), covered_by<lock::Listing>(gathering.replies));
    if (missing.empty()) return answer(id, together<lock::Listing>(gathering.replies));
    return ++call.asked_in_vain > kGatheredAgainMax ? answer(id, lock::LeadershipLost{})
                                                    : ask_for(id, missing);
  }
  if (gathering.groups != groups_.map().groups.size()) return ask_all_again(id);
  if (std::holds_alternative<lock::GetGroups>(query)) return answer(id, groups_of(gathering.replies));
  if (const auto* audit = std::get_if<lock::GetAudit>(&query))
    return answer(id, trail_of(gathering.replies, audit->after.has_value()));
  const auto watched = lock::beginning_with(std::get<lock::Watch>(query).name);
  if (!lock::is_partition(watched, covered_by<lock::Reset>(gathering.replies))) return ask_all_again(id);
  answer(id, reset_of(std::exchange(gathering.replies, {})));
  for (auto& [group, changes] : std::exchange(gathering.early, {}))
    tell_changes(id, group, std::move(changes));
}

// Names that are watched may go to a group that wasn't there when the watch began.
void Host::follow_groups() {
  const auto groups = groups_.map().groups.size();
  if (std::exchange(groups_watched_, groups) == groups) return;
  std::vector<CallId> watches;
  for (const auto& [connection, calls] : calls_) {
    for (const auto& [number, call] : calls) {
      const bool is_watch =
          std::get_if<lock::Watch>(std::get_if<lock::Query>(&call.asked->request)) != nullptr;
      if (is_watch && is_for_all(call.asked->request)) watches.emplace_back(connection, number);
    }
  }
  for (const auto& id : watches) {
    call_of(id).asked_in_vain = 0;
    ask_all_again(id);
  }
}

}  // namespace host
