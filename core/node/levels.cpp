// The cluster's level: who knows which, and when it rises.
#include <algorithm>
#include <utility>

#include "core/node/node.hpp"
#include "core/wire/codec.hpp"

namespace node {
namespace {

std::string name_of(base::NodeId id, const std::string& version) {
  return "server " + std::to_string(id.value) + (version.empty() ? "" : " (lockd " + version + ")");
}

}  // namespace

void Node::take(const Announced& announced) {
  const auto& [peer, announcement] = announced;
  if (!announcement) {
    announced_.erase(peer);
    raft_.lose_touch(now_, peer);
    return raft_.set_known_level(peer, std::nullopt);
  }
  announced_[peer] = *announcement;
  raft_.set_known_level(peer, announcement->newest);
  const auto needed = raft_.configuration().level;
  if (announcement->newest < needed && raft_.configuration().find(peer))
    effects_.notes.push_back(PeerTooOld{peer, announcement->version, announcement->newest, needed});
}

base::Level Node::common_level() const {
  auto common = config_.newest_level;
  for (const auto& member : raft_.configuration().members) {
    if (member.id == raft_.self()) continue;
    const auto its = announced_.find(member.id);
    common = std::min(common, its == announced_.end() ? base::Level() : its->second.newest);
  }
  return common;
}

std::vector<NodeId> Node::level_held_by() const {
  std::vector<NodeId> ids;
  for (const auto& member : raft_.configuration().members) {
    const auto its = announced_.find(member.id);
    const bool holds =
        member.id == raft_.self() ? config_.holds_level : its != announced_.end() && its->second.holds_level;
    if (holds) ids.push_back(member.id);
  }
  return ids;
}

// The first group decides for the cluster, because every server is its member. A group that decided by its
// own members could pass a level that another server holds down, or be placed on a server that can't read it.
base::Level Node::wanted_level() const {
  if (config_.group) return wanted_ ? wanted_->level : base::Level();
  return level_held_by().empty() ? common_level() : base::Level();
}

// No change of members is under way then, and none begins before the raise has committed.
void Node::follow_level(Instant now) {
  if (raft_.configuration().level >= config_.newest_level || !raft_.commit_is_current() ||
      raft_.change_is_under_way() || !raft_.takes_proposals())
    return;
  const auto wanted = wanted_level();
  if (wanted > raft_.configuration().level) (void)raft_.raise(now, wanted);
}

// What the log can't say yet is refused by name. That is final for a client, so it must be true: a server
// that has been replaced may not know that the level has risen, and that a first copy of the command was
// carried out.
bool Node::set_aside_later_level(Ticket ticket, const lock::Command& command) {
  const auto level = raft_.configuration().level;
  const auto needed = level >= config_.newest_level ? level : wire::level_needed(command);
  if (needed <= level) return false;
  new_reads_[lock::Consistency::linearizable].push_back({ticket, {}, needed});
  return true;
}

void Node::answer(Ticket ticket, base::Level needed) {
  // It has risen meanwhile: the client asks again.
  if (machine_.level() >= needed) return respond(ticket, lock::NotLeader{});
  respond(ticket, refusal(lock::Code::cluster_level_too_low, needed, machine_.level()));
}

bool Node::serve(Instant now, Asking& asking, const lock::RaiseLevel&) {
  if (!raft_.commit_is_current() || raft_.change_is_under_way() || !raft_.takes_proposals()) return false;
  const auto level = raft_.configuration().level;
  const auto common = common_level();
  if (common > level) {
    asking.begun = raft_.raise(now, common).ok();
    return false;
  }
  std::string why;
  for (const auto& member : raft_.configuration().members) {
    const auto its = announced_.find(member.id);
    if (member.id == raft_.self() || level >= config_.newest_level || asking.begun) continue;
    if (its == announced_.end()) {
      why += (why.empty() ? "" : "; ") + name_of(member.id, {}) + " is not reached";
    } else if (its->second.newest <= level) {
      why += (why.empty() ? "" : "; ") + name_of(member.id, its->second.version) + " knows no higher one";
    }
  }
  respond(asking.ticket, why.empty() ? lock::Reply(lock::LevelRaised{level})
                                     : refusal(lock::Code::level_not_raised, level, why));
  return true;
}

}  // namespace node
