#include "sim/engine/figures.hpp"

#include <algorithm>

#include "core/base/duration.hpp"

namespace sim {

const Figure* find_figure(std::string_view name) {
  const auto* found =
      std::ranges::find_if(kFigures, [&](const Figure& figure) { return name == figure.name; });
  return found == kFigures.end() ? nullptr : found;
}

std::string figure_text(std::string_view name, std::uint64_t value) {
  const Figure* figure = find_figure(name);
  if (figure == nullptr || figure->kind == FigureKind::count) return std::to_string(value);
  return base::format_duration(std::chrono::milliseconds(value));
}

}  // namespace sim
