// What happened to the commands and the leases of a run's clients, as the overview and the player show it.
#pragma once

#include <string>
#include <vector>

#include "sim/explain/examine.hpp"

namespace raftsim {

struct ClientMark {
  // The worst comes first.
  enum class Kind : std::uint8_t { harm, lost_lease, failed_exit, exit };

  sim::Time at;
  sim::Place client;  // kNobody for a missed job
  Kind kind;
  std::string label;  // a word or two
  std::string text;   // a sentence that names the client

  bool is_bad() const { return kind != Kind::exit; }
};

// Returns the marks by kind, and then by time.
std::vector<ClientMark> client_marks(const sim::Overview& run);

// Returns at most `count` clients in ascending order. It prefers those in `involved`, then those with the
// worst marks, and then the targets of faults.
std::vector<sim::Place> notable_clients(const sim::Overview& run, const std::vector<sim::Place>& involved,
                                        std::size_t count);

}  // namespace raftsim
