#include "cli/raftsim/variation.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"

namespace raftsim {

namespace {

constexpr std::size_t kAxesMax = 2;
constexpr std::size_t kListedValuesMax = 1000;
constexpr std::int64_t kMillisPerSecond = 1000;

std::optional<std::int64_t> parse_signed_millis(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  const auto duration = base::parse_duration(text.substr(is_negative ? 1 : 0));
  if (!duration.ok()) return std::nullopt;
  const auto millis = std::chrono::duration_cast<std::chrono::milliseconds>(duration.value());
  if (millis != duration.value()) return std::nullopt;
  return is_negative ? -millis.count() : millis.count();
}

std::optional<std::int64_t> value_on(const Axis& axis, std::string_view text) {
  if (axis.is_duration) return parse_signed_millis(text);
  const auto number = base::parse_integer<std::int64_t>(text);
  const bool fits = number && *number >= -sim::kSearchedMagnitudeMax && *number <= sim::kSearchedMagnitudeMax;
  return fits ? number : std::nullopt;
}

// Durations are searched to the second, or as much finer as gives the range ten steps.
std::int64_t step_of_millis(std::int64_t width) {
  auto step = kMillisPerSecond;
  while (step > 1 && width < 10 * step) step /= 10;
  return step;
}

// Other values may have two dots too, as ../lockd.toml does.
bool is_meant_as_range(const std::string& text) {
  return text.find("..") != std::string::npos && text.find_first_of("-0123456789") == 0;
}

base::Result<Axis> parse_range_axis(const sim::VariedSetting& option) {
  const auto& text = option.value;
  Axis axis{option.path, {}};
  axis.is_duration = text.find_first_not_of("-.0123456789") != std::string::npos;
  const auto dots = text.find("..");
  const auto first = value_on(axis, text.substr(0, dots)), last = value_on(axis, text.substr(dots + 2));
  if (!first || !last || first == last)
    return base::Error{
        "a range needs two different integers or durations in whole milliseconds, such as 1..9 or 5s..2m; "
        "list other values with commas"};
  const auto [low, high] = std::minmax(*first, *last);
  axis.range = {low, high, axis.is_duration ? step_of_millis(high - low) : 1};
  axis.values = {axis.text_of(low), axis.text_of(high)};
  return axis;
}

base::Result<Axis> parse_list_axis(const sim::VariedSetting& option) {
  const auto& text = option.value;
  Axis axis{option.path, {}};
  for (std::size_t begin = 0; begin <= text.size();) {
    const auto end = std::min(text.find(',', begin), text.size());
    const auto value = text.substr(begin, end - begin);
    if (std::ranges::count(axis.values, value) > 0) return base::Error{"'" + value + "' is listed twice"};
    if (axis.values.size() == kListedValuesMax)
      return base::Error{"a list has at most " + std::to_string(kListedValuesMax) + " values"};
    axis.values.push_back(value);
    begin = end + 1;
  }
  return axis;
}

// Returns every combination of the values of all axes except `omitted`, which may be null.
std::vector<sim::VariedSettings> combinations_of(const std::vector<Axis>& axes, const Axis* omitted) {
  std::vector<sim::VariedSettings> variants(1);
  for (const auto& axis : axes) {
    if (&axis == omitted) continue;
    for (const auto& shorter : std::exchange(variants, {})) {
      for (const auto& value : axis.values) variants.emplace_back(shorter).push_back({axis.path, value});
    }
  }
  return variants;
}

}  // namespace

std::string Axis::text_of(std::int64_t value) const {
  if (!is_duration) return std::to_string(value);
  return value % kMillisPerSecond == 0 ? std::to_string(value / kMillisPerSecond) + "s"
                                       : std::to_string(value) + "ms";
}

sim::VerdictsByValue Search::verdicts() const {
  sim::VerdictsByValue verdicts;
  for (const auto& [value, results] : runs) verdicts[value] = results->verdict();
  return verdicts;
}

const Axis* Variation::searched() const {
  const auto found = std::ranges::find_if(axes, [](const Axis& axis) { return axis.range.has_value(); });
  return found == axes.end() ? nullptr : &*found;
}

std::vector<sim::VariedSettings> Variation::first_variants() const {
  return combinations_of(axes, nullptr);
}

std::vector<sim::VariedSettings> Variation::next_variants(const std::vector<sim::Results>& all) const {
  std::vector<sim::VariedSettings> variants;
  for (const auto& search : searches(all)) {
    const auto& axis = *search.axis;
    for (const auto value : sim::values_to_try(*axis.range, search.verdicts())) {
      auto& variant = variants.emplace_back(search.others);
      variant.insert(variant.begin() + (&axis - axes.data()), {axis.path, axis.text_of(value)});
    }
  }
  return variants;
}

std::vector<Search> Variation::searches(const std::vector<sim::Results>& all) const {
  const auto* axis = searched();
  if (axis == nullptr) return {};
  std::vector<Search> searches;
  for (auto& others : combinations_of(axes, axis)) searches.push_back({axis, std::move(others)});
  for (const auto& results : all) {
    auto settings = sim::settings_in(results.scenario.varied);
    const auto own = settings.begin() + (axis - axes.data());
    const auto value = value_on(*axis, own->value).value();
    settings.erase(own);
    std::ranges::find(searches, settings, &Search::others)->runs[value] = &results;
  }
  return searches;
}

base::Result<sim::VariedSettings> parse_settings(const std::vector<std::string>& options) {
  sim::VariedSettings settings;
  for (const auto& option : options) {
    const auto equals = option.find('=');
    if (equals == std::string::npos || equals == 0 || option.find('\n') != std::string::npos)
      return base::Error{"--vary " + option +
                         ": expected PATH=VALUE on one line, such as workload[0].ttl=15s"};
    const auto path = option.substr(0, equals);
    if (std::ranges::count(settings, path, &sim::VariedSetting::path) > 0)
      return base::Error{"--vary names " + path + " twice; give each setting one option"};
    settings.push_back({path, option.substr(equals + 1)});
  }
  return settings;
}

base::Result<Variation> parse_variation(const std::vector<std::string>& options) {
  const auto settings = parse_settings(options);
  if (!settings.ok()) return settings.failure();
  if (options.size() > kAxesMax)
    return base::Error{"--vary can be given at most twice; change the other settings in the file"};
  Variation variation;
  for (const auto& option : settings.value()) {
    auto axis = is_meant_as_range(option.value) ? parse_range_axis(option) : parse_list_axis(option);
    const auto where = "--vary " + option.text() + ": ";
    if (!axis.ok()) return base::Error{where + axis.error()};
    if (axis->range && variation.searched() != nullptr)
      return base::Error{where +
                         "only one setting can have a range; list the values of the other with commas"};
    variation.axes.push_back(std::move(axis).value());
  }
  return variation;
}

}  // namespace raftsim
