// Records a client's requests for keys as `txn` lines of a history (history.hpp).
#pragma once

#include <string>
#include <vector>

#include "core/history/history.hpp"

namespace client {

// Returns the lines of a Transaction or a GetKeys, without newlines. Other requests have none, and neither do
// those that constrain no history. A condition on a revision is recorded as one on the key's existence.
std::vector<std::string> transaction_lines(const Recorded& recorded);

}  // namespace client
