// Caches the parts of the group map that servers have reported with forwarded requests. A wrong entry costs
// only another forwarded request.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/group_map.hpp"

namespace client {

class RangeCache {
 public:
  // A full cache is cleared.
  explicit RangeCache(std::size_t capacity) : capacity_(capacity) {}

  // Replaces the entries that it overlaps, unless one of them is from a later version of the map.
  void note(const lock::Location& location);
  void forget(const std::string& server);
  void clear() { by_first_.clear(); }

  bool empty() const { return by_first_.empty(); }
  // Returns an empty text if the server is unknown.
  std::string_view server_of(std::string_view name) const;
  // Returns the entries sorted by name.
  std::vector<lock::Location> locations() const;

 private:
  std::size_t capacity_;
  std::map<std::string, lock::Location, std::less<>> by_first_;  // no two overlap
};

}  // namespace client
