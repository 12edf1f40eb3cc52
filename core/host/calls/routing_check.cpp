#include "core/host/calls/routing_check.hpp"

#include <algorithm>

namespace host {

bool needs_router(const LocalGroups& groups, const lock::Request& request) {
  if (groups.has_several()) return true;
  if (const auto* watch = watch_in(request))
    return !watch->positions.empty() || lock::group_at(watch->since.value_or(0));
  return has_session_of_unknown_group(groups, request) || is_group_operation(request);
}

bool needs_router(const LocalGroups& groups, const lock::Reply& reply) {
  const auto* kept = base::get_if<lock::KeptAlive>(&reply);
  return groups.has_several() || base::holds_alternative<lock::Elsewhere>(reply) ||
         (kept != nullptr && !kept->visited.empty());
}

bool has_session_of_unknown_group(const LocalGroups& groups, const lock::Request& request) {
  const auto is_unknown = [&](lock::SessionId session) {
    const GroupId owner = lock::owning_group_of(session);
    if (!owner || groups.knows(owner)) return false;
    const auto* placement = groups.first().machine().placement();
    return placement == nullptr || owner > placement->gone;
  };
  const auto* command = sequenced_in(request);
  return is_unknown(session_in(request)) ||
         (command != nullptr && std::ranges::any_of(lock::sessions_in(command->operation), is_unknown));
}

bool is_group_operation(const lock::Request& request) {
  const auto* admin = base::get_if<lock::Admin>(&request);
  const auto* transfer = base::get_if<lock::TransferLeadership>(admin);
  return base::get_if<lock::MoveNames>(admin) != nullptr || (transfer != nullptr && transfer->group);
}

lock::SessionId session_in(const lock::Request& request) {
  const auto* command = base::get_if<lock::Command>(&request);
  if (command == nullptr) return {};
  return base::visit(
      [](const auto& c) {
        if constexpr (requires { c.session; })
          return c.session;
        else if constexpr (requires { c.parent; })
          return c.parent;
        else
          return lock::SessionId();
      },
      *command);
}

}  // namespace host
