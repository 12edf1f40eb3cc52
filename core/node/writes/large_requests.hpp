// The requests with large values that are in uncommitted entries. On a slow link such an entry outlasts its
// client's timeout, and each retry would put another copy on that link.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/api/command.hpp"
#include "core/raft/types.hpp"

namespace node {

class LargeRequests {
 public:
  struct Place {
    raft::Index entry;
    std::size_t command = 0;
  };

  explicit LargeRequests(std::size_t bytes_min) : bytes_min_(bytes_min) {}

  void on_appended(raft::Index entry, const std::vector<lock::Command>& commands);
  void on_applied(raft::Index entry);
  void clear() { requests_.clear(); }
  // Returns the place of an equal request from the same caller, or nullopt.
  std::optional<Place> find_copy(const lock::Sequenced& request) const;

 private:
  std::size_t bytes_min_;
  std::map<std::pair<lock::SessionId, lock::Sequence>, std::pair<Place, lock::Sequenced>> requests_;
};

}  // namespace node
