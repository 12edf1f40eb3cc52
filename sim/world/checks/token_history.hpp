// Fencing tokens over clusters that follow one another: whoever is granted a lock has a higher one than
// anybody before.
#pragma once

#include <algorithm>

#include "core/api/types.hpp"

namespace sim {

class TokenHistory {
 public:
  // Another cluster goes on from a log, or a backup, with tokens up to `last`.
  void refounded(lock::Token last) {
    in_log_ = last;
    before_ = newest_;
  }
  // A server tells of a grant; of one in the log it goes on from it may tell again. Answers whether the token
  // may be the grant's.
  bool told(lock::Token token) {
    newest_ = std::max(newest_, token);
    return token <= in_log_ || token > before_;
  }

 private:
  lock::Token newest_;
  lock::Token before_;  // of all former clusters the newest
  lock::Token in_log_;
};

}  // namespace sim
