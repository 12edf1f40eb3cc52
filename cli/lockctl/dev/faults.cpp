// lockctl dev partition, delay, heal: causes and ends network faults of the local cluster.
#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <set>

#include "cli/common/exit_code.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/dev/dev.hpp"
#include "cli/lockctl/dev/fault_view.hpp"
#include "cli/lockctl/dev/leader.hpp"
#include "cli/lockctl/dev/relay/relay_process.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "core/base/duration.hpp"
#include "core/render/reply_json.hpp"
#include "net/os/clock.hpp"

namespace lockctl {
namespace {

constexpr const char* kDevPartitionHelp = R"(
This needs a cluster from `lockctl dev up --faults`. It cuts the targets off from the servers that
are not listed, and has taken effect when it returns. Data is held back until the partition ends.

Examples:
  # Cut the leader off from the other servers; clients can still reach it
  lockctl dev partition leader

  # Cut all applications off for ten seconds, and reset their connections
  lockctl dev partition clients --reset --for 10s

  # Cut off the application that uses the addresses of `lockctl dev endpoints worker`
  lockctl dev partition worker

  # Hold back only what server 1 sends to server 2
  lockctl dev partition 1 --from 2 --one-way out

JSON output:
  One object: kind, targets, direction, and, if they apply, from and ends_in_ms.)";

constexpr const char* kDevDelayHelp = R"(
This needs a cluster from `lockctl dev up --faults`. It adds the delay to each round trip between
the targets and the servers, half in each direction, and has taken effect when it returns.

Examples:
  # Let every request of an application take 200 ms longer
  lockctl dev delay 200ms clients

  # Give server 2 slow links to the other servers for a minute
  lockctl dev delay 100ms 2 --jitter 20ms --for 1m

JSON output:
  One object: kind, targets, direction, delay_ms, jitter_ms, and, if they apply, from and
  ends_in_ms.)";

constexpr const char* kDevHealHelp = R"(
This ends all partitions and delays, or those that name one of the targets. The data that they have
held back is delivered.

Examples:
  # End all network faults
  lockctl dev heal

  # End the faults of one client for five seconds
  lockctl dev heal worker --for 5s)";

constexpr const char* kFaultTargets =
    "Server ids, leader, follower, servers, clients, all, or names of clients, with commas";
constexpr std::size_t kDevFaultsMax = 256;
constexpr base::Duration kDevFaultDurationMax = std::chrono::days(365);

// Thrown while the faults are edited, so that none is changed.
struct FaultRefused {
  base::Error error;
  int code;
};

std::vector<DevParty> resolve_party(const Global& global, const DevCluster& cluster,
                                    const std::string& word) {
  if (word == "all") return {kAllServers, kAllClients};
  const auto named = cluster.named_clients();
  if (word == kAllServers || word == kAllClients || std::ranges::count(named, word) != 0) return {word};
  if (!is_role(word) && !is_server_party(word)) {
    throw FaultRefused{
        {"unknown target '" + word + "'; use a server id, leader, follower, servers, clients or all, " +
         "or first name a client with `lockctl dev endpoints NAME`"},
        cli::kUsage};
  }
  const auto server = select_server(cluster, word, global.timeout);
  if (!server) throw FaultRefused{server.failure(), is_role(word) ? cli::kNo : cli::kUsage};
  return {server.value()->party()};
}

// The result is sorted, so that two commands with the same targets compare equal.
std::vector<DevParty> resolve_parties(const Global& global, const DevCluster& cluster,
                                      const std::vector<std::string>& lists) {
  std::set<DevParty> parties;
  for (const auto& list : lists) {
    for (const auto& word : split_at_commas(list)) {
      for (auto& party : resolve_party(global, cluster, word)) parties.insert(std::move(party));
    }
  }
  return {parties.begin(), parties.end()};
}

// Lets `change` edit the faults of the cluster, and returns when the relay applies them.
int change_faults(const Global& global, const std::string& folder,
                  const std::function<void(DevCluster&)>& change) {
  auto found = open_locked_dev_cluster(global, folder);
  if (!found) return fail(found.failure(), cli::kNo);
  auto& cluster = found->cluster;
  if (const auto relay = check_has_relay(cluster); !relay)
    return fail(relay.failure(), cluster.settings.has_relay ? cli::kNo : cli::kUsage);
  try {
    change(cluster);
  } catch (const FaultRefused& refused) {
    return fail(refused.error, refused.code);
  }
  const auto published = publish_dev_cluster(cluster);
  return published ? cli::kYes : fail(published.failure(), cli::kFailed);
}

struct DevNewFault {
  std::string folder;
  DevFault fault;  // without its parties and times
  std::vector<std::string> targets, others;
  std::optional<base::Duration> duration;
};

int execute(const Global& global, const DevNewFault& wanted) {
  auto fault = wanted.fault;
  const bool is_effective = fault.is_cut() || fault.delay > base::Duration(0);
  const int code = change_faults(global, wanted.folder, [&](DevCluster& cluster) {
    fault.targets = resolve_parties(global, cluster, wanted.targets);
    fault.others = resolve_parties(global, cluster, wanted.others);
    if (!cluster.has_link_for(fault)) {
      throw FaultRefused{
          {"a " + fault.describe() + " would affect no connection; name `clients` for those of " +
           "applications, or `servers` for all links between servers"},
          cli::kUsage};
    }
    if (wanted.duration) fault.ends_at = net::now() + *wanted.duration;
    std::erase_if(cluster.faults, [&](const DevFault& earlier) { return fault.replaces(earlier); });
    if (cluster.faults.size() >= kDevFaultsMax) {
      throw FaultRefused{{"the cluster already has " + std::to_string(kDevFaultsMax) +
                          " faults; end some with `lockctl dev heal`"},
                         cli::kNo};
    }
    if (is_effective) cluster.faults.push_back(fault);
  });
  if (code != cli::kYes) return code;
  if (global.output == Output::json) print(render::json_line(fault_json(fault)));
  const auto ending = wanted.duration ? " for " + base::format_duration(*wanted.duration)
                                      : "; end it with `lockctl dev heal`";
  print_notice(global.quiet, is_effective ? fault.describe() + ending : "no delay " + fault.describe_links());
  return cli::kYes;
}

struct DevHeal {
  std::string folder;
  std::vector<std::string> targets;
  std::optional<base::Duration> duration;
};

bool names_any(const DevFault& fault, const std::vector<DevParty>& parties) {
  const auto is_given = [&](const DevParty& party) {
    return party == kAllServers ? std::ranges::count(parties, party) != 0 : includes_party(parties, party);
  };
  return std::ranges::any_of(fault.targets, is_given) || std::ranges::any_of(fault.others, is_given);
}

int execute(const Global& global, const DevHeal& heal) {
  std::vector<std::string> healed;
  const int code = change_faults(global, heal.folder, [&](DevCluster& cluster) {
    const auto parties = resolve_parties(global, cluster, heal.targets);
    const auto resumes_at = heal.duration ? net::now() + *heal.duration : base::kNever;
    for (auto& fault : cluster.faults) {
      if (!parties.empty() && !names_any(fault, parties)) continue;
      healed.push_back(fault.describe());
      fault.resumes_at = resumes_at;
    }
    // After `partition leader`, `heal leader` would mean the next leader.
    if (healed.empty() && !cluster.faults.empty()) {
      throw FaultRefused{{"no fault names " + cli::join(parties, ",") +
                          "; see `lockctl dev status`, or end all faults with `lockctl dev heal`"},
                         cli::kNo};
    }
    std::erase_if(cluster.faults, [](const DevFault& fault) { return fault.resumes_at >= fault.ends_at; });
  });
  if (code != cli::kYes) return code;
  if (healed.empty()) print_notice(global.quiet, "there is no network fault");
  for (const auto& fault : healed) {
    print_notice(global.quiet, "ended the " + fault +
                                   (heal.duration ? " for " + base::format_duration(*heal.duration) : ""));
  }
  return cli::kYes;
}

struct FaultDurationFlags : DirFlags {
  std::string duration;

  std::optional<base::Duration> read_for() const {
    const auto given = read_maybe_duration("--for", duration);
    if (given && (*given <= base::Duration(0) || *given > kDevFaultDurationMax))
      throw UsageError("--for: must be more than 0 and at most " +
                       base::format_duration(kDevFaultDurationMax));
    return given;
  }
};

struct NewFaultFlags : FaultDurationFlags {
  std::vector<std::string> targets, others;
  std::string one_way;

  void declare(Flags& flags) {
    flags.operand("TARGET", targets, kFaultTargets);
    flags.values("--from", others, "TARGET", "Affect the links to these instead of those to the servers");
    flags.value("--one-way", one_way, "in|out", "Affect only what the targets receive, or what they send");
    flags.value("--for", duration, "DURATION", "End the fault after this time; the command does not wait");
    DirFlags::declare(flags);
  }
  Action action(const Global& global, DevFault fault) const {
    if (!one_way.empty()) {
      const bool is_in = read_one_of("--one-way", one_way, {"in", "out"}) == "in";
      fault.direction = is_in ? DevFault::Direction::in : DevFault::Direction::out;
    }
    const auto lasts = read_for();
    return action_for(global, DevNewFault{folder, std::move(fault), targets, others, lasts});
  }
};

struct DevPartitionFlags : NewFaultFlags {
  bool reset = false;

  void declare(Flags& flags) {
    flags.toggle("--reset", reset, "Reset open and new connections instead of holding their data back");
    NewFaultFlags::declare(flags);
  }
  Action read(const Global& global) const {
    if (reset && !one_way.empty())
      throw UsageError("--reset cannot be used with --one-way, because a reset ends both directions");
    return action(global, {reset ? DevFault::Kind::reset : DevFault::Kind::partition, {}});
  }
};

// Elsewhere a plain number means seconds, but users of other proxies expect milliseconds.
base::Duration read_delay(const std::string& flag, const std::string& text) {
  const auto delay = read_duration(flag, text);
  if (delay > base::Duration(0) && text.find_first_not_of("0123456789.") == std::string::npos)
    throw UsageError(flag + ": '" + text + "' needs a unit, such as " + text + "ms or " + text + "s");
  return delay;
}

struct DevDelayFlags : NewFaultFlags {
  std::string delay, jitter;

  void declare(Flags& flags) {
    flags.operand("DURATION", delay,
                  "Time to add to a round trip; 0 ends an earlier delay of the same targets");
    flags.value("--jitter", jitter, "DURATION", "Vary the delay at random by up to this much");
    NewFaultFlags::declare(flags);
  }
  Action read(const Global& global) const {
    DevFault fault{DevFault::Kind::delay, {}};
    fault.delay = read_delay("DURATION", delay);
    if (!jitter.empty()) fault.jitter = read_delay("--jitter", jitter);
    if (fault.delay > kDevDelayMax) {
      throw UsageError("DURATION: must be at most " + base::format_duration(kDevDelayMax) +
                       "; to hold data back for longer, use `lockctl dev partition`");
    }
    if (fault.jitter > fault.delay) throw UsageError("--jitter: must not be longer than the delay");
    return action(global, std::move(fault));
  }
};

struct DevHealFlags : FaultDurationFlags {
  std::vector<std::string> targets;

  void declare(Flags& flags) {
    flags.optional_operand("TARGET", targets, kFaultTargets);
    flags.value("--for", duration, "DURATION", "Let the faults return after this time");
    DirFlags::declare(flags);
  }
  Action read(const Global& global) const {
    const auto lasts = read_for();
    return action_for(global, DevHeal{folder, targets, lasts});
  }
};

}  // namespace

Verb dev_partition_verb() {
  return {.name = "partition",
          .about = "Cut servers or clients off from the servers",
          .help = kDevPartitionHelp,
          .declare = declare<DevPartitionFlags>};
}

Verb dev_delay_verb() {
  return {.name = "delay",
          .about = "Delay the connections of servers or clients",
          .help = kDevDelayHelp,
          .declare = declare<DevDelayFlags>};
}

Verb dev_heal_verb() {
  return {.name = "heal",
          .about = "End partitions and delays",
          .help = kDevHealHelp,
          .declare = declare<DevHealFlags>};
}

}  // namespace lockctl
