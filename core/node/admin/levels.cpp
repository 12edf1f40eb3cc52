#include "core/node/admin/levels.hpp"

#include <algorithm>

namespace node {

void Levels::on_announced(const Announced& announced) {
  auto& raft = context_.raft();
  const auto& [peer, announcement] = announced;
  if (!announcement) {
    announcements_.erase(peer);
    std::erase_if(consoles_, [&](const auto& known) { return !raft.configuration().find(known.first); });
    raft.lose_touch(context_.now(), peer);
    return raft.set_known_level(peer, std::nullopt);
  }
  announcements_[peer] = *announcement;
  consoles_[peer] = announcement->console;
  raft.set_known_level(peer, announcement->newest);
  const auto needed = raft.configuration().level;
  if (announcement->newest < needed && raft.configuration().find(peer))
    context_.note(PeerTooOld{peer, announcement->version, announcement->newest, needed});
}

// A raise and a change of the members never overlap.
void Levels::raise_if_possible(base::Level first_group_level) {
  auto& raft = context_.raft();
  const auto level = raft.configuration().level;
  if (level >= context_.config().newest_level || !context_.has_stable_members() || !raft.takes_proposals())
    return;
  if (!context_.config().group && !held_by().empty()) return;
  const auto wanted = context_.config().group ? first_group_level : common_level();
  if (wanted > level) (void)raft.raise(context_.now(), wanted);
}

bool Levels::is_name_agreed() const {
  const auto& members = context_.raft().configuration().members;
  return !members.empty() && std::ranges::all_of(members, [&](const raft::Member& member) {
    const auto* peer = announcement_of(member.id);
    return member.id == context_.raft().self() ||
           (peer && peer->cluster_name == context_.config().cluster_name);
  });
}

void Levels::adopt_name_if_agreed() {
  const auto& name = context_.config().cluster_name;
  const auto& current = context_.raft().configuration();
  if (name.empty() || name == current.name || context_.config().group) return;
  if (current.level < base::kLevelBaseline || !context_.has_stable_members() || !is_name_agreed()) return;
  raft::Change change;
  change.name = name;
  (void)context_.raft().change(context_.now(), change).ok();
}

std::string Levels::cluster_name() const {
  const auto& stored = context_.raft().configuration().name;
  return stored.empty() && is_name_agreed() ? context_.config().cluster_name : stored;
}

const Announcement* Levels::announcement_of(NodeId peer) const {
  const auto found = announcements_.find(peer);
  return found == announcements_.end() ? nullptr : &found->second;
}

std::vector<std::string> Levels::consoles() const {
  std::vector<std::string> urls;
  for (const auto& member : context_.raft().configuration().members) {
    if (member.id == context_.raft().self()) {
      urls.push_back(context_.config().console);
    } else if (const auto known = consoles_.find(member.id); known != consoles_.end()) {
      urls.push_back(known->second);
    }
  }
  std::erase(urls, "");
  return urls;
}

base::Level Levels::common_level() const {
  auto common = context_.config().newest_level;
  for (const auto& member : context_.raft().configuration().members) {
    if (member.id == context_.raft().self()) continue;
    const auto* peer = announcement_of(member.id);
    common = std::min(common, peer ? peer->newest : base::Level());
  }
  return common;
}

std::vector<NodeId> Levels::held_by() const {
  std::vector<NodeId> ids;
  for (const auto& member : context_.raft().configuration().members) {
    const auto* peer = announcement_of(member.id);
    if (member.id == context_.raft().self() ? context_.config().holds_level : peer && peer->holds_level)
      ids.push_back(member.id);
  }
  return ids;
}

// This text is part of a released sentence and must not change; core/api/sentence.cpp rewords it for display.
std::string Levels::describe_blockers() const {
  const auto& configuration = context_.raft().configuration();
  std::string text;
  if (configuration.level >= context_.config().newest_level) return text;
  for (const auto& member : configuration.members) {
    const auto* peer = announcement_of(member.id);
    if (member.id == context_.raft().self() || (peer && peer->newest > configuration.level)) continue;
    text += (text.empty() ? "server " : "; server ") + std::to_string(member.id.value);
    if (peer && !peer->version.empty()) text += " (lockd " + peer->version + ")";
    text += peer ? " knows no higher one" : " is not reached";
  }
  return text;
}

}  // namespace node
