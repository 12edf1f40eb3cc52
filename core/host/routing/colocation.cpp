#include "core/host/routing/colocation.hpp"

#include <algorithm>

namespace host {
namespace {

// Returns the later names of the request that the same group has. A pool needs only the names up to its first
// free ones, so it takes few at first and eight times as many with each retry.
std::vector<std::string> further_names(const RoutedCall& call, const std::string& missing) {
  const auto& operation = lock::command_in<lock::Sequenced>(call.request())->operation;
  const auto all = lock::names_in(operation);
  const auto* acquire = base::get_if<lock::Acquire>(&operation);
  const auto shift = 3 * std::min<std::uint32_t>(call.retries() - 1, 4);
  const std::size_t wanted =
      acquire == nullptr || acquire->any == 0 ? all.size() : std::size_t{acquire->any} << shift;
  std::vector<std::string> names;
  auto at = std::ranges::find(all, missing);
  while (++at != all.end() && names.size() + 1 < wanted) {
    if (call.owner_of(*at) == call.owner_of(missing)) names.push_back(*at);
  }
  return names;
}

}  // namespace

void submit_for_refusal(RoutedCall& call, GroupId group) {
  auto& command = base::get<lock::Sequenced>(base::get<lock::Command>(call.request()));
  command.refuse_if_apart = true;
  call.submit(group);
}

void colocate(RoutedCall& call, GroupId group, const lock::Elsewhere& missing) {
  if (lock::command_in<lock::Sequenced>(call.request())->refuse_if_apart ||
      call.groups().map().directory.bytes() >= call.groups().tuning().directory_bytes)
    return submit_for_refusal(call, group);
  const GroupId listed = call.owner_of(missing.name);
  lock::MoveNames move{lock::only(missing.name), group, server_identity()};
  if (listed != group) move.also = further_names(call, missing.name);
  call.move(std::move(move), listed == group ? missing.group : listed,
            [&call, group](const lock::Reply& reply) {
              const auto* refused = base::get_if<lock::Refused>(&reply);
              const bool is_final = refused != nullptr && refused->code != lock::Code::cluster_level_too_low;
              is_final ? submit_for_refusal(call, group) : call.submit(group);
            });
}

}  // namespace host
