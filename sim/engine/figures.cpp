#include "sim/engine/figures.hpp"

#include <algorithm>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"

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

namespace {

constexpr std::string_view kExitPrefix = "exit ", kWaitPrefix = "wait ";

}  // namespace

std::string exit_key(const ScriptEnd& end) {
  return std::string(kExitPrefix) + end.end + " " + end.line;
}

std::optional<ScriptEnd> exit_of_key(std::string_view key) {
  const auto space = key.find(' ', kExitPrefix.size());
  if (!key.starts_with(kExitPrefix) || space == std::string_view::npos) return std::nullopt;
  return ScriptEnd{std::string(key.substr(space + 1)),
                   std::string(key.substr(kExitPrefix.size(), space - kExitPrefix.size()))};
}

std::string lower_bound_key(std::string_view name) {
  return "at least " + std::string(name);
}

std::string wait_key(std::uint64_t millis) {
  std::uint64_t unit = 1;
  while (millis / unit >= 1000) unit *= 10;
  return std::string(kWaitPrefix) + std::to_string((millis + unit - 1) / unit * unit);
}

std::optional<std::uint64_t> wait_of_key(std::string_view key) {
  if (!key.starts_with(kWaitPrefix)) return std::nullopt;
  return base::parse_integer<std::uint64_t>(key.substr(kWaitPrefix.size()));
}

void Measured::add_time(const std::string& name, Duration time, Moment start) {
  const auto millis = static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(time).count());
  if (values.contains(name) && values.at(name) >= millis) return;
  values[name] = millis;
  worst[name] = start;
}

Figures Measured::figures() const {
  auto all = values;
  for (const auto& [name, why] : cut_off) {
    const Figure* figure = find_figure(name);
    if (figure != nullptr && figure->kind != FigureKind::count) all[lower_bound_key(name)] = 1;
  }
  return all;
}

void Measured::add_count(const std::string& name, Moment moment) {
  ++values[name];
  counted.push_back({name, moment});
  if (!worst.contains(name) || moment.at < worst.at(name).at) worst[name] = moment;
}

}  // namespace sim
