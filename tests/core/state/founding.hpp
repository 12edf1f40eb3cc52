// Further groups for a machine.
#pragma once

#include "core/state/machine.hpp"

namespace lock {

// The first state of one more group, on servers 1 to 3. Its rules are in the outbox of `first`.
inline Machine add_group(Machine& first) {
  const auto applied = first.apply(first.stamp(), {AddGroup{.servers = {NodeId(1), NodeId(2), NodeId(3)}}});
  const auto group = base::get<GroupAdded>(applied.answers.back().reply).group;
  return Machine::founded(group, *first.placement());
}

// Delivers all messages that `from` has for `to`.
inline void deliver_messages(Machine& from, Machine& to) {
  const GroupId sender = from.placement()->self, receiver = to.placement()->self;
  const auto outbox = from.placement()->outboxes.at(receiver);
  to.apply(to.stamp(), {ReceiveMessages{sender, outbox.last - outbox.waiting.size() + 1, outbox.waiting}});
  from.apply(from.stamp(), {AcknowledgeMessages{receiver, outbox.last}});
}

}  // namespace lock
