// What lockctl infers about the script that runs it, from /proc, the environment and the sockets of lease
// renewers. docs/reference/nesting.md has the rules. Only the lease renewer, which is the other end of those
// sockets, includes further headers of this folder.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

#include "core/client/ancestry.hpp"
#include "core/client/types.hpp"

namespace lockctl {

// Returns the sessions and holds that enclose this process, and that it may therefore re-acquire. Entries
// that name no cluster and may belong to `endpoints` are stored under cluster 0.
client::AncestryMap ancestry_of_this_process(const std::vector<std::string>& endpoints);
// Returns client::Config::renewed_here for these ancestries.
std::map<base::ClusterId, std::vector<lock::Token>> tokens_renewed_at(
    const std::vector<std::string>& endpoints, const client::AncestryMap& ancestries);
// Returns true if an ancestor keeps the hold with this token for a subshell that has exited.
bool is_left_by_subshell(lock::Token token);
// Returns whether `process` is a descendant of `above`. Returns nullopt if this process cannot determine
// that, for example because it runs in another container.
std::optional<bool> runs_below(pid_t process, pid_t above);

// Returns Acquire::origin for a request of this process. `watched` is the process of --while-pid.
std::string origin_of(const lock::Acquire& request, std::optional<pid_t> watched);

struct EntryClient {
  std::function<client::Outcome(client::Question)> ask;
  std::function<base::ClusterId()> cluster;  // It is 0 until a server has replied.
  const client::AncestryMap& ancestry;
};
// These send a request for the caller's own entry of the hold. The request must not name an entry.
client::Outcome ask_for_own_entry(const EntryClient& servers, lock::Release request);
client::Outcome ask_for_own_entry(const EntryClient& servers, lock::Downgrade request, bool is_token_given);

}  // namespace lockctl
