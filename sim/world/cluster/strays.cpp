#include "sim/world/cluster/strays.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/machine/memory_disk.hpp"

namespace sim {

namespace {
// Each stray has its own range of epochs, above those of the cluster's servers.
constexpr std::uint32_t kFirstStrayEpoch = 1U << 30, kEpochsPerStray = 1U << 12;
}  // namespace

Server& Strays::add(Place place, node::Config config, std::unique_ptr<Disk> disk, ServerObserver& observer) {
  config.raft.seed = random_->next();
  auto& server = all_[place];
  CHECK(!server);
  server = std::make_unique<Server>(place, config, queue_, network_, observer, identify_,
                                    Clock(queue_, Duration(0), 0), std::move(disk), *random_);
  server->set_epoch(kFirstStrayEpoch + kEpochsPerStray * added_++);
  return *server;
}

void Strays::start(Place place, const std::string& cluster_name) {
  if (!occupies(place)) {
    auto config = config_;
    config.cluster = base::ClusterId(kFirstCluster + place);
    config.cluster_name = cluster_name;
    add(place, config, make_disk(StoreKind::memory, {place, queue_, coverage_, faultless_, *random_}), *this)
        .provision(host::NodeId(1), raft::bootstrap(1, {network_.address_of(place)}));
  }
  if (is_up(place)) return;
  count(coverage_, "strays");
  CHECK(!all_.at(place)->start());
}

void Strays::start_copy(Place place, node::Config config, Recovered copy, startup::Settings list,
                        ServerObserver& observer) {
  auto disk = std::make_unique<MemoryDisk>(Disk::Made{place, queue_, coverage_, faultless_, *random_});
  disk->restore(std::move(copy));
  auto& server = add(place, std::move(config), std::move(disk), observer);
  server.use_list(std::move(list));
  CHECK(!server.start());
}

void Strays::remove(Place place) {
  stop(place);
  all_.erase(place);
}

void Strays::stop(Place place) {
  if (is_up(place)) all_.at(place)->end(Disk::End::killed);
}

bool Strays::is_up(Place place) const {
  const auto at = all_.find(place);
  return at != all_.end() && at->second->is_up();
}

bool Strays::any_up() const {
  return std::ranges::any_of(all_, [](const auto& stray) { return stray.second->is_up(); });
}

void Strays::deliver(const Event& event) {
  auto& server = *all_.at(event.actor);
  if (event.kind == EventKind::segment && !server.is_up()) return network_.refuse(event.id, event.actor);
  if (!server.is_up() || (event.epoch != 0 && event.epoch != server.epoch())) return;
  (void)server.take_stepped();
  if (event.kind == EventKind::segment) return server.on_segment(event.id, event.bytes);
  if (event.kind == EventKind::peer_frame) return server.on_peer_frame(event);
  if (event.kind == EventKind::reset) return server.on_reset(event.id);
  if (event.kind == EventKind::server_run) return server.on_run();
  if (event.kind == EventKind::server_wake) (void)server.on_wake(event);
  if (server.departure_reason()) return stop(event.actor);
  if (event.kind == EventKind::disk_done) CHECK(!server.on_disk_done());
}

void Strays::noted(Place, host::GroupId, const node::Note& note) {
  const auto* event = base::get_if<lock::Event>(&note);
  if (event && base::holds_alternative<lock::LockGranted>(*event)) count(coverage_, "grants_by_strays");
}

}  // namespace sim
