// Whether anybody listens somewhere, on the calling thread.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "net/tls/security.hpp"

namespace net {

struct Knocked {
  std::string problem;   // why nobody there could be spoken with, in a few words; empty: somebody listens
  bool is_full = false;  // of clients
};

// At all of them at once, as a client does; of each in their order.
std::vector<Knocked> knock(const std::vector<std::string>& endpoints, const Security& security,
                           base::Duration within);

}  // namespace net
