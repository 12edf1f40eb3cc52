#include "cli/lockctl/groups/change_groups.hpp"

#include <algorithm>
#include <random>
#include <thread>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/split_points.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr std::size_t kLeewayPercent = 25;
constexpr int kAttemptsMax = 20;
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

// The servers recognize a repetition by the random number.
lock::AddGroup request_for_groups(std::uint32_t count) {
  std::random_device random;
  return {.count = count, .request = std::uniform_int_distribution<std::uint64_t>(1)(random)};
}

// Returns no groups and no moves if the servers do not reply.
lock::Groups current_groups(const Global& global, ClusterClient& cluster) {
  const auto outcome = cluster.ask(lock::Query(lock::GetGroups{}), global.timeout).outcome;
  const auto* groups = base::get_if<lock::Groups>(base::get_if<lock::Reply>(&outcome));
  return groups != nullptr ? *groups : lock::Groups();
}

// Waits for as long as the map keeps changing. A repeated request joins the removal that has begun.
client::Outcome remove_groups(const Global& global, ClusterClient& cluster, const OneShot& removal,
                              std::uint64_t version, Within within) {
  for (;;) {
    auto outcome = cluster.ask(removal.question, within.value_or(global.timeout)).outcome;
    if (!base::holds_alternative<client::Unknown>(outcome)) return outcome;
    const auto now = current_groups(global, cluster).version;
    if (now <= version) return outcome;
    version = now;
  }
}

// A request for several names may take names out of the first group again while the others are moving.
int return_to_one_group(const Global& global, Within within) {
  for (int attempt = 1;; ++attempt) {
    if (const int code = move_names(global, {{}, base::GroupId(0)}, within); code != cli::kYes) return code;
    lock::Groups now;
    if (const int code = list_groups(global, now); code != cli::kYes) return code;
    const auto is_down = [](const lock::GroupView& view) { return view.leader.empty(); };
    const auto down = std::ranges::find_if(now.groups, is_down);
    std::string kept = down == now.groups.end() ? "" : group_named(down->id) + " has no leader";
    if (now.groups.size() > 1 && kept.empty()) {
      const auto endpoints = find_endpoints(global);
      if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
      ClusterClient cluster(endpoints.value(), kSessionTtl, "groups");
      const OneShot removal{"groups", lock::Admin(lock::ChangeMap{lock::RemoveGroups{}}), within};
      const auto outcome = remove_groups(global, cluster, removal, now.version, within);
      const auto* refused = base::get_if<lock::Refused>(base::get_if<lock::Reply>(&outcome));
      if (refused != nullptr && refused->code == lock::Code::groups_not_empty) {
        if (attempt < kAttemptsMax) continue;
        return fail(
            "cannot go back to one group: names keep moving to the others; run `lockctl groups set --manual` "
            "and try again",
            cli::kNo);
      }
      const auto accept = [](const lock::Reply&) { return cli::kYes; };
      if (const int code = refused ? cli::kYes : conclude(global, removal, cluster, outcome, accept);
          code != cli::kYes)
        return code;
      if (refused != nullptr) kept = refused->text();
    }
    print_notice(global.quiet,
                 "moved all names to one group" + (kept.empty() ? "" : "; the empty groups stay: " + kept));
    return cli::kYes;
  }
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
  if (const int code = send_admin(global, request_for_groups(count), within, &added); code != cli::kYes)
    return code;
  const auto last = added.group.value, first = last + 1 - count;
  for (auto group = first; group <= last && global.output == Output::json; ++group)
    print(json_object({{"group", group}}));
  print_notice(global.quiet, count == 1
                                 ? "added " + group_named(added.group)
                                 : "added groups " + std::to_string(first) + " to " + std::to_string(last));
  return cli::kYes;
}

int add_groups_up_to(const Global& global, std::uint32_t total, Within within) {
  lock::Groups now;
  if (const int code = list_groups(global, now); code != cli::kYes) return code;
  const auto present = static_cast<std::uint32_t>(now.groups.size());
  if (present < total) return add_groups(global, total - present, within);
  print_notice(global.quiet, "the cluster has " + std::to_string(present) + " groups already");
  return cli::kYes;
}

// A repeated request joins the move that the first one has started.
int move_names(const Global& global, const lock::MoveNames& move, Within within) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return fail(endpoints.failure(), cli::kUsage);
  ClusterClient cluster(endpoints.value(), kSessionTtl, "groups");
  const OneShot request{"groups", lock::Admin(move), within, lock::Consistency::linearizable, cli::kNo};
  for (std::vector<lock::MoveView> before;;) {
    const auto outcome = cluster.ask(request.question, within.value_or(global.timeout)).outcome;
    auto now = base::holds_alternative<client::Unknown>(outcome) ? current_groups(global, cluster).moves
                                                                 : std::vector<lock::MoveView>();
    const auto own = std::ranges::find_if(now, [&](const lock::MoveView& view) {
      return view.names == move.names && view.to == move.to && view.phase != "aborting";
    });
    if (own == now.end()) {
      return conclude(global, request, cluster, outcome, [](const lock::Reply& reply) {
        return base::holds_alternative<lock::NamesMoved>(reply) ? cli::kYes : unexpected(reply);
      });
    }
    if (now == before) {
      const auto id = std::to_string(own->id);
      return fail("move " + id +
                      " makes no progress; it continues when its groups have leaders, unless you " +
                      "run `lockctl groups abort " + id + "`",
                  cli::kUnknownOutcome);
    }
    before = std::move(now);
  }
}

int abort_move(const Global& global, std::uint64_t move, Within within) {
  lock::Groups now;
  if (const int code = list_groups(global, now); code != cli::kYes) return code;
  const auto name = "move " + std::to_string(move);
  if (std::ranges::count(now.moves, move, &lock::MoveView::id) == 0)
    return fail(name + " is not in progress; see `lockctl groups moves`", cli::kNo);
  const int code = send_admin<lock::MapChanged>(global, lock::ChangeMap{lock::AbortMove{move}}, within);
  if (code == cli::kYes)
    print_notice(global.quiet, "aborted " + name + "; names that were switched already stay moved");
  return code;
}

int spread_names(const Global& global, std::uint32_t parts, Within within) {
  if (parts == 1) return return_to_one_group(global, within);
  lock::Groups now;
  if (const int code = list_groups(global, now); code != cli::kYes) return code;
  // The first group is replicated on every server, so it gets no names if the others have fewer replicas.
  const std::size_t spared = now.placement_policy.replicas != 0 ? 1 : 0;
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
  print_notice(global.quiet, "spread the names over " + std::to_string(parts) + " groups");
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
  if (const int code = to.group ? cli::kYes : send_admin(global, request_for_groups(1), within, &to);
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
