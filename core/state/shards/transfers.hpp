// The parts of the source and the destination in a recorded move (recorded_moves.hpp). The source's leader
// proposes each step, once the message of the previous one has been acknowledged.
//
//   copying    The source sends copies of its records and keys, and keeps serving them. It notes which ones
//              change, and sends those again. The destination stores the copies, but does not own them.
//   switching  One message carries the ownership, the locks and the last changes. If those exceed the size of
//              a step, the range is switched in several parts.
//   cleaning   The source erases its copies and tells the destination, which erases those that it has not
//              come to own and tells the first group.
//
// A move that is aborted before its first switch goes straight to cleaning.
#pragma once

#include "core/state/parts/context.hpp"

namespace lock {

void receive(Context& ctx, const MoveStarted& message);
void receive(Context& ctx, const MoveAborted& message);
void receive(Context& ctx, const RangeCopied& message);
void receive(Context& ctx, const CopiesEnded& message);
Reply apply(Context& ctx, const ContinueMove& request);
// Returns the message that the step would send if it switches names, or null.
std::shared_ptr<const GroupMessage> preview_switch(const State& state, const ContinueMove& request);

}  // namespace lock
