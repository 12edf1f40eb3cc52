#include "cli/lockctl/cluster/ancestry.hpp"

#include <algorithm>

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/common/join.hpp"
#include "cli/lockctl/cluster/announced_holds.hpp"
#include "core/base/parse_integer.hpp"

namespace lockctl {
namespace {

// That of a lockctl which doesn't tell its cluster, or whose servers don't. Only against the same servers:
// elsewhere its number is another's.
std::vector<lock::SessionId> untold_parent(const std::vector<std::string>& endpoints,
                                           const client::AncestryMap& ancestries) {
  const auto number = base::parse_integer<std::uint64_t>(cli::environment("LOCKD_SESSION"));
  if (!number) return {};
  const lock::SessionId parent(*number);
  const bool is_told = std::ranges::any_of(ancestries, [&](const auto& entry) {
    return std::ranges::find(entry.second.sessions, parent) != entry.second.sessions.end();
  });
  if (!parent || is_told || cli::join(endpoints, ",") != cli::environment("LOCKD_ENDPOINTS")) return {};
  return {parent};
}

// A script's own, of a hold that it took itself: that of a run stands in LOCKD_HELD.
std::vector<lock::Token> shown_by_script() {
  const auto token = cli::parse_token(cli::environment("LOCKD_TOKEN"));
  if (!token || !cli::name_held(cli::environment("LOCKD_HELD"), token.value()).empty()) return {};
  return {lock::Token(token.value())};
}

}  // namespace

client::AncestryMap ancestry_of_this_process(const std::vector<std::string>& endpoints) {
  auto ancestries = client::parse_ancestry(cli::environment("LOCKD_SESSIONS"));
  ancestries[base::ClusterId()] = {untold_parent(endpoints, ancestries), shown_by_script()};
  for (const auto& hold : announced_holds()) {
    auto& tokens = ancestries[hold.cluster].tokens;
    if (std::ranges::find(tokens, hold.token) == tokens.end()) tokens.push_back(hold.token);
  }
  return ancestries;
}

}  // namespace lockctl
