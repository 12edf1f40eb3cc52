#include "sim/world/record/describe.hpp"

#include <algorithm>
#include <map>

#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "sim/invariants/configurations.hpp"

namespace sim {

namespace {

using Row = std::vector<std::string>;

// Columns as wide as what stands in them; the first row names them.
std::string table(const std::vector<Row>& rows) {
  std::vector<std::size_t> widths(rows.front().size());
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text;
  for (const auto& row : rows) {
    std::string line = " ";
    for (std::size_t i = 0; i < row.size(); ++i)
      line += " " + row[i] + std::string(widths[i] - row[i].size() + 1, ' ');
    text += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  }
  return text;
}

template <class Number>
std::string number(const Number& number) {
  return std::to_string(number.value);
}

template <class Number>
std::string maybe(const std::optional<Number>& known) {
  return known ? number(*known) : "-";
}

// "12..40", or "12.." of a log that begins there and has no entry yet.
std::string range(raft::Index first, raft::Index last) {
  return number(first) + ".." + (last < first ? "" : number(last));
}

std::string role_of(const raft::Raft& raft) {
  return base::visit(base::Overload{[](const raft::Follower&) { return "follower"; },
                                    [](const raft::PreCandidate&) { return "pre-candidate"; },
                                    [](const raft::Candidate&) { return "candidate"; },
                                    [](const raft::Leader&) { return "leader"; }},
                     raft.role());
}

Row server_row(const Server& server, const std::string& up) {
  const auto place = std::to_string(server.place() + 1);
  if (!server.id()) return {place, "-", "not started"};
  if (!server.is_up()) return {place, number(server.id()), up};
  const auto& raft = server.node().raft();
  const auto& log = raft.log();
  return {place,
          number(server.id()),
          up,
          role_of(raft),
          number(raft.term()),
          maybe(raft.vote()),
          maybe(raft.leader()),
          number(raft.commit()),
          number(server.node().applied()),
          range(log.first_index(), log.last_index()),
          number(log.snapshot().at.index),
          "[" + check::describe(raft.configuration()) + "]"};
}

// Of a group but the first.
Row group_row(const Server& server, host::GroupId group) {
  const auto& node = server.replica(group)->node();
  const auto& raft = node.raft();
  std::string messages;
  if (const auto* placement = node.machine().placement()) {
    for (const auto& [to, outbox] : placement->outboxes) {
      if (!outbox.waiting.empty())
        messages +=
            (messages.empty() ? "" : ", ") + std::to_string(outbox.waiting.size()) + " to " + number(to);
    }
  }
  return {std::to_string(server.place() + 1),
          number(group),
          role_of(raft),
          number(raft.term()),
          maybe(raft.leader()),
          number(raft.commit()),
          number(node.applied()),
          std::to_string(node.machine().locks().size()),
          messages.empty() ? "-" : messages,
          "[" + check::describe(raft.configuration()) + "]"};
}

Row disk_row(const Server& server, Time now) {
  const auto& disk = server.disk().kept();
  const auto snapshot = disk.snapshot.at.index;
  const auto first = disk.entries.empty() ? snapshot.next() : disk.entries.front().at.index;
  const auto last = disk.entries.empty() ? snapshot : disk.entries.back().at.index;
  const auto off = server.clock().at(now).since_origin - server.clock().at(Time(0)).since_origin - now;
  return {std::to_string(server.place() + 1),
          number(disk.hard_state.term),
          maybe(disk.hard_state.vote),
          range(first, last),
          number(snapshot),
          std::to_string(server.disk().unsynced()),
          server.is_up() ? std::to_string(server.node().raft().sends_held()) : "-",
          base::format_duration(server.clock().at(now).since_origin),
          base::format_duration(off)};
}

std::string describe_queue(const WorldView& world) {
  std::map<std::string, std::uint64_t> on_their_way;
  world.queue.each([&](Time, const Event& event) {
    const auto to = event.actor == kNobody || event.actor == world.machines() + world.scenario.clients
                        ? std::string()
                        : " to " + Faults::name_of(event.actor, world.machines());
    if (event.kind == EventKind::peer_frame)
      ++on_their_way["a frame from " + Faults::name_of(static_cast<Place>(event.id), world.machines()) + to];
    if (event.kind == EventKind::segment) ++on_their_way["a segment" + to];
    if (event.kind == EventKind::reset) ++on_their_way["a reset" + to];
  });
  for (Place place = 0; place < world.machines() + world.scenario.clients; ++place) {
    if (world.deployment.pauses.held_back(place) > 0)
      on_their_way["delayed by the pause of " + Faults::name_of(place, world.machines())] =
          world.deployment.pauses.held_back(place);
  }
  std::string text;
  for (const auto& [what, times] : on_their_way)
    text += (text.empty() ? "on the way\n  " : "  ") + what +
            (times > 1 ? ", " + std::to_string(times) + " times" : "") + "\n";
  return text;
}

}  // namespace

std::string describe(const WorldView& world) {
  const auto up = [&](Place place) {
    const auto& deployment = world.deployment;
    return !deployment.is_up(place) ? "down" : deployment.pauses.is_paused(place) ? "paused" : "up";
  };
  std::string text = "at " + base::format_duration(world.queue.now()) + "\nservers\n";
  std::vector<Row> rows{
      {"", "id", "", "role", "term", "vote", "leader", "commit", "applied", "log", "snapshot", "members"}};
  for (const auto& server : world.deployment.servers)
    rows.push_back(server_row(*server, up(server->place())));
  text += table(rows);
  rows = {{"", "group", "role", "term", "leader", "commit", "applied", "locks", "letters", "members"}};
  for (const auto& server : world.deployment.servers) {
    if (!server->is_up() || server->replicas().size() < 2) continue;
    for (const auto& [group, replica] : server->replicas()) rows.push_back(group_row(*server, group));
  }
  if (rows.size() > 1) text += "groups\n" + table(rows);
  text += "disks, and clocks\n";
  rows = {{"", "term", "vote", "log", "snapshot", "unsynced", "sends held", "clock", "off by"}};
  for (const auto& server : world.deployment.servers) rows.push_back(disk_row(*server, world.queue.now()));
  text += table(rows) + "clients\n";
  rows = {{"", "", "session", "does", "believes to hold"}};
  for (const auto& agent : world.deployment.clients.agents()) {
    const bool operates = agent->place() == world.machines() + world.scenario.clients;
    const auto name = operates ? "operator" : std::to_string(agent->place() - world.machines() + 1);
    agent->for_each_process([&](const Agent& process) {
      if (process.has_children()) return;
      rows.push_back(
          {name, up(process.place()), maybe(process.session()), process.doing(), process.holds().describe()});
    });
  }
  text += table(rows);
  std::string faults;
  for (const auto& [number, told] : world.faults.in_force()) {
    if (!told.empty()) faults += "  " + told + "\n";
  }
  if (!faults.empty()) text += "in force\n" + faults;
  return text + describe_queue(world);
}

}  // namespace sim
