// Tracks which machines are paused, the events that wait for them, and the machines that never restart.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/engine/event_queue.hpp"

namespace sim {

class Pauses {
 public:
  explicit Pauses(std::uint32_t places) : pauses_(places), held_back_(places) {}

  // Pauses of one machine may overlap.
  void begin(Place place) { ++pauses_[place]; }
  // Returns the events that were held back, in order, or nullopt while another pause is active.
  std::optional<std::vector<Event>> end(Place place) {
    if (pauses_[place] == 0 || --pauses_[place] > 0) return std::nullopt;
    return std::exchange(held_back_[place], {});
  }
  bool is_paused(Place place) const { return pauses_[place] > 0; }

  void hold_back(Event event) { held_back_[event.actor].push_back(std::move(event)); }
  std::size_t held_back(Place place) const { return held_back_[place].size(); }
  // Drops the events of a process that has ended. Input from the network stays with its machine.
  void forget_timers(Place place) {
    std::erase_if(held_back_[place], [](const Event& event) {
      return event.kind != EventKind::segment && event.kind != EventKind::peer_frame;
    });
  }

  // A dead machine does not restart until a new server joins on it.
  void set_dead(Place place) { dead_.insert(place); }
  void revive(Place place) { dead_.erase(place); }
  bool is_dead(Place place) const { return dead_.contains(place); }
  bool is_stopped(Place place) const { return is_paused(place) || is_dead(place); }

 private:
  std::vector<std::uint32_t> pauses_;          // by place: how many are active
  std::vector<std::vector<Event>> held_back_;  // by place
  std::set<Place> dead_;
};

}  // namespace sim
