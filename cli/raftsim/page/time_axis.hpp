// Maps the times of a run to x positions. The order is kept, idle periods are compressed, and events are
// spaced widely enough for their labels.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/engine/event_queue.hpp"

namespace raftsim {

// Formats a time as `raftsim replay` does: "4.019714s".
std::string time_text(sim::Time time);

class TimeAxis {
 public:
  // Times outside the range are clamped to it.
  TimeAxis(sim::Time from, sim::Time to);

  void add(sim::Time moment);
  // Adds both times, at least `width` pixels apart.
  void add(sim::Time from, sim::Time to, int width);
  // Computes the positions after the last add(). The axis is stretched to at least `width_min`.
  void lay(int width_min);

  int x(sim::Time time) const;
  int width() const { return places_.back().second; }
  sim::Time from() const { return from_; }
  sim::Time to() const { return to_; }
  // The positions are sorted by time, and time is linear between two of them.
  const std::vector<std::pair<sim::Time, int>>& places() const { return places_; }

 private:
  struct Span {
    sim::Time from;
    sim::Time to;
    int width;
  };
  sim::Time within(sim::Time time) const;

  sim::Time from_;
  sim::Time to_;
  std::vector<std::pair<sim::Time, int>> places_;
  std::vector<Span> spans_;
};

}  // namespace raftsim
