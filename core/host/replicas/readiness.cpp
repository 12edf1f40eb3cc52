#include "core/host/replicas/readiness.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace host {
namespace {

constexpr const char* kStarting = "the server is starting";

std::string about_group(GroupId group, const char* state) {
  return "group " + std::to_string(group.value) + " " + state;
}

// A replica that is to leave its group votes until its successor has caught up.
bool is_voter_behind(const Replica::Status& status) {
  return status.leader && status.is_settled_voter && !status.is_caught_up;
}

}  // namespace

Readiness::Readiness(LocalGroups& groups) : groups_(groups), reported_{kStarting} {
  groups_.enqueue(GroupId(0), node::Input(reported_));
}

void Readiness::run(Instant now) {
  node::ServerReadiness readiness{has_started_ ? check_lag() : check_start(now)};
  has_started_ = has_started_ || readiness.waiting_for.empty();
  const auto& degraded = groups_.degraded();
  const auto worst = std::ranges::max_element(degraded, {}, [](const auto& its) { return its.second.cause; });
  if (worst != degraded.end()) readiness.other_groups = worst->second;
  if (readiness == reported_) return;
  reported_ = std::move(readiness);
  groups_.enqueue(GroupId(0), node::Input(reported_));
}

std::string Readiness::check_lag() const {
  // The first group checks its own replica.
  const auto lagging = groups_.lagging().upper_bound(GroupId(0));
  return lagging == groups_.lagging().end() ? std::string() : about_group(*lagging, "is catching up");
}

std::string Readiness::check_start(Instant now) {
  const auto were_leaderless = std::exchange(leaderless_, 0);
  // The map and the members are current only once the first group has caught up.
  const auto& first = groups_.first();
  if (!first.catch_up().is_caught_up()) return kStarting;
  const auto& self = *first.raft().configuration().find(groups_.self());
  const bool stays_learner = self.suffrage == raft::Suffrage::learner && !self.promote;
  if (!stays_learner && !first.catch_up().is_settled_voter()) return "the server is not yet a voter";

  std::vector<GroupId> leaderless;
  for (const auto& [group, replicas] : groups_.map().groups) {
    const NodeId id = replicas.on(groups_.self());
    if (!id && may_receive(group, replicas)) return about_group(group, "lacks a replica");
    const Replica* replica = groups_.find(group);
    if (!std::ranges::binary_search(replicas.wanted, id)) {
      if (replica != nullptr && is_voter_behind(replica->status()))
        return about_group(group, "is catching up");
      continue;
    }
    if (replica == nullptr || replica->id() != id) return about_group(group, "is catching up");
    const auto& status = replica->status();
    if (!status.leader) {
      leaderless.push_back(group);
    } else if (!status.is_caught_up || !status.is_settled_voter) {
      return about_group(group, "is catching up");
    }
  }
  // A group without a majority has nothing to catch up with. The server stops waiting for such groups when
  // none of them has found a leader for a while.
  leaderless_ = leaderless.size();
  if (leaderless_ != were_leaderless) leaderless_since_ = now;
  if (leaderless.empty() || now - leaderless_since_ >= groups_.tuning().steady_after) return {};
  return about_group(leaderless.front(), "has no leader");
}

bool Readiness::may_receive(GroupId group, const lock::Replicas& replicas) const {
  const auto& members = groups_.first().raft().configuration();
  const auto wanted = groups_.map().placement_policy.replicas;
  if (wanted == 0) return members.is_voter(groups_.self());
  const auto is_on_member = [&](NodeId id) { return members.find(lock::server_of(group, id)) != nullptr; };
  return std::cmp_less(std::ranges::count_if(replicas.wanted, is_on_member), wanted);
}

}  // namespace host
