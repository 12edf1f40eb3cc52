#include "sim/real/fault_checks.hpp"

#include <algorithm>
#include <utility>

#include "sim/real/fault_report.hpp"
#include "sim/world/cluster/run_context.hpp"

namespace real {

FaultChecks::FaultChecks(sim::Place servers, sim::Place clients, View view)
    : servers_(servers), clients_(clients), view_(std::move(view)), restrictions_(servers) {}

bool FaultChecks::works(sim::Place server) const {
  return view_.is_up(server) && !view_.is_paused(server);
}

bool FaultChecks::has_majority(sim::Place server) const {
  const auto voters = view_.voters(server);
  const auto replies = [&](sim::Place voter) {
    return voter == server || (voter != sim::kNobody && works(voter) && !view_.is_cut(server, voter) &&
                               !view_.is_cut(voter, server));
  };
  return voters.empty() || 2 * std::ranges::count_if(voters, replies) > std::ssize(voters);
}

void FaultChecks::observe(sim::Time now) {
  const auto elapsed = std::min(now - std::exchange(observed_at_, now), kObservationGapMax);
  for (sim::Place server = 0; server < servers_; ++server) observe_server(server, elapsed);
  for (auto client = servers_; client < servers_ + clients_; ++client) observe_client(client, now);
}

void FaultChecks::observe_server(sim::Place server, sim::Duration elapsed) {
  const auto count = [&](sim::Duration& lasted, bool holds) {
    lasted = holds ? lasted + elapsed : sim::Duration(0);
  };
  const bool lacks_majority = works(server) && !has_majority(server);
  bool lacks_leader = lacks_majority;
  for (sim::Place other = 0; other < servers_ && lacks_leader; ++other)
    lacks_leader = !works(other) || view_.is_cut(other, server) || !has_majority(other);
  auto& its = restrictions_[server];
  count(its.paused, view_.is_paused(server));
  count(its.without_majority, lacks_majority);
  count(its.without_leader, lacks_leader);
}

void FaultChecks::observe_client(sim::Place client, sim::Time now) {
  auto round_trip = sim::Duration::max();
  for (sim::Place server = 0; server < servers_ && !view_.is_paused(client); ++server) {
    if (!view_.is_cut(client, server) && !view_.is_cut(server, client))
      round_trip = std::min(round_trip, view_.least_delay(client, server));
  }
  auto& slowdowns = slowdowns_[client];
  if (slowdowns.empty() || slowdowns.back().round_trip != round_trip)
    slowdowns.push_back({now, now, round_trip});
  slowdowns.back().until = now;
}

void FaultChecks::check_log(sim::Place server, const LogEvent& event, sim::Time now) {
  auto& its = restrictions_[server];
  // A server that has restarted applies its log again.
  if (event.event == "serving") its = {};
  const auto forbid = [&](sim::Duration lasted, const std::string& progress, const char* state) {
    if (lasted <= kProcessingTimeMax + view_.longest_delay()) return;
    throw HarnessError(sim::server_name(server) + " " + progress + " at " + rounded_time(now) +
                       ", although it had been " + state + " for " + rounded_time(lasted));
  };
  forbid(its.paused, "reported " + event.event, "paused");
  // Another group may have its replicas on fewer servers.
  if (event.group != 0) return;
  if (event.event == "leader_elected") forbid(its.without_majority, "was elected", "cut off from a majority");
  if (event.event == "lock_granted" && tokens_.insert(event.token).second)
    forbid(its.without_leader, "granted " + event.lock, "cut off from a majority");
}

void FaultChecks::check_grant(sim::Place client, const std::string& name, sim::Time requested,
                              sim::Time received) const {
  const auto found = slowdowns_.find(client);
  if (found == slowdowns_.end()) return;
  for (const auto& [from, until, round_trip] : found->second) {
    if (requested < from || received > until || received - requested >= round_trip) continue;
    const auto state =
        round_trip == sim::Duration::max() ? "paused or cut off" : "delayed by " + rounded_time(round_trip);
    throw HarnessError(sim::Faults::name_of(client, servers_) + " acquired " + name + " from " +
                       rounded_time(requested) + " to " + rounded_time(received) + ", although it had been " +
                       state + " since " + rounded_time(from));
  }
}

}  // namespace real
