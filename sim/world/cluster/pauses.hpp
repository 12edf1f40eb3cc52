// Which machines of a run stand still, what has come for them meanwhile, and which never start again.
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

  // Several pauses may lie on a place.
  void begin(Place place) { ++pauses_[place]; }
  // Nothing while another pause lies on it; then what has come for it meanwhile, in its order.
  std::optional<std::vector<Event>> end(Place place) {
    if (pauses_[place] == 0 || --pauses_[place] > 0) return std::nullopt;
    return std::exchange(held_back_[place], {});
  }
  bool is_paused(Place place) const { return pauses_[place] > 0; }

  void hold_back(Event event) { held_back_[event.actor].push_back(std::move(event)); }
  std::size_t held_back(Place place) const { return held_back_[place].size(); }
  // The process there has ended: what has arrived from outside stays with its machine.
  void forget_timers(Place place) {
    std::erase_if(held_back_[place], [](const Event& event) {
      return event.kind != EventKind::segment && event.kind != EventKind::peer_frame;
    });
  }

  // Nobody starts there again, unless another server moves in.
  void bury(Place place) { buried_.insert(place); }
  void unbury(Place place) { buried_.erase(place); }
  bool is_buried(Place place) const { return buried_.contains(place); }
  // For now, or for ever.
  bool is_stopped(Place place) const { return is_paused(place) || is_buried(place); }

 private:
  std::vector<std::uint32_t> pauses_;          // by place: how many lie on it
  std::vector<std::vector<Event>> held_back_;  // by place
  std::set<Place> buried_;
};

}  // namespace sim
