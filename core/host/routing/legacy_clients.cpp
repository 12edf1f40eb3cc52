#include "core/host/routing/legacy_clients.hpp"

#include <algorithm>
#include <utility>

namespace host {
namespace {

// Returns the acquire to which the command refers without a name, or 0.
lock::Sequence unnamed_acquire(const lock::Sequenced& command) {
  return base::visit(
      [](const auto& operation) {
        if constexpr (requires { operation.acquire; })
          return operation.name.empty() ? operation.acquire : lock::Sequence();
        else
          return lock::Sequence();
      },
      command.operation);
}

void submit_named(RoutedCall& call, const std::string& name) {
  auto& command = base::get<lock::Sequenced>(base::get<lock::Command>(call.request()));
  base::visit(
      [&](auto& operation) {
        if constexpr (requires { operation.acquire; }) operation.name = name;
      },
      command.operation);
  call.submit(name.empty() ? call.owner_of(command.session) : call.owner_of(name));
}

// Queries the groups that know the session one after another.
struct NameSearch {
  lock::FindRequest query;
  std::vector<GroupId> groups;
  std::size_t next = 0;
  std::optional<GroupId> in_transit_from = {};
  bool is_second_pass = false;
};

void continue_search(RoutedCall& call, NameSearch search);

void begin_search(RoutedCall& call) {
  const auto& command = *lock::command_in<lock::Sequenced>(call.request());
  continue_search(call, {{command.session, unnamed_acquire(command)}, {call.owner_of(command.session)}});
}

// A renewal is answered once the session's holds have arrived. The request must not fail instead: the client
// would also repeat the CloseSession that follows it, and conclude from the reply that its session had
// expired.
void search_again_after_transit(RoutedCall& call, GroupId from) {
  if (!call.retry()) return;
  call.side_request(
      from, lock::Command(lock::KeepAlive{lock::command_in<lock::Sequenced>(call.request())->session}),
      call.by(), [&call](const lock::Reply&) { begin_search(call); });
}

void continue_search(RoutedCall& call, NameSearch search) {
  if (search.next == search.groups.size()) {
    if (search.in_transit_from) return search_again_after_transit(call, *search.in_transit_from);
    const auto own = lock::command_in<lock::Sequenced>(call.request())->sequence;
    if (search.query.sequence == own) return call.submit(search.groups.front());
    // The hold may have moved to a group that had already replied. If the second pass fails too, an earlier
    // attempt of this command may have ended the acquire. Its group then has the stored reply.
    if (std::exchange(search.is_second_pass, true) || search.groups.size() == 1) search.query.sequence = own;
    search.next = 0;
  }
  const GroupId group = search.groups[search.next++];
  call.side_request(group, lock::Query(search.query), server_identity(),
                    [&call, search, group](const lock::Reply& reply) mutable {
                      const auto* found = base::get_if<lock::RequestFound>(&reply);
                      if (found == nullptr) return call.reply(lock::NotLeader{});
                      if (!found->name.empty()) return submit_named(call, found->name);
                      for (const GroupId other : found->visited) {
                        if (std::ranges::count(search.groups, other) == 0 && !call.is_removed(other))
                          search.groups.push_back(other);
                      }
                      if (found->is_in_transit) search.in_transit_from = group;
                      continue_search(call, std::move(search));
                    });
}

}  // namespace

bool lacks_lock_name(const lock::Request& request) {
  const auto* command = lock::command_in<lock::Sequenced>(request);
  return command != nullptr && unnamed_acquire(*command);
}

void submit_with_lock_name(RoutedCall& call) {
  const auto& command = *lock::command_in<lock::Sequenced>(call.request());
  const auto acquire = unnamed_acquire(command);
  for (const auto& [number, other] : call.calls_of_connection()) {
    const auto* candidate = lock::command_in<lock::Sequenced>(other->request);
    if (candidate != nullptr && candidate->session == command.session && candidate->sequence == acquire)
      return submit_named(call, lock::name_in(other->request));
  }
  begin_search(call);
}

}  // namespace host
