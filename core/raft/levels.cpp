// Raft raises the level of the log, and tracks which peers can read it.
#include <utility>

#include "core/base/check.hpp"
#include "core/raft/raft.hpp"

namespace raft {

base::Level level_of(const SnapshotMeta& snapshot, const std::vector<Entry>& entries) {
  for (auto entry = entries.rbegin(); entry != entries.rend() && entry->at.index > snapshot.at.index;
       ++entry) {
    if (const auto* found = base::get_if<Configuration>(&entry->payload)) return found->level;
  }
  return snapshot.configuration.level;
}

void Raft::set_known_level(NodeId peer, std::optional<base::Level> level) {
  if (level) {
    known_levels_[peer] = *level;
  } else {
    known_levels_.erase(peer);
    // The queued messages were made for the level that the peer had announced.
    gate_.discard_messages_to(peer);
  }
}

base::Level Raft::known_level(NodeId peer) const {
  const auto known = known_levels_.find(peer);
  return known == known_levels_.end() ? config_.level_min : known->second;
}

bool Raft::reads_log_to_its_end(NodeId peer) const {
  return known_level(peer) >= configuration().level;
}

bool Raft::is_too_old(NodeId peer) const {
  return known_levels_.contains(peer) && !reads_log_to_its_end(peer);
}

base::Status Raft::raise(Instant now, base::Level level) {
  if (!is_leader()) return base::Error{"this server is not the leader"};
  if (!takes_proposals()) return base::Error{"a leadership transfer is in progress; retry later"};
  if (!commit_is_current()) return base::Error{"the new leader has not committed an entry yet; retry later"};
  if (change_is_under_way()) return base::Error{"a membership change is in progress; retry later"};
  CHECK(level > configuration().level);
  auto raised = configuration();
  raised.level = level;
  propose_configuration(now, std::move(raised));
  return base::Done{};
}

}  // namespace raft
