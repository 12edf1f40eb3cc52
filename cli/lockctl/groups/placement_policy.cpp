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
  lockctl groups set                        what is set
  lockctl groups set --max 8                hot groups are split, into 8 at most, and cold ones merged
  lockctl groups set --replicas 3           each group is on 3 servers; one that is gone for 5m is replaced
  lockctl groups set --manual               nothing is split, merged, moved or handed over by itself

Every decision stands in `lockctl audit --all` with its reason. Also with --manual the groups leave a server
before it is removed, and are on at least --replicas servers; without that on every server that votes.

Exit codes: 0 done, or so already; 1 refused by the servers, who say why; 120 nobody knows whether it was
done (ask again); 124 not in time. As JSON: manual, replicas (0: all), max, split_above, split_after_ms,
merge_below, merge_after_ms, replace_after_ms, version (of the map).)";

void print_placement_policy(const Global& global, const lock::Groups& all) {
  const auto& its = all.placement_policy;
  if (global.output == Output::json) {
    const auto ms = [](lock::Millis time) { return static_cast<std::uint64_t>(time.count()); };
    print(json_object({{"manual", its.is_manual},
                       {"replicas", std::uint64_t{its.replicas}},
                       {"max", std::uint64_t{its.groups_max}},
                       {"split_above", std::uint64_t{its.split_above}},
                       {"split_after_ms", ms(its.split_after)},
                       {"merge_below", std::uint64_t{its.merge_below}},
                       {"merge_after_ms", ms(its.merge_after)},
                       {"replace_after_ms", ms(its.replace_after)},
                       {"version", all.version}}));
    return;
  }
  print(cli::table({"SETTING", "VALUE"},
                   {{"manual", its.is_manual ? "yes" : "no"},
                    {"replicas", its.replicas == 0 ? "all" : std::to_string(its.replicas)},
                    {"max", std::to_string(its.groups_max)},
                    {"split-above", std::to_string(its.split_above)},
                    {"split-after", base::format_duration(its.split_after)},
                    {"merge-below", std::to_string(its.merge_below)},
                    {"merge-after", base::format_duration(its.merge_after)},
                    {"replace-after", base::format_duration(its.replace_after)}}));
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

  void declare(Flags& flags) {
    flags.toggle("--manual", manual, "The cluster decides nothing by itself");
    flags.toggle("--auto", automatic, "It does again");
    flags.value("--replicas", replicas, "N", "Servers of each group; all (the default): those that vote");
    flags.value("--max", max, "N",
                "It may split into so many groups; 1 (the default): it neither splits nor merges");
    flags.value("--split-above", split_above, "RATE", "Requests a second of a group that is hot (10000)");
    flags.value("--split-after", split_after, "DUR", "Hot for so long (10s)");
    flags.value("--merge-below", merge_below, "RATE", "Requests a second of a group that is cold (100)");
    flags.value("--merge-after", merge_after, "DUR", "Cold for so long (10m)");
    flags.value("--replace-after", replace_after, "DUR", "A server is silent for so long (5m)");
  }
  Action read(const Global& global) const {
    if (manual && automatic) throw UsageError("--auto contradicts --manual: give one of them");
    const auto number = [](const char* flag, const std::string& text, std::uint64_t least,
                           std::uint64_t most) {
      return text.empty() ? std::nullopt
                          : std::optional(static_cast<std::uint32_t>(
                                read_number<std::uint64_t>(flag, text, least, most)));
    };
    const auto time = [](const char* flag, const std::string& text) {
      const auto duration = read_maybe_duration(flag, text);
      if (duration && *duration < std::chrono::seconds(1))
        throw UsageError(std::string(flag) + ": give 1s or more, not " + text);
      return duration ? std::optional(std::chrono::ceil<lock::Millis>(*duration)) : std::nullopt;
    };
    constexpr std::uint64_t kRateMax = 1'000'000'000;
    const lock::SetPlacementPolicy change{
        manual || automatic ? std::optional(manual) : std::nullopt,
        replicas == "all" ? 0 : number("--replicas", replicas, 1, lock::kVotersMax),
        number("--max", max, 1, lock::kGroups - 1),
        number("--split-above", split_above, 1, kRateMax),
        number("--merge-below", merge_below, 0, kRateMax),
        time("--split-after", split_after),
        time("--merge-after", merge_after),
        time("--replace-after", replace_after)};
    return [global, change] { return set_placement_policy(global, change); };
  }
};

}  // namespace

Verb groups_set_verb() {
  return {.name = "set",
          .about = "How far the cluster splits, merges and moves groups by itself",
          .help = kPlacementHelp,
          .declare = declare<PlacementFlags>};
}

}  // namespace lockctl
