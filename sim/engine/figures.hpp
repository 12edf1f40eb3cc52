// What the clients of one run have experienced, in the terms of a scenario's author.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/engine/coverage.hpp"

namespace sim {

// How the values of several seeds are combined.
enum class FigureKind : std::uint8_t { count, median_time, longest_time };

struct Figure {
  const char* name;   // in scenarios and in JSON
  const char* label;  // in text
  FigureKind kind;
  bool is_harm = true;  // The highest value is the worst one.
};

inline constexpr std::array kFigures{
    Figure{"locks_granted", "locks granted", FigureKind::count, false},
    Figure{"leases_lost", "leases lost", FigureKind::count},
    Figure{"commands_killed", "commands killed", FigureKind::count},
    Figure{"jobs_doubled", "jobs doubled", FigureKind::count},
    Figure{"jobs_missed", "jobs missed", FigureKind::count},
    Figure{"median_wait", "median wait", FigureKind::median_time},
    Figure{"longest_wait", "longest wait", FigureKind::longest_time},
    Figure{"longest_unanswered", "longest unanswered", FigureKind::longest_time}};

// The values by the figures' names. A time is in milliseconds. A value is absent if nothing was measured.
using Figures = Coverage;

// Returns null if there is no such figure.
const Figure* find_figure(std::string_view name);
// Formats a value of a figure or of a counter.
std::string figure_text(std::string_view name, std::uint64_t value);

// The range that a scenario expects of a figure or a counter in every seed.
struct Bound {
  std::string name;
  std::optional<std::uint64_t> least, most;
};

}  // namespace sim
