#include "sim/invariants/configurations.hpp"

#include <algorithm>
#include <set>

namespace check {

namespace {

using Ids = std::set<base::NodeId>;

Ids voters(const raft::Configuration& configuration) {
  Ids ids;
  for (const auto& member : configuration.members) {
    if (member.suffrage == raft::Suffrage::voter) ids.insert(member.id);
  }
  return ids;
}

Ids outgoing(const raft::Configuration& configuration) {
  Ids ids;
  for (const auto& member : configuration.members) {
    if (member.outgoing) ids.insert(member.id);
  }
  return ids;
}

const raft::Member* find(const raft::Configuration& configuration, base::NodeId id) {
  for (const auto& member : configuration.members) {
    if (member.id == id) return &member;
  }
  return nullptr;
}

}  // namespace

bool is_joint(const raft::Configuration& configuration) {
  return !outgoing(configuration).empty();
}

std::optional<std::string> illegal_step(const raft::Configuration& before, const raft::Configuration& after) {
  if (after.last_id < before.last_id) return "the highest assigned id decreases";
  for (const auto& member : after.members) {
    const auto id = std::to_string(member.id.value);
    const auto* former = find(before, member.id);
    if (!former && member.id <= before.last_id) return "id " + id + " is reused";
    // A founder is given one when the level rises.
    const bool is_named = former && former->incarnation == 0 && after.level > base::kLevelFirst;
    // It has moved, or an operator knows better where it is; level 1 has no such change.
    const bool may_move = after.level > base::kLevelFirst;
    if (former && ((former->address != member.address && !may_move) ||
                   (former->incarnation != member.incarnation && !is_named)))
      return "id " + id + " is reassigned to another server";
    if (member.id > after.last_id) return "id " + id + " is above the highest assigned id";
  }
  if (voters(after).empty()) return "there are no voters";
  if (is_joint(before)) {
    if (is_joint(after)) return "a joint configuration follows another joint configuration";
    if (voters(after) != voters(before)) return "a joint change ends with voters other than the planned ones";
    return std::nullopt;
  }
  if (!is_joint(after)) {
    if (voters(after) != voters(before)) return "the voters change without a joint configuration";
    return std::nullopt;
  }
  if (outgoing(after) != voters(before)) return "a joint change does not start from the current voters";
  return std::nullopt;
}

bool is_raise_to_baseline(const raft::Configuration& before, const raft::Configuration& after) {
  if (before.level >= base::kLevelBaseline) return false;
  auto expected = before;
  expected.level = base::kLevelBaseline;
  for (auto& member : expected.members) {
    const auto* raised = find(after, member.id);
    if (raised && member.incarnation == 0) member.incarnation = raised->incarnation;
  }
  return after == expected;
}

std::string describe(const raft::Configuration& configuration) {
  std::string text;
  const bool joint = is_joint(configuration);
  for (const auto& member : configuration.members) {
    const auto id = std::to_string(member.id.value);
    if (!text.empty()) text += " ";
    if (member.suffrage == raft::Suffrage::learner) {
      text += member.outgoing ? "-(" + id + ")" : "(" + id + ")";
    } else if (member.suffrage == raft::Suffrage::leaving) {
      text += "-" + id;
    } else {
      text += joint && !member.outgoing ? "+" + id : id;
    }
  }
  return text;
}

}  // namespace check
