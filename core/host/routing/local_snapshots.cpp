#include "core/host/routing/local_snapshots.hpp"

#include <utility>

namespace host {
namespace {

void take_snapshots_from(RoutedCall& call, GroupId first, lock::SnapshotTaken sum) {
  const auto& replicas = call.groups().replicas();
  auto next = replicas.lower_bound(first);
  while (next != replicas.end() && call.groups().find_usable(next->first) == nullptr) ++next;
  if (next == replicas.end()) return call.reply(sum);
  const GroupId group = next->first;
  call.side_request(group, call.request(), call.by(), [&call, group, sum](lock::Reply reply) {
    const auto* taken = base::get_if<lock::SnapshotTaken>(&reply);
    if (taken == nullptr) return call.reply(std::move(reply));
    take_snapshots_from(call, group.next(), {group ? sum.index : taken->index, sum.bytes + taken->bytes});
  });
}

}  // namespace

void take_local_snapshots(RoutedCall& call) {
  take_snapshots_from(call, GroupId(0), {});
}

}  // namespace host
