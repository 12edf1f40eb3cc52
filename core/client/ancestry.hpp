// Encodes the sessions and holds that a process runs under, as LOCKD_SESSIONS passes them to commands. In
// `9f03a1=12,15 77e2=3,t41`, each cluster id is followed by its sessions, outermost first, and by the tokens
// of detached holds. The id identifies a cluster because its endpoints can be written in several ways.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "core/client/types.hpp"

namespace client {

using AncestryMap = std::map<base::ClusterId, Ancestry>;

// Skips the entries that it cannot parse.
AncestryMap parse_ancestry(std::string_view text);
std::string to_text(const AncestryMap& ancestries);

}  // namespace client
