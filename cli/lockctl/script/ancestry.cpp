#include <algorithm>

#include "cli/common/environment.hpp"
#include "cli/common/held.hpp"
#include "cli/lockctl/script/announced_holds.hpp"
#include "cli/lockctl/script/hold_notes.hpp"
#include "cli/lockctl/script/renewer_socket.hpp"
#include "cli/lockctl/script/script.hpp"
#include "core/base/parse_integer.hpp"
#include "net/dns/endpoint.hpp"

namespace lockctl {
namespace {

// Returns the session of an outer lockctl that names no cluster, or whose servers do not. It applies only to
// the same endpoints, because elsewhere the number would be another session's.
std::vector<lock::SessionId> parent_without_cluster(const std::vector<std::string>& endpoints,
                                                    const client::AncestryMap& ancestries) {
  const auto number = base::parse_integer<std::uint64_t>(cli::environment("LOCKD_SESSION"));
  if (!number) return {};
  const lock::SessionId parent(*number);
  const bool is_listed = std::ranges::any_of(ancestries, [&](const auto& entry) {
    return std::ranges::find(entry.second.sessions, parent) != entry.second.sessions.end();
  });
  const auto inherited = net::normalize_client_endpoints(cli::environment("LOCKD_ENDPOINTS"));
  if (!parent || is_listed || !inherited || inherited.value() != endpoints) return {};
  return {parent};
}

// Returns the token of a hold that a script acquired itself. The tokens of `lockctl run` are in LOCKD_HELD.
std::vector<lock::Token> shown_by_script() {
  const auto token = cli::parse_token(cli::environment("LOCKD_TOKEN"));
  if (!token || !cli::name_held(cli::environment("LOCKD_HELD"), token.value()).empty()) return {};
  return {lock::Token(token.value())};
}

}  // namespace

client::AncestryMap ancestry_of_this_process(const std::vector<std::string>& endpoints) {
  auto ancestries = client::parse_ancestry(cli::environment("LOCKD_SESSIONS"));
  ancestries[base::ClusterId()] = {parent_without_cluster(endpoints, ancestries), shown_by_script()};
  for (const auto& hold : announced_holds()) {
    auto& tokens = ancestries[hold.cluster].tokens;
    if (std::ranges::find(tokens, hold.token) == tokens.end()) tokens.push_back(hold.token);
  }
  return ancestries;
}

std::vector<lock::Token> detached_holds_above() {
  std::vector<lock::Token> tokens;
  for (const auto& [cluster, ancestry] : ancestry_of_this_process({}))
    tokens.insert(tokens.end(), ancestry.tokens.begin(), ancestry.tokens.end());
  for (const auto& note : plain_notes_above({})) tokens.push_back(note.token);
  return tokens;
}

std::map<base::ClusterId, std::vector<lock::Token>> tokens_renewed_at(
    const std::vector<std::string>& endpoints, const client::AncestryMap& ancestries) {
  // Most commands run under no detached hold, and need not list the sockets.
  if (std::ranges::all_of(ancestries, [](const auto& entry) { return entry.second.tokens.empty(); }))
    return {};
  std::map<base::ClusterId, std::vector<lock::Token>> renewed;
  for (const auto& renewer : RenewerSocket::list()) {
    for (const auto& [cluster, ancestry] : ancestries) {
      if (renewer.is_from(cluster) && renewer.renews_at(endpoints) &&
          std::ranges::count(ancestry.tokens, renewer.token) > 0)
        renewed[cluster].push_back(renewer.token);
    }
  }
  return renewed;
}

void add_plain_holds_beside(const std::vector<std::string>& names, std::uint64_t client,
                            client::AncestryMap& ancestries) {
  for (const auto& note : plain_notes_above(names)) {
    auto& tokens = ancestries[note.cluster].tokens;
    if (note.client == client && std::ranges::count(tokens, note.token) == 0) tokens.push_back(note.token);
  }
}

}  // namespace lockctl
