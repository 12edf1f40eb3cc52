// Opens, renews and ends sessions.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

Reply apply(Context& ctx, const OpenSession& request);
Reply apply(Context& ctx, const KeepAlive& request);
Reply apply(Context& ctx, const CloseSession& request);

// Ends the session with its requests, keys and holds. It grants nothing, so that no name goes to another
// session that ends at the same moment. Returns the last request whose provisional grant it confirms, or 0.
Sequence end_session(Context& ctx, SessionId id, EndReason reason);
// Ends the session if this group has it. The end of a remote session is remembered in any case.
void end_and_remember(Context& ctx, SessionId id, EndReason reason);
// Ends a session whose lease has ended. A remote session then ends in its owning group too.
void expire_session(Context& ctx, SessionId id);
// Forgets the replies up to `mark`. A request among them that still waits is withdrawn, because no client
// would learn of its grant.
void acknowledge(Context& ctx, SessionId id, Session& session, Sequence mark);

}  // namespace lock
