// The latest requests with large values. On a slow link such an entry can outlast its client's timeout, and
// each retry would put another copy on that link.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/api/request.hpp"
#include "core/raft/types.hpp"
#include "core/state/parts/applied.hpp"

namespace node {

class LargeRequests {
 public:
  struct Copy {
    lock::Sequenced request;
    raft::Index entry;
    std::size_t command = 0;                // its position in that entry
    std::optional<lock::Reply> reply = {};  // nullopt until the entry is applied
  };

  explicit LargeRequests(std::size_t bytes_min) : bytes_min_(bytes_min) {}

  void on_appended(raft::Index entry, const lock::CommandRefs& commands);
  // Keeps the replies that are final and report a success, and forgets the other requests of the entry.
  void on_applied(raft::Index entry, const std::vector<lock::Answer>& answers);
  void clear() { copies_.clear(); }
  // Returns an equal request from the same caller, or null.
  const Copy* find(const lock::Sequenced& request) const;

 private:
  std::size_t bytes_min_;
  std::map<std::pair<lock::SessionId, lock::Sequence>, Copy> copies_;
};

}  // namespace node
