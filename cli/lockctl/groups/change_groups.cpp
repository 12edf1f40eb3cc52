#include "cli/lockctl/groups/change_groups.hpp"

#include <algorithm>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/split_points.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr std::size_t kLeewayPercent = 25;
constexpr std::chrono::milliseconds kPollInterval{100};

std::string group_named(base::GroupId group) {
  return "group " + std::to_string(group.value);
}

template <class Done>
int send_admin(const Global& global, const lock::Admin& request, Within within, Done* done = nullptr) {
  const OneShot one_shot{"groups", request, within, lock::Consistency::linearizable, cli::kNo};
  return request_once(global, one_shot, [&](const lock::Reply& reply) -> int {
    if (!base::holds_alternative<Done>(reply)) return unexpected(reply);
    if (done != nullptr) *done = base::get<Done>(reply);
    return cli::kYes;
  });
}

int move_ranges(const Global& global, const std::vector<lock::KeyRange>& ranges, base::GroupId to,
                Within within) {
  for (const auto& names : ranges) {
    if (const int code = move_names(global, {names, to}, within); code != cli::kYes) return code;
  }
  return cli::kYes;
}

int list_names(const Global& global, std::vector<std::string>& names) {
  for (bool more = true; more;) {
    const lock::Query query = lock::List{"", names.empty() ? "" : names.back()};
    const int code = request_once(global, {"groups", query}, [&](const lock::Reply& reply) -> int {
      const auto* page = base::get_if<lock::Listing>(&reply);
      if (!page) return unexpected(reply);
      for (const auto& view : page->names) names.push_back(view.name);
      more = page->more && !page->names.empty();
      return cli::kYes;
    });
    if (code != cli::kYes) return code;
  }
  return cli::kYes;
}

}  // namespace

int list_groups(const Global& global, lock::Groups& groups, lock::Consistency consistency) {
  const OneShot request{"groups", lock::Query(lock::GetGroups{}), {}, consistency};
  return request_once(global, request, [&](const lock::Reply& reply) -> int {
    if (!base::holds_alternative<lock::Groups>(reply)) return unexpected(reply);
    groups = base::get<lock::Groups>(reply);
    return cli::kYes;
  });
}

int add_groups(const Global& global, std::uint32_t count, Within within) {
  lock::GroupAdded added;
  if (const int code = send_admin(global, lock::AddGroup{.count = count}, within, &added); code != cli::kYes)
    return code;
  const auto last = added.group.value, first = last + 1 - count;
  for (auto group = first; group <= last && global.output == Output::json; ++group)
    print(json_object({{"group", group}}));
  print_notice(global.quiet, count == 1
                                 ? "added " + group_named(added.group)
                                 : "added groups " + std::to_string(first) + " to " + std::to_string(last));
  return cli::kYes;
}

int move_names(const Global& global, const lock::MoveNames& move, Within within) {
  return send_admin<lock::NamesMoved>(global, move, within);
}

int spread_names(const Global& global, std::uint32_t parts, Within within) {
  lock::Groups now;
  if (const int code = list_groups(global, now); code != cli::kYes) return code;
  // The first group is replicated on every server, so it gets no names if the others have fewer replicas.
  const std::size_t spared = now.placement_policy.replicas != 0 && parts > 1 ? 1 : 0;
  std::vector<std::string> names;
  if (const int code = list_names(global, names); code != cli::kYes) return code;
  auto begins = lock::split_points(names, parts, kLeewayPercent);
  if (begins.size() + 1 < parts) {
    return fail("too few names for " + std::to_string(parts) + " groups: " + std::to_string(names.size()) +
                    " in use; to assign future names, use `lockctl groups add` and `lockctl groups move`",
                cli::kNo);
  }
  if (now.groups.size() < spared + parts) {
    const auto missing = static_cast<std::uint32_t>(spared + parts - now.groups.size());
    if (const int code = add_groups(global, missing, within); code != cli::kYes) return code;
    if (const int code = list_groups(global, now); code != cli::kYes) return code;
  }
  begins.insert(begins.begin(), "");
  begins.emplace_back();
  for (std::uint32_t part = 0; part < parts; ++part) {
    const lock::MoveNames move{{begins[part], begins[part + 1]}, now.groups.at(spared + part).id};
    if (const int code = move_names(global, move, within); code != cli::kYes) return code;
  }
  print_notice(global.quiet, parts == 1 ? "moved all names to one group"
                                        : "spread the names over " + std::to_string(parts) + " groups");
  return cli::kYes;
}

int split_group(const Global& global, const std::string& name, Within within) {
  lock::Groups now;
  if (const int code = list_groups(global, now); code != cli::kYes) return code;
  const auto has_it = [&](const lock::KeyRange& names) { return lock::contains(names, name); };
  const auto from = std::ranges::find_if(
      now.groups, [&](const auto& view) { return std::ranges::any_of(view.names, has_it); });
  if (from == now.groups.end())
    return fail("cannot split at " + name + ": it is being moved to another group; try again", cli::kNo);
  if (from->names.front().first == name) {
    print_notice(global.quiet, group_named(from->id) + " already starts at that name");
    return cli::kYes;
  }
  std::vector<lock::KeyRange> ranges(std::ranges::find_if(from->names, has_it), from->names.end());
  ranges.front().first = name;
  const auto empty = std::ranges::find_if(
      now.groups, [](const auto& view) { return view.id && view.names.empty() && !view.leader.empty(); });
  lock::GroupAdded to{empty == now.groups.end() ? base::GroupId() : empty->id};
  if (const int code = to.group ? cli::kYes : send_admin(global, lock::AddGroup{}, within, &to);
      code != cli::kYes)
    return code;
  if (const int code = move_ranges(global, ranges, to.group, within); code != cli::kYes) return code;
  if (global.output == Output::json) print(json_object({{"group", to.group.value}}));
  print_notice(global.quiet, "split " + group_named(from->id) + " at " + name + "; the upper part is now " +
                                 group_named(to.group));
  return cli::kYes;
}

int merge_groups(const Global& global, base::GroupId from, base::GroupId into, Within within) {
  lock::Groups now;
  if (const int code = list_groups(global, now); code != cli::kYes) return code;
  for (const auto group : {from, into}) {
    if (std::ranges::count(now.groups, group, &lock::GroupView::id) == 0)
      return fail(group_named(group) + " does not exist; see `lockctl groups`", cli::kNo);
  }
  const auto& names = std::ranges::find(now.groups, from, &lock::GroupView::id)->names;
  if (const int code = move_ranges(global, names, into, within); code != cli::kYes) return code;
  print_notice(global.quiet, names.empty() ? group_named(from) + " has no names"
                                           : "merged " + group_named(from) + " into " + group_named(into));
  return cli::kYes;
}

int place_group(const Global& global, const lock::PlaceReplicas& place, Within within) {
  if (const int code = send_admin<lock::MapChanged>(global, lock::ChangeMap{place}, within);
      code != cli::kYes)
    return code;
  const auto where = " servers " + lock::list_of(place.servers);
  for (const auto until = net::now() + within.value_or(global.timeout);;
       std::this_thread::sleep_for(kPollInterval)) {
    lock::Groups now;
    if (const int code = list_groups(global, now); code != cli::kYes) return code;
    const auto view = std::ranges::find(now.groups, place.group, &lock::GroupView::id);
    if (!now.moving.contains(place.group) && view != now.groups.end()) {
      if (view->servers == place.servers) break;
      return fail(group_named(place.group) + " was meanwhile moved to servers " +
                      lock::list_of(view->servers) + "; see `lockctl audit --all` for the reason",
                  cli::kNo);
    }
    if (net::now() >= until)
      return fail("timed out: " + group_named(place.group) + " is still moving to" + where +
                      "; check with `lockctl groups`",
                  cli::kNotInTime);
  }
  print_notice(global.quiet, group_named(place.group) + " is now on" + where);
  return cli::kYes;
}

int lead_group(const Global& global, const lock::TransferLeadership& transfer, Within within) {
  if (const int code = send_admin<lock::Transferred>(global, transfer, within); code != cli::kYes)
    return code;
  print_notice(global.quiet, "server " + std::to_string(transfer.to.value) + " is now the leader of " +
                                 group_named(transfer.group));
  return cli::kYes;
}

}  // namespace lockctl
