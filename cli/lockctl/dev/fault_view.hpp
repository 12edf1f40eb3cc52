// Presents a network fault of the local cluster to the user.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "cli/lockctl/cluster/dev_fault.hpp"

namespace lockctl {

// Both include the time that is left.
std::string fault_text(const DevFault& fault);
nlohmann::json fault_json(const DevFault& fault);

}  // namespace lockctl
