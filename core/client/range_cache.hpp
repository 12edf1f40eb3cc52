// A client's copy of the map: as much of it as servers have told, where a request took a detour. A wrong
// entry costs a detour and nothing else.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/group_map.hpp"

namespace client {

class RangeCache {
 public:
  // Replaces the entries that it overlaps, unless one of them is from a later version of the map.
  void note(const lock::Location& location);
  void forget(const std::string& server);

  bool empty() const { return by_first_.empty(); }
  // Empty: it isn't known.
  std::string_view server_of(std::string_view name) const;
  // In the order of their names.
  std::vector<lock::Location> locations() const;

 private:
  std::map<std::string, lock::Location, std::less<>> by_first_;  // no two overlap
};

}  // namespace client
