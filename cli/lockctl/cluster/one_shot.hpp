// Support for verbs that send one request and print the reply.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/common/exit_code.hpp"
#include "cli/lockctl/args/global.hpp"
#include "cli/lockctl/cluster/client.hpp"

namespace lockctl {

struct OneShot {
  std::string doing;  // as for ClusterClient
  client::Question question;
  std::optional<base::Duration> within = {};  // defaults to Global::timeout
  lock::Consistency consistency = lock::Consistency::linearizable;
  std::optional<int> refused_code = {};  // The default is the exit code of the refusal's class.
  std::string late = {};                 // the timeout message if the servers are known to be reachable
  std::string refusal_context = {};      // precedes the text of a refusal
};
// Sends the request, closes any session and passes the reply to `on_reply`, which returns the exit code.
// Refused and SessionExpired are reported as errors instead, with `refused_code` and 125. A missing reply is
// an error too: 124 if the request was certainly not applied in time, 120 if the outcome is unknown.
int request_once(const Global& global, const OneShot& request,
                 const std::function<int(const lock::Reply&)>& on_reply);
// Does the same through a client that the caller may have used already.
int request_once(const Global& global, const OneShot& request, ClusterClient& cluster,
                 const std::function<int(const lock::Reply&)>& on_reply);

// Handles the outcome of a request that was already sent through `cluster`, in the same way.
int conclude(const Global& global, const OneShot& request, ClusterClient& cluster,
             const client::Outcome& outcome, const std::function<int(const lock::Reply&)>& on_reply);

// Only prints the error for a missing reply, a refusal, an expired session or an unexpected reply.
void report_failure(const Global& global, const OneShot& request, const ClusterClient& cluster,
                    const client::Outcome& outcome, int code);

// Reads the state that an administrative request is about to change, so that the change can be reported. It
// prints nothing and gives up soon, because that request reports any fault itself.
std::optional<lock::Reply> read_before_change(const Global& global, const client::Question& question);
std::optional<lock::Members> read_members_before_change(const Global& global);

// Reports a reply of the wrong type and returns the exit code.
int unexpected(const lock::Reply& reply);

}  // namespace lockctl
