#include "sim/world/record/state_watch.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "core/base/overload.hpp"
#include "sim/engine/fault_overlaps.hpp"

namespace sim {

using base::Overload;

namespace {

std::uint32_t phases_leading(const raft::Leader& leader) {
  std::uint32_t phases = 0;
  if (leader.transfer) phases |= phase::transferring;
  const auto installs = [](const auto& peer) {
    return base::holds_alternative<raft::Installing>(peer.second.stage());
  };
  if (std::any_of(leader.peers.begin(), leader.peers.end(), installs)) phases |= phase::sending;
  return phases;
}

Part part_of(const raft::Raft& raft) {
  return base::visit(Overload{[&](const raft::Follower&) {
                               const auto* self = raft.configuration().find(raft.self());
                               const bool learns = self && self->suffrage == raft::Suffrage::learner;
                               return learns ? Part::learner : Part::follower;
                             },
                             [](const raft::PreCandidate&) { return Part::pre_candidate; },
                             [](const raft::Candidate&) { return Part::candidate; },
                             [](const raft::Leader&) { return Part::leader; }},
                    raft.role());
}

}  // namespace

StateWatch::StateWatch(Watched watched, std::uint32_t machines)
    : watched_(watched),
      last_(machines),
      touches_(machines),
      epochs_(machines),
      committed_at_start_(machines) {}

State StateWatch::state_of(const Server& server) const {
  return pack(sim::part_of(last_[server.place()]), phases_of(server), touches_[server.place()]);
}

std::uint32_t StateWatch::phases_of(const Server& server) const {
  const auto& raft = server.node().raft();
  std::uint32_t phases = 0;
  if (const auto* leader = base::get_if<raft::Leader>(&raft.role())) {
    phases |= phases_leading(*leader);
    if (!raft.commit_is_current()) phases |= phase::unproven;
  }
  if (raft.receives_snapshot()) phases |= phase::installing;
  if (!raft.reads().empty()) phases |= phase::reading;
  if (raft.configuration().is_joint()) phases |= phase::joint;
  if (raft.log().last_index() < watched_.membership.committed()) phases |= phase::behind;
  if (raft.commit() < committed_at_start_[server.place()]) phases |= phase::recovering;
  return phases;
}

// Which faults touch each server. A server that starts or ends has another epoch; what else may change does
// so in the world's own events, after which all is looked at `anew`.
void StateWatch::follow_touches(bool anew) {
  auto changes = watched_.network.changes();
  for (const auto& server : watched_.servers) changes += server->epoch();
  if (!anew && changes == seen_) return;
  seen_ = changes;
  std::uint32_t down = 0;
  std::uint32_t paused = 0;
  std::uint32_t settled = 0;
  for (const auto& server : watched_.servers) {
    if (!server->id()) continue;
    ++settled;
    down += server->is_up() ? 0 : 1;
    paused += watched_.pauses.is_paused(server->place()) ? 1 : 0;
  }
  for (const auto& server : watched_.servers) {
    const auto place = server->place();
    std::uint32_t apart = 0;
    bool lossy = false;
    for (const auto& other : watched_.servers) {
      const bool cut =
          watched_.network.is_cut(place, other->place()) || watched_.network.is_cut(other->place(), place);
      if (other != server && other->id() && cut) ++apart;
      const auto& link = watched_.network.link(place, other->place());
      lossy |= watched_.network.loss_ppm(place, other->place()) > 0 || link.dup > 0 || link.reorder > 0 ||
               link.corrupt > 0;
    }
    std::uint32_t touches = lossy ? touch::lossy_network : 0u;
    if (apart > 0) touches |= apart + 1u >= settled ? touch::cut_off : touch::cut_off_partly;
    if (watched_.pauses.is_paused(place)) touches |= touch::paused;
    if (down > (server->is_up() ? 0u : 1u)) touches |= touch::others_down;
    if (paused > (watched_.pauses.is_paused(place) ? 1u : 0u)) touches |= touch::others_paused;
    const auto drift = std::abs(server->clock().drift_ppm());
    if (drift > 0) touches |= drift <= watched_.drift_bound_ppm ? touch::clock_within : touch::clock_beyond;
    const auto& troubles = server->disk().troubles();
    if (troubles.slow.active > 0) touches |= touch::disk_slow;
    if (troubles.fail_reads.active + troubles.fail_writes.active + troubles.fail_syncs.active +
            troubles.full.active > 0)
      touches |= touch::disk_failing;
    if (watched_.crowd.is_active()) touches |= touch::overload;
    touches_[place] = touches;
  }
}

void StateWatch::look(const Server& server) {
  if (!server.id()) return;
  follow_touches(false);
  const auto place = server.place();
  const bool up = server.is_up();
  if (std::exchange(epochs_[place], server.epoch()) != server.epoch())
    committed_at_start_[place] = watched_.membership.committed();
  const auto state =
      pack(up ? part_of(server.node().raft()) : Part::down, up ? phases_of(server) : 0, touches_[place]);
  if (state == last_[place]) return;
  last_[place] = state;
  states_.add(state);
  std::uint32_t met = 0;
  for (const auto last : last_) {
    const auto part = sim::part_of(last);
    const auto phases = sim::phases_of(last);
    const bool stands = part == Part::pre_candidate || part == Part::candidate;
    if (stands || (phases & phase::unproven) != 0) met |= meeting::election;
    if ((phases & phase::joint) != 0) met |= meeting::joint;
    if ((phases & (phase::sending | phase::installing)) != 0) met |= meeting::snapshot;
    if ((phases & phase::transferring) != 0) met |= meeting::transfer;
  }
  met_ = met;
}

void StateWatch::look_at_all() {
  follow_touches(true);
  for (const auto& server : watched_.servers) look(*server);
}

}  // namespace sim
