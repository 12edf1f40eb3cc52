#include "sim/world/commit_tracker.hpp"

#include <algorithm>

#include "sim/invariants/configurations.hpp"

namespace sim {

void CommitTracker::follow(const Server& server) {
  const auto& raft = server.node().raft();
  const auto& log = raft.log();
  bool compacted = false;  // The server dropped an entry in the step that committed it.
  while (membership_.committed() < raft.commit()) {
    const auto index = membership_.commit_next();
    const auto term = log.term_at(index);
    if (!term || index < log.first_index()) {
      compacted = true;
      continue;
    }
    checks_.raft.check_durability(server, {index, *term});
    if (const auto* configuration = base::get_if<raft::Configuration>(&log.at(index).payload))
      commit_configuration(server, *configuration);
  }
  if (!compacted) return;
  const auto newest = log.meta_at(membership_.committed()).configuration;
  if (newest != membership_.configuration()) commit_configuration(server, newest);
}

void CommitTracker::commit_configuration(const Server& server, const raft::Configuration& configuration) {
  if (run_.trace.on()) run_.log("committed: the members are [" + check::describe(configuration) + "]");
  const auto before = membership_.commit_configuration(configuration);
  if (check::is_joint(configuration)) run_.count("joint_commits");
  // Every cluster rises to the baseline, even if its members hold the level.
  if (configuration.level > std::max(before.level, base::kLevelBaseline)) {
    run_.count("levels_raised");
    checks_.raft.check_raise(configuration);
  }
  for (const auto& member : configuration.members) {
    const auto* former = before.find(member.id);
    const auto place = address_in(member.address).place;
    if (!former) {
      run_.count("members_added");
      run_.publish(server.place(), "member_added", place);
    } else if (former->suffrage == raft::Suffrage::learner && member.suffrage == raft::Suffrage::voter) {
      run_.count("learners_promoted");
      run_.publish(server.place(), "promoted", place);
    } else if (former->priority != member.priority) {
      run_.count("priorities_changed");
    } else if (former->address != member.address) {
      run_.count("members_moved");
    }
  }
  for (const auto& member : before.members) {
    if (configuration.find(member.id)) continue;
    const auto place = address_in(member.address).place;
    run_.count("members_removed");
    run_.publish(server.place(), "member_removed", place);
    if (server.id() == member.id) run_.count("removed_leaders");
    // The server keeps running for a while, like one that has not learned of its removal.
    run_.queue.push(run_.queue.now() + Duration(random_.between(200'000'000, 5'000'000'000)),
                    {.kind = EventKind::retire,
                     .epoch = static_cast<std::uint32_t>(server.config().cluster.value),
                     .detail = place,
                     .id = member.id.value});
  }
}

}  // namespace sim
