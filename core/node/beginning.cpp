#include "core/node/beginning.hpp"

#include <string>
#include <utility>

#include "core/api/all_accounts.hpp"
#include "core/state/snapshot/image.hpp"

namespace node {

raft::Write beginning(const lock::Machine& machine, raft::SnapshotMeta at, std::size_t chunk_bytes) {
  raft::Write write;
  const lock::Image snapshot(machine);
  for (std::string cursor;;) {
    auto chunk = snapshot.piece(cursor, chunk_bytes);
    write.parts.push_back({write.parts.size(), base::Bytes(std::move(chunk.bytes)), {}});
    cursor = std::move(chunk.next);
    if (cursor.empty()) break;
  }
  write.compact_to = at.at.index;
  write.parts.back().completes = std::move(at);
  return write;
}

raft::Write founding_write(const raft::Configuration& founders, const lock::Limits& limits, lock::Token epoch,
                           const std::string& administrator) {
  const lock::Counters last{lock::SessionId(epoch.value), epoch, lock::Revision(epoch.value)};
  lock::State state{{founders.level, limits, {}, last}};
  if (!administrator.empty()) {
    lock::Policy::State policy;
    policy.rules[administrator]["*"] = {lock::Right::administer};
    policy.rules[std::string(lock::kAllAccounts)]["*"] = {lock::Right::lock, lock::Right::write};
    state.set_policy(lock::Policy(std::move(policy)));
  }
  const lock::Machine machine(std::move(state));
  const raft::Position first{raft::Index(1), raft::Term(1)};
  auto write = beginning(machine, {first, {}, founders});
  write.hard_state = raft::HardState{first.term, std::nullopt};
  return write;
}

}  // namespace node
