// Checks whether servers listen at some endpoints. It blocks the calling thread.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "net/tls/security.hpp"

namespace net {

struct PortProbeResult {
  std::string problem;   // a short reason why the probe failed; empty if a server listens
  bool is_full = false;  // the server has reached its limit of clients
  bool is_certificate_refused = false;
};

// Connects to all endpoints in parallel, as a client does. The results are in the order of the endpoints.
std::vector<PortProbeResult> probe_ports(const std::vector<std::string>& endpoints, const Security& security,
                                         base::Duration timeout);

}  // namespace net
