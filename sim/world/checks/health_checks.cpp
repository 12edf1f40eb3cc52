#include "sim/world/checks/health_checks.hpp"

#include <algorithm>
#include <utility>

#include "sim/invariants/configurations.hpp"

namespace sim {

namespace {

constexpr const char* kFalseAlarm = "false_alarm";
constexpr const char* kMissedAlarm = "missed_alarm";
// A report may have been right between two checks, so an error must be seen several times.
constexpr unsigned kSightingsMin = 8;

std::string reports(lock::Cause cause) {
  return std::string("reports ") + lock::name_of(cause) + ", although ";
}

std::optional<std::uint64_t> reported_spare_servers(const node::Node& node) {
  for (const auto& metric : node.metrics()) {
    if (metric.name == "lockd_can_lose_servers") return metric.value;
  }
  return std::nullopt;
}

}  // namespace

HealthChecks::HealthChecks(const Scenario& scenario, const Deployment& deployment, Duration trip)
    : scenario_(scenario),
      deployment_(deployment),
      to_notice_(10 * scenario.tuning.election_max + 20 * trip),
      to_recover_(to_notice_ + scenario.tuning.write_max) {}

bool HealthChecks::is_running(Place place) const {
  return deployment_.servers.at(place).is_up() && !deployment_.pauses.is_stopped(place);
}

bool HealthChecks::are_linked(Place place, raft::NodeId member) const {
  const auto other = deployment_.servers.place_of(member);
  const auto& network = deployment_.network;
  return other && is_running(*other) && !network.is_cut(place, *other) && !network.is_cut(*other, place);
}

// A leader needs links to a majority, and its follower at least receives its messages.
bool HealthChecks::may_have_leader(const Server& server) const {
  return std::ranges::any_of(deployment_.servers, [&](const auto& leader) {
    const auto place = leader->place();
    return is_running(place) && !deployment_.network.is_cut(place, server.place()) &&
           check::has_quorum(leader->node().raft().configuration(),
                             [&](raft::NodeId voter) { return are_linked(place, voter); });
  });
}

bool HealthChecks::may_be_full(Place place) const {
  return deployment_.disk_faults.full_at || deployment_.servers.at(place).disk().troubles().full.active > 0;
}

bool HealthChecks::may_any_be_full() const {
  return std::ranges::any_of(deployment_.servers,
                             [&](const auto& server) { return may_be_full(server->place()); });
}

void HealthChecks::find_missed_alarms(const Server& server, lock::Cause cause,
                                      std::vector<Error>& errors) const {
  const auto service = lock::service_with(cause);
  const auto& machine = server.node().machine();
  auto& disk = deployment_.servers.at(server.place()).disk();
  // A simulated server measures its free space only when it uses its disk.
  const auto& full = disk.troubles().full;
  const auto earlier = earlier_full_hits_.find(server.place());
  const bool has_met_full_disk = full.hits > (earlier == earlier_full_hits_.end() ? 0 : earlier->second);
  if (cause == lock::Cause::healthy && full.active > 0 && has_met_full_disk)
    errors.push_back({kMissedAlarm, reports(cause) + "its disk is full", to_notice_});
  if (service == lock::Service::grants && machine.rest())
    errors.push_back({kMissedAlarm, reports(cause) + "it grants nothing in the grace period", {}});
  if (service == lock::Service::none) return;
  // A slow disk lengthens the timeouts.
  if (!may_have_leader(server) && disk.troubles().slow.active == 0)
    errors.push_back({kMissedAlarm, reports(cause) + "no leader with a majority can reach it", to_notice_});
  // With several groups, the disk may be making progress for another.
  if (disk.unsynced() == 0 || machine.placement() != nullptr) return;
  const auto& kept = disk.kept();
  const auto last = kept.entries.empty() ? kept.snapshot.at.index : kept.entries.back().at.index;
  errors.push_back({kMissedAlarm,
                    reports(cause) + "its disk stores nothing after entry " + std::to_string(last.value),
                    to_recover_});
}

void HealthChecks::find_false_alarms(const Server& server, lock::Cause cause,
                                     std::vector<Error>& errors) const {
  using enum lock::Cause;
  const auto add_if = [&](bool is_false, const char* truth, Duration allowed) {
    if (is_false) errors.push_back({kFalseAlarm, reports(cause) + truth, allowed});
  };
  add_if((cause == disk_low || cause == disk_full) && !may_be_full(server.place()), "its disk has space",
         to_notice_);
  add_if(cause == majority_full && !may_any_be_full() && !period_.core.empty(), "every disk has space",
         to_recover_);
  add_if(cause == disk_stalled && server.disk().unsynced() == 0, "its disk is idle", to_notice_);
  add_if(cause == grace_period && !deployment_.surroundings.was_replaced, "the cluster was never restored",
         {});
  // Only a scenario with this check promises that its network and disks are fast enough for Raft.
  if (!scenario_.checks.converge_within || period_.core.empty() || may_any_be_full() ||
      !deployment_.reaches(server.place(), period_.core) || !deployment_.membership.is_member(server.id()))
    return;
  add_if(cause == no_leader || cause == no_majority || cause == commits_stalled,
         "it can reach a healthy majority", to_recover_);
  const auto& node = server.node();
  add_if(cause == catching_up && node.machine().placement() == nullptr &&
             node.applied() >= deployment_.membership.committed(),
         "it has applied every committed entry", to_recover_);
}

// `lockctl health` shows how many more servers may fail, and a rolling restart relies on that.
void HealthChecks::judge_spare_servers(const Server& leader, std::vector<Error>& errors) const {
  const auto& configuration = leader.node().raft().configuration();
  const auto reported = reported_spare_servers(leader.node());
  if (!reported || check::is_joint(configuration)) return;
  std::uint64_t voters = 0, linked = 0, healthy = 0;
  for (const auto& member : configuration.members) {
    if (member.suffrage != raft::Suffrage::voter) continue;
    ++voters;
    if (!are_linked(leader.place(), member.id)) continue;
    ++linked;
    const auto& voter = deployment_.servers.at(*deployment_.servers.place_of(member.id));
    healthy += deployment_.reaches(voter.place(), period_.core) &&
                       voter.node().service().of_server().cause == lock::Cause::healthy
                   ? 1
                   : 0;
  }
  const auto majority = voters / 2 + 1;
  const auto what = [&](std::uint64_t servers, const char* state) {
    return "reports that " + std::to_string(*reported) + " more servers may fail, although " +
           std::to_string(servers) + " of " + std::to_string(voters) + " voters are " + state;
  };
  if (*reported > 0 && linked < majority + *reported)
    errors.push_back({kMissedAlarm, what(linked, "reachable"), to_notice_});
  // Another group may have fewer replicas.
  if (healthy > majority + *reported && leader.node().machine().placement() == nullptr &&
      !period_.core.empty())
    errors.push_back({kFalseAlarm, what(healthy, "healthy"), to_recover_});
}

std::optional<Violation> HealthChecks::check(Time now, const StablePeriod& period) {
  next_ = now + to_notice_ / kSightingsMin;
  auto earlier = std::exchange(sightings_, {});
  if (std::exchange(period_, period) != period) earlier.clear();
  // A stray server may have the id of a member.
  if (deployment_.strays.any_up()) return std::nullopt;
  for (const auto& server : deployment_.servers) {
    if (const auto& full = server->disk().troubles().full; full.active == 0)
      earlier_full_hits_[server->place()] = full.hits;
    if (!is_running(server->place())) continue;
    const auto cause = server->node().service().of_server().cause;
    std::vector<Error> errors;
    find_missed_alarms(*server, cause, errors);
    find_false_alarms(*server, cause, errors);
    if (server->node().raft().is_leader()) judge_spare_servers(*server, errors);
    for (const auto& [kind, what, allowed] : errors) {
      const auto text = kind + (": " + server_name(server->place())) + " " + what;
      auto& sighting = sightings_[text] = earlier.try_emplace(text, Sighting{now}).first->second;
      if (allowed == Duration(0)) return Violation{"core_check", text};
      if (++sighting.times >= kSightingsMin && now - sighting.since >= allowed)
        return Violation{"core_check", text + ", since " + told(sighting.since)};
    }
  }
  return std::nullopt;
}

}  // namespace sim
