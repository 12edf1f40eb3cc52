#include "cli/common/short_names.hpp"

#include <algorithm>

namespace cli {

namespace {

bool continues_character(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0) == 0x80;
}

std::size_t common_prefix(const std::string& a, const std::string& b) {
  auto size = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  while (size > 0 && continues_character(a[size])) --size;
  return size;
}

// Leaves out the middle. The first character always stays, because it differs from that of other names.
std::string elided(const std::vector<std::string>& letters, std::size_t most) {
  const bool fits = letters.size() <= most;
  const auto head = fits ? letters.size() : most / 2, tail = fits ? 0 : most - head - 1;
  std::string text;
  for (std::size_t i = 0; i < head; ++i) text += letters[i];
  if (!fits) text += "…";
  for (auto i = letters.size() - tail; i < letters.size(); ++i) text += letters[i];
  return text;
}

}  // namespace

ShortNames::ShortNames(const std::set<std::string>& names) {
  // In sorted order, the prefix that two names share is the shortest of those between them.
  std::map<std::string, std::set<std::size_t>> departures;
  const auto add_departures = [&](auto name, const auto& end) {
    std::set<std::size_t> sizes;
    for (const std::string* previous = nullptr; name != end; previous = &*name++) {
      if (previous) {
        const auto size = common_prefix(*previous, *name);
        sizes.erase(sizes.lower_bound(size), sizes.end());
        sizes.insert(size);
      }
      departures[*name].insert(sizes.begin(), sizes.end());
    }
  };
  add_departures(names.begin(), names.end());
  add_departures(names.rbegin(), names.rend());
  for (const auto& [name, starts] : departures) {
    auto& parts = parts_[name];
    for (std::size_t i = 0; i < name.size(); ++i) {
      if (i == 0 || starts.contains(i)) parts.emplace_back();
      if (parts.back().empty() || !continues_character(name[i])) parts.back().emplace_back();
      parts.back().back() += name[i];
    }
  }
}

std::string ShortNames::fit(const std::string& name, std::size_t letters_max) const {
  const auto& parts = parts_.at(name);
  const auto letters_with = [&](std::size_t part_max) {
    std::size_t sum = 0;
    for (const auto& part : parts) sum += std::min(part.size(), part_max);
    return sum;
  };
  auto part_max = std::max<std::size_t>(2, std::min(letters_max, name.size()));
  while (part_max > 2 && letters_with(part_max) > letters_max) --part_max;
  std::string text;
  for (const auto& part : parts) text += elided(part, part_max);
  return text;
}

}  // namespace cli
