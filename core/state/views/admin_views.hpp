// The replies to queries about the audit trail, the access rules and a request's whereabouts.
#pragma once

#include "core/state/parts/state.hpp"

namespace lock {

AuditTrail view_audit(const State& state, const GetAudit& query, LogTime now);
// Only an administrator of the cluster sees the rules and keys of other accounts.
PolicyView view_policy(const State& state, const Identity& by, LogTime now);

}  // namespace lock
