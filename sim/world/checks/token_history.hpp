// Checks fencing tokens across successive clusters: each grant has a higher token than all earlier ones.
#pragma once

#include <algorithm>

#include "core/api/types.hpp"

namespace sim {

class TokenHistory {
 public:
  // A new cluster continues from a log or a backup that has tokens up to `last`.
  void on_new_cluster(lock::Token last) {
    in_log_ = last;
    before_ = newest_;
  }
  // Returns whether a grant may have this token. A server may report a grant of the inherited log again.
  bool accept(lock::Token token) {
    newest_ = std::max(newest_, token);
    return token <= in_log_ || token > before_;
  }

 private:
  lock::Token newest_;
  lock::Token before_;  // the newest of all former clusters
  lock::Token in_log_;
};

}  // namespace sim
