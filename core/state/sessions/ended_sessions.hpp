// Spreads the end of a session over the groups, and remembers it while a group could still execute a request.
//
// The end of a session drops the replies by which a late copy of a request is recognized. Messages are
// ordered only between two groups, so a name could meet an active copy of the session that has not ended yet,
// and the request would be applied again. From level 4 these steps prevent that:
//
// 1. A group that ends the session keeps an EndedSession, so that no import revives the session there. Before
//    it exports names that the session has used, it reports the end to their new owner, which does the same.
// 2. The owning group asks for a confirmation wherever it has sent an active copy. Each of those groups does
//    the same, and confirms its first request when all have replied. It confirms further requests at once.
//    This is the termination detection of Dijkstra and Scholten (1980).
// 3. With the last confirmation, no active copy is left in a group or in transit. RemoteSessionEnded then
//    follows every export and report, and removes the inactive copies and each EndedSession. A group ignores
//    further reports and inactive copies for a while, or they could circulate ahead of that message.
//
// The owning group begins with the last step if it has sent no active copy, and always below level 4. At
// those levels only an expiry is remembered.
#pragma once

#include <vector>

#include "core/state/parts/context.hpp"

namespace lock {

using Registrations = std::vector<SessionRegistration>;

// Informs the groups in which a session that has just ended here is registered. The reply waits for those in
// which it is active.
void announce_end(Context& ctx, SessionId id, const Session& session, EndReason reason);
// Keeps an EndedSession without informing any group yet. An existing one keeps its reason.
void remember_end(Context& ctx, SessionId id, const Registrations& registrations, EndReason reason);
// Has no effect unless the end is remembered.
void add_used_names(Context& ctx, SessionId id, const UsedNames& names);
// Answers a request for a confirmation, now or when further groups have replied. The session must have ended.
void confirm_end(Context& ctx, SessionId id, GroupId asked_by);
void receive(Context& ctx, const SessionEndConfirmed& message);
// Passes the message on if the session is remembered.
void forget_end(Context& ctx, const RemoteSessionEnded& message);
bool is_forgotten(const Context& ctx, SessionId id);

// Reports the ends of the sessions that may have used the selected names, unless `to` has been told. Returns
// false if one step of a move is not enough for that.
bool report_ends(Context& ctx, const Selection& selection, GroupId to);

}  // namespace lock
