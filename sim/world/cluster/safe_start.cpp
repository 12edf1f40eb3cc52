#include "sim/world/cluster/safe_start.hpp"

#include <chrono>
#include <utility>

#include "core/node/writes/epoch.hpp"
#include "sim/world/cluster/strays.hpp"

namespace sim {

void SafeStart::add_machines() {
  for (const auto& server : servers_) {
    auto& random = run_.streams.stream("startup " + std::to_string(server->place() + 1));
    empty_.push_back(
        std::make_unique<EmptyServer>(server->place(), run_.queue, network_, server->clock(), random));
  }
}

void SafeStart::start(Place place) {
  if (is_waiting(place)) return;
  run_.log(server_name(place) + " starts without a store");
  empty_.at(place)->start(settings_of(place), run_.scenario.host_tuning.fragment_bytes);
  if (!image_) image_ = empty_.at(place)->record();
}

void SafeStart::start_restored(Place place, base::ClusterId cluster, startup::PredecessorCheck::Done done) {
  const auto settings = settings_of(place);
  empty_.at(place)->start_restored(settings, run_.scenario.host_tuning.fragment_bytes,
                                   {cluster, {settings.self}, settings.members}, std::move(done));
}

startup::Settings SafeStart::settings_of(Place place) const {
  startup::Settings settings{kClusterName, {}, network_.address_of(place), kClusterName};
  for (const auto& server : servers_) settings.members.push_back(network_.address_of(server->place()));
  if (run_.scenario.clock_tokens) {
    const auto epoch =
        node::epoch_at({}, servers_.at(place).clock().wall_time() - node::kEpochOrigin.time_since_epoch());
    if (epoch) settings.epoch = epoch->value;
  }
  if (placed_.contains(place)) settings.reset_command = "reset";
  return settings;
}

void SafeStart::stop(Place place) {
  if (is_waiting(place)) empty_[place]->stop();
}

std::optional<startup::Placement> SafeStart::deliver(const Event& event) {
  auto& server = *empty_.at(event.actor);
  auto placement = server.deliver(event);
  if (!placement) return std::nullopt;
  server.stop();
  server.erase();
  placed_.insert(event.actor);
  if (!placement->founders.members.empty()) check_founding(event.actor, *placement);
  if (placement->cluster.value - Strays::kFirstCluster < empty_.size())
    run_.status.fail(
        {"raft_invariants", "joined_foreign: " + server_name(event.actor) + " joins another cluster"});
  return placement;
}

void SafeStart::check_founding(Place place, const startup::Placement& placement) {
  const auto fail = [&](const std::string& what) { run_.status.fail({"raft_invariants", what}); };
  if (std::exchange(founded_, placement.cluster).value_or(placement.cluster) != placement.cluster)
    return fail("founded_twice: " + server_name(place) +
                " founds a second cluster, although a volume survives");
  if (placement.founders.members.size() != empty_.size())
    fail("founders_missing: " + server_name(place) + " founds a cluster without some of the listed servers");
}

bool SafeStart::may_lose_volume(Place place) const {
  return emptied_.contains(place) || emptied_.size() + 1 < empty_.size();
}

void SafeStart::keep_only_volume_of(Place place) {
  for (Place other = 0; other < empty_.size(); ++other) emptied_.insert(other);
  emptied_.erase(place);
}

void SafeStart::lose_volume(Place place) {
  empty_.at(place)->erase();
  // The machine is created again from an image of another machine.
  if (image_ && image_->address != network_.address_of(place)) empty_.at(place)->set_record(*image_);
  emptied_.insert(place);
  ++volumes_lost_;
}

std::vector<std::string> SafeStart::unfinished() const {
  std::vector<std::string> lines;
  for (Place place = 0; place < empty_.size(); ++place) {
    if (is_waiting(place)) lines.push_back(server_name(place) + " still waits to found or join the cluster");
  }
  return lines;
}

}  // namespace sim
