#include "cli/lockctl/cluster/server_health.hpp"

#include <algorithm>
#include <memory>
#include <set>

#include "cli/common/join.hpp"
#include "cli/lockctl/cluster/security.hpp"
#include "net/client/client_driver.hpp"
#include "net/os/timer.hpp"

namespace lockctl {
namespace {

// Once most have answered, the others get this long: a dead server must not hold up the answer about the
// living.
constexpr std::chrono::milliseconds kStragglers{250};

std::vector<ServerHealth> ask_each(const std::vector<std::string>& endpoints, base::Duration within,
 const lock::GetHealth& query = {}) {
  boost::asio::io_context io(1);
  std::vector<ServerHealth> servers;
  std::vector<std::unique_ptr<net::ClientDriver>> drivers;
  std::vector<client::CallId> calls;
  std::size_t open = endpoints.size();
  net::Timer stragglers(io);
  for (const auto& endpoint : endpoints) servers.push_back({endpoint, std::nullopt, "no answer"});
  for (std::size_t i = 0; i < endpoints.size(); ++i) {
    client::Config config;
    config.endpoints = {endpoints[i]};
    config.seed = i;
    if (query.probes_links) config.first_reply_timeout = config.reply_timeout = within;
    drivers.push_back(std::make_unique<net::ClientDriver>(io, config, security()));
    drivers.back()->on_incompatible(
        [&, i](const std::string&, const std::string& why) { servers[i].problem = why; });
    const auto answered = [&, i](const client::Finished& finished) {
      const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
      const auto* health = reply ? base::get_if<lock::Health>(reply) : nullptr;
      if (health) servers[i].health = *health;
      if (--open != (endpoints.size() - 1) / 2 || query.probes_links) return;
      stragglers.start(kStragglers, [&] {
        for (std::size_t k = 0; k < drivers.size(); ++k) drivers[k]->give_up(calls[k]);
      });
    };
    calls.push_back(drivers.back()->begin(lock::Query(query), within, answered));
  }
  while (open > 0) io.run_one();
  return servers;
}

}  // namespace

std::vector<ServerHealth> health_of(const std::vector<std::string>& endpoints, base::Duration within) {
  return ask_each(endpoints, within);
}

std::vector<ServerHealth> health_of_cluster(const std::vector<std::string>& endpoints,
                                            base::Duration within) {
  auto servers = ask_each(endpoints, within);
  std::set<std::string> asked(endpoints.begin(), endpoints.end());
  std::vector<std::string> more;
  for (const auto& server : servers) {
    if (!server.health) continue;
    for (const auto& member : server.health->members) {
      if (asked.insert(member).second) more.push_back(member);
    }
  }
  if (more.empty()) return servers;
  std::ranges::move(ask_each(more, within), std::back_inserter(servers));
  return servers;
}

std::vector<std::string> describe_lossy_links(const std::vector<ServerHealth>& servers) {
  constexpr std::chrono::seconds kProbeWithin{5};
  std::set<std::uint64_t> processes;
  std::vector<std::string> endpoints, lines;
  for (const auto& [endpoint, health, problem] : servers) {
    if (health && health->members.size() > 1 && processes.insert(health->process).second)
      endpoints.push_back(endpoint);
  }
  // A probe of a server that is down or hangs would take its whole time.
  const auto has_silent_peer = [&](const ServerHealth& server) {
    return server.health && server.health->members.size() > endpoints.size();
  };
  if (std::ranges::any_of(servers, has_silent_peer)) return {};
  for (const auto& server : ask_each(endpoints, kProbeWithin, {.probes_links = true})) {
    if (!server.health || server.health->lossy_links.empty()) continue;
    lines.push_back(server.endpoint + ": small messages reach " + cli::join(server.health->lossy_links, ", ") +
                    ", but a large one does not; check the MTU between the servers");
  }
  return lines;
}

const lock::Health* leader_of(const std::vector<ServerHealth>& servers) {
  for (const auto& candidate : servers) {
    if (!candidate.health || candidate.health->role != "leader") continue;
    const auto& leader = *candidate.health;
    std::set<std::uint64_t> followers;  // Two endpoints may be the same server.
    for (const auto& [endpoint, health, problem] : servers) {
      if (health && health->cluster == leader.cluster && health->term == leader.term &&
          health->leader == leader.node &&
          std::ranges::count(leader.voters, base::NodeId(health->node)) != 0)
        followers.insert(health->node);
    }
    if (followers.size() * 2 > leader.voters.size()) return &leader;
  }
  return nullptr;
}

std::optional<lock::Reply> query_any(const std::vector<ServerHealth>& servers,
                                     const client::Question& request, base::Duration within) {
  client::Config config;
  // The answer may wait for a server that is dead.
  config.first_reply_timeout = config.reply_timeout = within / 2;
  for (const auto& server : servers) {
    if (server.health && server.health->leader != 0) config.endpoints.push_back(server.endpoint);
  }
  if (config.endpoints.empty()) return std::nullopt;
  boost::asio::io_context io(1);
  net::ClientDriver driver(io, config, security());
  std::optional<client::Outcome> outcome;
  driver.begin(request, within, [&](const client::Finished& finished) { outcome = finished.outcome; });
  while (!outcome) io.run_one();
  const auto* reply = base::get_if<lock::Reply>(&*outcome);
  return reply ? std::optional(*reply) : std::nullopt;
}

std::uint64_t indirect_leader(const std::vector<ServerHealth>& servers, base::Duration within) {
  std::uint64_t leader = 0;
  for (const auto& server : servers) {
    if (server.health && server.health->leader != 0) leader = server.health->leader;
  }
  // A refusal is an answer, too.
  return query_any(servers, lock::Query(lock::GetSettings{}), within) ? leader : 0;
}

}  // namespace lockctl
