#include "sim/world/cluster/strays.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace sim {

namespace {
// This is above all cluster ids that forced recoveries and restores reach.
constexpr std::uint64_t kFirstCluster = 10'000;
}  // namespace

void Strays::start(Place place) {
  auto& server = all_[place];
  if (!server) {
    auto config = config_;
    config.cluster = base::ClusterId(kFirstCluster + place);
    config.raft.seed = random_->next();
    server = std::make_unique<Server>(
        place, config, queue_, network_, static_cast<ServerObserver&>(*this), identify_,
        Clock(queue_, Duration(0), 0),
        make_disk(StoreKind::memory, {place, queue_, coverage_, faultless_, *random_}), *random_);
    server->provision(host::NodeId(1), raft::bootstrap(1, {network_.address_of(place)}));
  }
  if (server->is_up()) return;
  count(coverage_, "strays");
  CHECK(!server->start());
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
  if (event.kind == EventKind::reset) return server.on_reset(event.id);
  if (event.kind == EventKind::server_run) return server.on_run();
  if (event.kind == EventKind::server_wake) return (void)server.on_wake(event);
  if (event.kind == EventKind::disk_done) CHECK(!server.on_disk_done());
}

void Strays::noted(Place, host::GroupId, const node::Note& note) {
  const auto* event = base::get_if<lock::Event>(&note);
  if (event && base::holds_alternative<lock::LockGranted>(*event)) count(coverage_, "grants_by_strays");
}

}  // namespace sim
