// Writes the transactions of simulated clients in the form that `raftsim check` reads.
#pragma once

#include <string>

#include "sim/check/history/history.hpp"

namespace sim {

// Every operation must be a check::Txn. Each line ends with a newline.
std::string transaction_lines(const check::History& transactions);

}  // namespace sim
