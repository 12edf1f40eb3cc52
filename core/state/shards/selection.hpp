// Names that leave a Raft group together.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "core/state/machine.hpp"

namespace lock {

struct Machine::Selection {
  std::optional<KeyRange> row = {};
  // Others that are held or waited for together with one of them.
  std::set<std::string, std::less<>> tied = {};

  bool has(std::string_view name) const { return (row && contains(*row, name)) || tied.contains(name); }
};

}  // namespace lock
