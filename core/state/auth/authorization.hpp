// Decides whether a command is allowed. The decision is made when the command is applied, so it is the same
// on every replica and a retry of an executed request still gets its stored reply.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

// Returns whether the client may use the session, and sets the current account. An anonymous session and the
// holds that it has acquired pass to the first account that uses it.
bool authenticate(Context& ctx, SessionId id, Session& session, const Identity& by);
// These two set the current account as well.
std::optional<Refused> authorize(Context& ctx, const OpenSession& request);
std::optional<Refused> authorize_operator(Context& ctx, const Identity& by);
// An operation on the caller's own hold or request needs no right, so that a client can always release.
std::optional<Refused> authorize(Context& ctx, const Caller& caller, const Operation& operation);

// Refuses to end another client's hold or request unless the caller may break this name of it. The caller has
// not sent the name, so the refusal has it only if the caller may see it.
std::optional<Refused> authorize_break(Context& ctx, const Caller& caller, const std::string& name);

// Refuses the use of another account's token on the name. From level 3 the refusal is audited.
Refused refuse_foreign_token(Context& ctx, const std::string& name, const base::Bytes& who, Token token);
// Records a refusal in the audit trail, unless that would let one account displace the other entries.
void audit_refusal(Context& ctx, const std::string& name, const base::Bytes& who, Refused refused);

}  // namespace lock
