// What calls need for the clients and servers of earlier releases. The search for the name in a request of
// 0.1.0 is a stage of routing (routing/legacy_clients.hpp).
#pragma once

#include <optional>

#include "core/host/calls/call.hpp"
#include "core/host/replicas/local_groups.hpp"

namespace host {

// Makes a reply one that the call's client can decode and use correctly.
void adapt_reply(const LocalGroups& groups, Call& call, lock::Reply& reply);

// Returns the refusal of a request that would have to be forwarded to a leader that runs 0.1.0.
std::optional<lock::Refused> refuse_forwarding(const LocalGroups& groups, const lock::Request& request);
// Returns true if the call may have to go to a server that cannot even decode it.
bool is_too_new(const LocalGroups& groups, const Call& call);

}  // namespace host
