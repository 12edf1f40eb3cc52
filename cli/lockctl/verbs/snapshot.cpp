// lockctl snapshot: makes one server, or each in turn, take a snapshot.
#include "cli/common/exit_code.hpp"
#include "cli/common/table.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/cluster/client.hpp"
#include "cli/lockctl/cluster/endpoints.hpp"
#include "cli/lockctl/output/diagnostics.hpp"
#include "cli/lockctl/output/json.hpp"
#include "cli/lockctl/verbs/one_server.hpp"
#include "cli/lockctl/verbs/verbs.hpp"

namespace lockctl {
namespace {

constexpr const char* kSnapshotHelp = R"(
Make a server save a snapshot of its state and compact its log. Servers do this automatically as
their logs grow; a manual snapshot is useful before a backup or an upgrade. The snapshot stays in
the data directory. To save the state to a file, as `etcdctl snapshot save` does, use
`lockctl backup`. With several Raft groups, each of the server's replicas takes one; the index is
that of the first group, and the size is their sum.

Examples:
  # Take a snapshot on one server
  lockctl snapshot --server 127.0.0.1:7102

  # Take a snapshot on every server
  lockctl snapshot --all

Exit codes:
  0    Every selected server took a snapshot
  1    At least one server did not
  124  No server was reachable

JSON output:
  One line for each server: endpoint, done, and either problem, or index (the last log entry that
  the snapshot covers) and bytes)";

struct Snapshot {
  std::string server;  // an endpoint; if empty, the first that replies
  bool all = false;
  std::optional<base::Duration> wait;
};

using namespace std::chrono_literals;

base::Result<std::vector<std::string>> every_member(const Global& global) {
  const auto endpoints = find_endpoints(global);
  if (!endpoints) return endpoints.failure();
  ClusterClient cluster(endpoints.value(), kSessionTtl, "snapshot");
  const auto outcome = cluster.ask(lock::Admin(lock::GetMembers{}), global.timeout).outcome;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  const auto* members = reply ? base::get_if<lock::Members>(reply) : nullptr;
  if (!members) return base::Error{why_not_reached(endpoints.value(), global.timeout)};
  std::vector<std::string> addresses;
  for (const auto& member : members->members) addresses.push_back(member.address);
  return addresses;
}

struct Taken {
  std::string endpoint;
  std::optional<lock::SnapshotTaken> taken;
  std::string problem;
};

Taken take_snapshot(const std::string& endpoint, base::Duration within) {
  ClusterClient cluster({endpoint}, kSessionTtl, "snapshot");
  const auto outcome = cluster.ask(lock::Admin(lock::TakeSnapshot{}), within).outcome;
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  if (!reply) return {endpoint, {}, why_not_reached({endpoint}, within)};
  if (const auto* refused = base::get_if<lock::Refused>(reply)) return {endpoint, {}, refused->text()};
  const auto* taken = base::get_if<lock::SnapshotTaken>(reply);
  if (!taken) return {endpoint, {}, std::string("unexpected reply ") + lock::name_of(*reply)};
  return {endpoint, *taken, ""};
}

void print_json(const Taken& one) {
  if (one.taken) {
    print(json_object({{"endpoint", one.endpoint},
                       {"done", true},
                       {"index", one.taken->index},
                       {"bytes", one.taken->bytes}}));
  } else {
    print(json_object({{"endpoint", one.endpoint}, {"done", false}, {"problem", one.problem}}));
  }
}

int execute(const Global& global, const Snapshot& snapshot) {
  std::vector<std::string> servers;
  if (snapshot.all) {
    const auto all = every_member(global);
    if (!all) return fail(all.failure(), cli::kNotInTime);
    servers = all.value();
  } else {
    const auto one = pick_server(global, snapshot.server);
    if (!one) return fail(one.failure(), cli::kNotInTime);
    servers = {one.value()};
  }
  std::vector<std::vector<std::string>> rows;
  bool every = true;
  for (const auto& server : servers) {
    const auto one = take_snapshot(server, snapshot.wait.value_or(1min));
    every = every && one.taken;
    if (!one.taken) print_error(server + ": cannot take a snapshot: " + one.problem);
    if (global.output == Output::json) print_json(one);
    if (one.taken)
      rows.push_back({server, std::to_string(one.taken->index), std::to_string(one.taken->bytes)});
  }
  if (global.output != Output::json && !rows.empty()) print(cli::table({"ADDRESS", "INDEX", "BYTES"}, rows));
  return every ? cli::kYes : cli::kNo;
}

struct SnapshotFlags {
  ServerFlags server;
  bool all = false;
  std::string wait;

  void declare(Flags& flags) {
    server.declare(flags);
    flags.toggle("--all", all, "Take a snapshot on every server in turn");
    flags.value("-w,--wait", wait, "DURATION", "Time limit for each server (default: 1m)");
  }
  Action read(const Global& global) const {
    if (all && !server.server.empty()) throw UsageError("--all cannot be used with --server");
    const auto at_most = read_maybe_duration("-w", wait);
    return action_for(global, Snapshot{server.read(), all, at_most});
  }
};

}  // namespace

Verb snapshot_verb() {
  return {.name = "snapshot",
          .about = "Make a server take a snapshot and compact its log",
          .help = kSnapshotHelp,
          .declare = declare<SnapshotFlags>};
}

}  // namespace lockctl
