// lockctl groups set: shows and changes the placement policy.
#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"
#include "cli/lockctl/groups/change_groups.hpp"
#include "cli/lockctl/groups/verbs.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/placement.hpp"
#include "core/base/duration.hpp"

namespace lockctl {
namespace {

constexpr const char* kPlacementHelp = R"(
Without options, this shows the placement policy. Every automatic decision appears in
`lockctl audit --all` with its reason. Even with --manual, groups move off a server before it is
removed, and each group keeps at least --replicas replicas (by default, one on every voting server).

Examples:
  # Show the placement policy
  lockctl groups set

  # Split hot groups, up to 8, and merge cold ones
  lockctl groups set --max 8

  # Keep 3 replicas of each group, and replace those of a server that is down for 5m
  lockctl groups set --replicas 3

  # Stop automatic splits, merges, moves and leadership transfers
  lockctl groups set --manual

JSON output:
  One object: manual, replicas (0 means all), max, split_above, split_after_ms, merge_below,
  merge_after_ms, replace_after_ms, split_keys, split_size (0 means none), version (of the group
  map).)";

void print_placement_policy(const Global& global, const lock::Groups& all) {
  const auto& policy = all.placement_policy;
  if (global.output == Output::json) {
    const auto ms = [](lock::Millis time) { return static_cast<std::uint64_t>(time.count()); };
    print(json_object({{"manual", policy.is_manual},
                       {"replicas", std::uint64_t{policy.replicas}},
                       {"max", std::uint64_t{policy.groups_max}},
                       {"split_above", std::uint64_t{policy.split_above}},
                       {"split_after_ms", ms(policy.split_after)},
                       {"merge_below", std::uint64_t{policy.merge_below}},
                       {"merge_after_ms", ms(policy.merge_after)},
                       {"replace_after_ms", ms(policy.replace_after)},
                       {"split_keys", policy.splits_keys},
                       {"split_size", std::uint64_t{policy.split_size}},
                       {"version", all.version}}));
    return;
  }
  print(cli::table({"SETTING", "VALUE"},
                   {{"manual", policy.is_manual ? "yes" : "no"},
                    {"replicas", policy.replicas == 0 ? "all" : std::to_string(policy.replicas)},
                    {"max", std::to_string(policy.groups_max)},
                    {"split-above", std::to_string(policy.split_above)},
                    {"split-after", base::format_duration(policy.split_after)},
                    {"split-size", policy.split_size == 0 ? "none" : std::to_string(policy.split_size)},
                    {"split-keys", policy.splits_keys ? "yes" : "no"},
                    {"merge-below", std::to_string(policy.merge_below)},
                    {"merge-after", base::format_duration(policy.merge_after)},
                    {"replace-after", base::format_duration(policy.replace_after)}}));
}

int set_placement_policy(const Global& global, const lock::SetPlacementPolicy& change) {
  if (change != lock::SetPlacementPolicy()) {
    const OneShot request{
        "groups", lock::Admin(lock::ChangeMap{change}), {}, lock::Consistency::linearizable, cli::kNo};
    const int code = request_once(global, request, [](const lock::Reply& reply) -> int {
      return base::holds_alternative<lock::MapChanged>(reply) ? cli::kYes : unexpected(reply);
    });
    if (code != cli::kYes || global.quiet) return code;
  }
  lock::Groups all;
  if (const int code = list_groups(global, all); code != cli::kYes) return code;
  print_placement_policy(global, all);
  return cli::kYes;
}

struct PlacementFlags {
  bool manual = false, automatic = false;
  std::string replicas, max, split_above, split_after, merge_below, merge_after, replace_after;
  std::string split_size, split_keys;

  void declare(Flags& flags) {
    flags.toggle("--manual", manual, "Turn automatic sharding and rebalancing off");
    flags.toggle("--auto", automatic, "Turn them on again (the default)");
    flags.section("Split and merge options");
    flags.value("--max", max, "N", "Maximum number of groups; 1 disables splits and merges (default: 1)");
    flags.value("--split-above", split_above, "RATE",
                "Split a group above this many requests per second (default: 10000)");
    flags.value("--split-after", split_after, "DURATION",
                "Time above that rate before a split (default: 10s)");
    flags.value("--split-size", split_size, "N",
                "Split a group with more names and keys than this, or none (default: none)");
    flags.value("--split-keys", split_keys, "yes|no", "Let a split divide the keys (default: no)");
    flags.value("--merge-below", merge_below, "RATE",
                "Merge groups below this many requests per second (default: 100)");
    flags.value("--merge-after", merge_after, "DURATION",
                "Time below that rate before a merge (default: 10m)");
    flags.section("Replication options");
    flags.value("--replicas", replicas, "N",
                "Replicas per group, or all for every voting server (default: all)");
    flags.value("--replace-after", replace_after, "DURATION",
                "Replace the replicas of a server that is down this long (default: 5m)");
  }
  Action read(const Global& global) const {
    if (manual && automatic) throw UsageError("--auto and --manual cannot be used together");
    const auto number = [](const char* flag, const std::string& text, std::uint64_t least,
                           std::uint64_t most) {
      return text.empty() ? std::nullopt
                          : std::optional(static_cast<std::uint32_t>(
                                read_number<std::uint64_t>(flag, text, least, most)));
    };
    const auto time = [](const char* flag, const std::string& text) {
      const auto duration = read_maybe_duration(flag, text);
      if (duration && *duration < std::chrono::seconds(1))
        throw UsageError(std::string(flag) + ": must be at least 1s, not " + text);
      return duration ? std::optional(std::chrono::ceil<lock::Millis>(*duration)) : std::nullopt;
    };
    if (!split_keys.empty() && split_keys != "yes" && split_keys != "no")
      throw UsageError("--split-keys: must be yes or no, not '" + split_keys + "'");
    constexpr std::uint64_t kRateMax = 1'000'000'000;
    const lock::SetPlacementPolicy change{
        manual || automatic ? std::optional(manual) : std::nullopt,
        replicas == "all" ? 0 : number("--replicas", replicas, 1, lock::kVotersMax),
        number("--max", max, 1, lock::kGroups - 1),
        number("--split-above", split_above, 1, kRateMax),
        number("--merge-below", merge_below, 0, kRateMax),
        time("--split-after", split_after),
        time("--merge-after", merge_after),
        time("--replace-after", replace_after),
        split_keys.empty() ? std::nullopt : std::optional(split_keys == "yes"),
        split_size == "none" ? 0 : number("--split-size", split_size, 2, kRateMax)};
    return [global, change] { return set_placement_policy(global, change); };
  }
};

}  // namespace

Verb groups_set_verb() {
  return {.name = "set",
          .about = "Show or set the policy for automatic splits, merges and replica placement",
          .help = std::string(kPlacementHelp) + kGroupChangeExitCodes,
          .declare = declare<PlacementFlags>};
}

}  // namespace lockctl
