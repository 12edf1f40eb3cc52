#include "sim/world/fault_injector.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace sim {

namespace {

bool is_timer(const Event& event) {
  return event.kind == EventKind::server_wake || event.kind == EventKind::client_wake ||
         event.kind == EventKind::client_alarm || event.kind == EventKind::client_belief;
}

}  // namespace

std::vector<Place> FaultInjector::inhabited() const {
  if (!run_.scenario.safe_start) return deployment_.membership.inhabited();
  std::vector<Place> all(machines());
  std::iota(all.begin(), all.end(), Place{0});
  return all;
}

void FaultInjector::order(Order order) {
  order.kind == Order::Kind::rejoin ? cluster_.rejoin(*order.target) : enqueue(deployment_.orders, order);
}

void FaultInjector::crash(Place place) {
  if (deployment_.is_server(place)) {
    deployment_.network.cut_power(place);
    return cluster_.stop(place, Disk::End::power_lost);
  }
  if (!is_up(place)) return;
  deployment_.pauses.forget_timers(place);
  run_.count("client_crashes");
  deployment_.clients.at(place).crash();
}

void FaultInjector::kill(Place place) {
  if (!deployment_.is_server(place)) return crash(place);
  if (is_up(place)) run_.count("process_kills");
  cluster_.stop(place, Disk::End::killed);
}

void FaultInjector::restart(Place place) {
  if (deployment_.is_server(place)) return cluster_.restart(place);
  if (is_up(place) || deployment_.pauses.is_dead(place)) return;
  run_.log("restart of " + Faults::name_of(place, machines()));
  deployment_.clients.at(place).start();
}

void FaultInjector::give_another_address(Place place) {
  if (!deployment_.is_server(place) || is_up(place)) return;
  // The operator sends the request of a joining server, and one without members could call nobody afterwards.
  const auto& server = deployment_.servers.at(place);
  const auto& disk = server.disk().kept();
  const bool knows_members =
      server.id() && (!disk.entries.empty() || !disk.snapshot.configuration.members.empty());
  if (!knows_members && !deployment_.safe_start.has_no_store(place)) return;
  deployment_.network.give_another_address(place);
  run_.log(server_name(place) + " moves to " + deployment_.network.address_of(place));
}

std::optional<Place> FaultInjector::bootstrap_alone() {
  auto& strays = deployment_.strays;
  auto places = deployment_.membership.vacant();
  std::erase_if(places, [&](Place place) { return strays.is_up(place); });
  if (places.empty()) return std::nullopt;
  const auto place = strays.choose(places);
  run_.log(server_name(place) + " bootstraps a separate cluster");
  strays.start(place);
  return place;
}

void FaultInjector::pause(Place place) {
  deployment_.surroundings.scripts.on_pause(place, run_.queue.now());
  deployment_.pauses.begin(place);
}

void FaultInjector::resume(Place place) {
  auto events = deployment_.pauses.end(place);
  if (!events) return;
  deployment_.surroundings.scripts.on_resume(place, run_.queue.now());
  run_.log("end of the pause of " + Faults::name_of(place, machines()));
  // A process may see its timers in their original order, or after all input that has arrived.
  if (run_.streams.stream("pauses").below(2) != 0) {
    std::stable_partition(events->begin(), events->end(),
                          [](const Event& event) { return !is_timer(event); });
  }
  for (auto& event : *events) run_.queue.push(run_.queue.now(), std::move(event));
  if (jumped_while_paused_.erase(place) > 0) notify_clock_jump(place);
}

Clock& FaultInjector::clock_of(Place place) {
  return deployment_.is_server(place) ? deployment_.servers.at(place).clock()
                                      : deployment_.clients.at(place).clock();
}

void FaultInjector::jump(Place place, Duration by) {
  clock_of(place).jump(by);
  if (!deployment_.pauses.is_paused(place)) return notify_clock_jump(place);
  jumped_while_paused_.insert(place);
}

void FaultInjector::notify_clock_jump(Place place) {
  if (!is_up(place)) return;
  if (deployment_.safe_start.is_waiting(place)) return deployment_.safe_start.on_clock_jump(place);
  if (deployment_.is_server(place)) return deployment_.servers.at(place).on_clock_jump();
  deployment_.clients.at(place).on_clock_jump();
}

}  // namespace sim
