// Shortens names for labels, and keeps the parts in which they differ from each other.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace cli {

class ShortNames {
 public:
  explicit ShortNames(const std::set<std::string>& names);

  // Requires one of the names. The result is longer than `letters_max` if the differences need more.
  std::string fit(const std::string& name, std::size_t letters_max) const;

 private:
  // A name is split wherever another one departs from it. A part is a list of UTF-8 characters.
  using Part = std::vector<std::string>;
  std::map<std::string, std::vector<Part>> parts_;
};

}  // namespace cli
