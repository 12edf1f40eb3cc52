// The search domains of resolv.conf(5). Recent versions of c-ares do not reveal those that they have read.
#pragma once

#include <string>
#include <vector>

namespace net {

// Returns the names to query for `name`, in order. This applies "search", "domain" and "ndots" of the file,
// the variables LOCALDOMAIN and RES_OPTIONS, and by default the domain of this machine's name.
std::vector<std::string> names_to_query(const std::string& name, const std::string& resolv_conf);

}  // namespace net
