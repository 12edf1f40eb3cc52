#include "core/base/size.hpp"

#include <charconv>
#include <utility>

namespace base {

std::optional<std::uint64_t> parse_size(std::string_view text) {
  std::uint64_t number = 0;
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || number > 1ull << 40) return std::nullopt;
  const std::string_view unit(rest, text.data() + text.size());
  const std::pair<std::string_view, unsigned> units[] = {
      {"", 0}, {"B", 0}, {"KiB", 10}, {"MiB", 20}, {"GiB", 30}};
  for (const auto& [name, shift] : units) {
    if (unit == name && number <= (1ull << 40) >> shift) return number << shift;
  }
  return std::nullopt;
}

}  // namespace base
