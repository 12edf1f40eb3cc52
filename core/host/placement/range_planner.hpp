// Decides which groups are split and which are merged.
#pragma once

#include "core/host/placement/round.hpp"

namespace host {

class RangePlanner {
 public:
  // Resumes an interrupted move of the keys. Requests for keys of two groups wait until that is complete.
  void finish_key_move(Round& round);
  static void split_and_merge(Round& round);

 private:
  // While the keys are in several groups, this is the last step of their move and when it was first seen.
  std::optional<std::pair<lock::Directory::Arrival, Instant>> key_move_;
};

}  // namespace host
