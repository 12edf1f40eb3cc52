// What a client saw of keys, as lines of a history: operation `txn` of history.hpp.
#pragma once

#include <string>
#include <vector>

#include "core/history/history.hpp"

namespace client {

// Of a Transaction or a GetKeys, without their newlines; none of anything else, nor of what constrains no
// history. What only a revision tells is left out. For each key that may go by itself a line follows that
// erases it, from when on it may be gone, or never.
std::vector<std::string> transaction_lines(const Recorded& recorded);

}  // namespace client
