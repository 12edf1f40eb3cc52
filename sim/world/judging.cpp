// What the world makes of its servers after each step, and of the whole run.
#include <algorithm>
#include <utility>

#include "core/base/duration.hpp"
#include "sim/invariants/configurations.hpp"
#include "sim/invariants/lines.hpp"
#include "sim/invariants/persist_before_send.hpp"
#include "sim/world/record/describe.hpp"
#include "sim/world/checks/history_checks.hpp"
#include "sim/world/checks/obligations.hpp"
#include "sim/world/world.hpp"

namespace sim {

void World::observe(Server& server) {
  watch_.look(server);
  if (scenario_.checks.raft_invariants && !violation_) {
    if (const auto found = invariants_.observe(server.id(), server.node()))
      violate({"raft_invariants", found->check + ": " + found->what});
  }
  if (!violation_) follow_commit(server);
  if (!violation_) look_at_access(server);
  const auto stepped = server.take_stepped();
  for (const auto group : stepped) {
    const auto* replica = server.replica(group);
    if (replica != nullptr && !violation_) look_at_lines(group, replica->node());
  }
  if (!scenario_.checks.raft_invariants || violation_) return;
  if (const auto found = rules_.observe(server.node().raft()))
    violate({"raft_invariants", found->check + ": " + found->what});
  for (const auto group : stepped) {
    auto found = group ? other_groups_.stepped(server, group) : std::nullopt;
    if (found) violate(std::move(*found));
  }
}

// What is judged is a copy of the state: now and then it is held against the servers' own.
void World::look_at_access(const Server& server) {
  constexpr std::uint64_t kEvery = 64;
  if (!access_) return;
  const auto applied = server.node().applied();
  access_->stepped(server.place(), applied);
  if (access_->wrong()) return violate({"access", *access_->wrong(), {}});
  if (applied != access_->applied() || applied.value < access_compared_.value + kEvery) return;
  access_compared_ = applied;
  if (server.node().machine().digest() != access_->digest())
    violate({"access",
             "server " + std::to_string(server.place() + 1) + " has another state after entry " +
                 std::to_string(applied.value) + " than its log makes",
             {}});
}

// Of each state once: replicas are compared elsewhere.
void World::look_at_lines(host::GroupId group, const node::Node& node) {
  if (node.applied() <= lines_seen_[group]) return;
  lines_seen_[group] = node.applied();
  if (const auto waits = check::waits_in_vain(node.machine()))
    violate({"core_check", "waits_in_vain: " + *waits + " (state after index " +
                               std::to_string(node.applied().value) + ")"});
  if (!violation_ && !recovered_) look_at_holds(node.machine());
}

std::set<std::pair<std::string, lock::Token>> World::holds_relied_on() const {
  std::set<std::pair<std::string, lock::Token>> holds;
  for (const auto& agent : clients_.agents()) {
    if (!agent->is_up()) continue;
    for (const auto& [name, token] : agent->relies_on()) {
      if (is_judged(scenario_.checks, name)) holds.emplace(name, token);
    }
  }
  return holds;
}

void World::begin_listing() {
  held_at_listing_ = holds_relied_on();
}

// What was held from before the question until its answer is in it.
void World::end_listing(const lock::Listing& listing) {
  if (recovered_ || listing.more) return;
  for (const auto& hold : holds_relied_on()) {
    if (!held_at_listing_.contains(hold) ||
        std::ranges::count(listing.names, hold.first, &lock::NameView::name) == 1)
      continue;
    violate({"core_check",
             "missing_in_listing: " + hold.first + " was held all the while, with token " +
                 std::to_string(hold.second.value),
             {}});
  }
}

// What a client counts on by its own clock, and nobody has given back, is there. The first that isn't is told
// where no answer shows it: what clients were answered says more.
void World::look_at_holds(const lock::Machine& machine) {
  for (const auto& agent : clients_.agents()) {
    if (unheld_ || !agent->is_up()) continue;
    for (const auto& [name, token] : agent->relies_on()) {
      if (!is_judged(scenario_.checks, name) || machine.elsewhere(name) || machine.holds().contains(token))
        continue;
      unheld_ = {"linearizable",
                 name + ": at " + told(queue_.now()) + " " + agent->name() +
                     " counts on its hold with token " + std::to_string(token.value) +
                     ", which the servers have ended",
                 {}};
      unheld_at_ = {queue_.now(), agent->place()};
    }
  }
}

// A cluster that goes on from another's log or backup doesn't know what that granted last.
void World::look_at_grant(const lock::Machine& machine, const lock::LockGranted& grant) {
  if (!recovered_ || !is_judged(scenario_.checks, grant.name)) return;
  for (const auto& agent : clients_.agents()) {
    if (!agent->is_up()) continue;
    for (const auto& [name, token] : agent->relies_on()) {
      if (name != grant.name || token >= grant.token || machine.holds().contains(token)) continue;
      violate({"core_check",
               "granted_too_soon: a server grants " + name + " with token " +
                   std::to_string(grant.token.value) + ", while " + agent->name() +
                   " counts on its hold with token " + std::to_string(token.value),
               {}});
    }
  }
}

// What a server newly calls committed is on the disks of a quorum, whatever their servers say.
void World::look_at_disks(const Server& server, raft::Position position) {
  const auto kept = [&](host::NodeId id) {
    const raft::Recovered* disk = nullptr;
    for (const auto& other : servers_) {
      if (other->id() == id) disk = &other->disk().kept();
    }
    const auto lost = membership_.lost_disks.find(id);
    if (!disk && lost != membership_.lost_disks.end()) disk = &lost->second;
    return disk && check::holds(*disk, position);
  };
  const auto in_force = invariants_.may_commit_by(server.id());
  for (const auto& configuration : in_force) {
    if (check::has_quorum(*configuration, kept)) return;
  }
  std::string where;
  for (const auto& member : in_force.front()->members) {
    if (kept(member.id)) where += (where.empty() ? "" : ", ") + std::to_string(member.id.value);
  }
  violate({"raft_invariants",
           "durability: server " + std::to_string(server.place() + 1) + " counts index " +
               std::to_string(position.index.value) + " as committed; it is on the disks of " +
               (where.empty() ? "nobody" : where) + " of [" + check::describe(*in_force.front()) + "]"});
}

// What clients and servers are owed in the midst of a run, while no fault can hold it up.
void World::look_at_progress() {
  if (!scenario_.checks.converge_within || recovered_ || violation_ || !progress_.is_due(queue_.now()))
    return;
  Peace peace{core(), faults_.changes()};
  if (clients_.crowd().is_here() || faults_.slows_disks() || strays_.any_up() ||
      !membership_.can_decide_alone(peace.core))
    peace.core.clear();
  // A fault that leaves the first group its majority may take that of a group which is on a few servers.
  if (scenario_.arrangement && scenario_.arrangement->steer.replicas && faults_.any_in_force())
    peace.core.clear();
  for (const auto& server : servers_) peace.troubles += server->epoch();
  const auto reaches = [&](Place client) {
    return is_up(client) && !pauses_.is_stopped(client) && std::ranges::all_of(peace.core, [&](Place server) {
             return network_.carries(client, server) && network_.carries(server, client);
           });
  };
  const lock::Machine* newest = nullptr;
  raft::Index applied;
  for (const auto place : peace.core) {
    const auto& node = servers_.at(place).node();
    if (node.applied() < applied) continue;
    applied = node.applied();
    newest = &node.machine();
  }
  const auto wrongs = [&](const Agent& agent) { return owed_to(agent, *newest); };
  std::map<std::string, raft::Index> applied_by;
  for (const auto& server : servers_) {
    // A snapshot takes its time where messages are lost, and the state may move on meanwhile. That it comes
    // to an end is judged with the run's.
    if (server->is_up() && server->node().raft().receives_snapshot()) continue;
    if (view_.reaches(server->place(), peace.core) && membership_.configuration.find(server->id()))
      applied_by[Faults::name_of(server->place(), machines())] = server->node().applied();
  }
  auto found = progress_.look(queue_.now(), peace, clients_.agents(), reaches, wrongs);
  if (!found) found = progress_.follow_log(queue_.now(), membership_.committed, applied_by);
  if (found) violate(std::move(*found));
}

void World::look_at_snapshot(Server& server) {
  const auto& disk = server.disk().kept();
  const auto index = disk.snapshot.at.index;
  if (!scenario_.checks.raft_invariants || violation_) return;
  if (std::exchange(snapshots_seen_[server.place()], index) == index) return;
  if (const auto found = invariants_.snapshot_kept(server.id(), disk))
    violate({"raft_invariants", found->check + ": " + found->what});
}

void World::violate(Violation violation) {
  if (violation_) return;
  violation_ = std::move(violation);
  violated_ = {queue_.now(), actor_};
}

void World::judge(RunResult& outcome) {
  if (!violation_ && !cut_short_ && !inconclusive_) {
    judge_convergence();
    if (!violation_) violation_ = judge_availability(scenario_, surroundings_.availability);
    const bool each_once = scenario_.checks.each_once && !recovered_;
    if (each_once && !violation_) violation_ = store_.check_each_once();
    if (each_once && !violation_) violation_ = store_.violation();
    if (scenario_.checks.raft_invariants && !violation_) {
      for (const auto& server : servers_) {
        if (!server->is_up() || violation_) continue;
        server->node().machine().check();
        const auto found =
            invariants_.applied(server->id(), server->node().applied(), server->node().machine().digest());
        if (found) violate({"raft_invariants", found->check + ": " + found->what});
      }
    }
  }
  for (const auto& server : servers_) {
    if (server->is_up()) harvest(*server);
  }
  if (!violation_) judge_history(outcome);
  if (access_) access_->count_into(coverage_);
  overlaps_.tell(coverage_);
  if (options_.state) outcome.state = describe(view_);
  const bool is_whole = !violation_ && !cut_short_ && !inconclusive_;
  if (is_whole) outcome.idle = idle();
  if (is_whole)
    for (auto& check : unjudged()) outcome.unjudged.push_back(std::move(check));
  if (!violation_ && cut_short_)
    inconclusive_ = "stopped at " + base::format_duration(*options_.until) +
                    ", before its end: nothing was wrong until then, and what comes later is not known";
  tell_outcome(outcome);
}

void World::tell_outcome(RunResult& outcome) {
  outcome.history = history_.text();
  outcome.transactions = std::move(surroundings_.transactions);
  outcome.seed = seed_;
  outcome.violation = violation_;
  outcome.inconclusive = inconclusive_;
  digest_.add(outcome.history);
  outcome.digest = digest_.value();
  outcome.events = queue_.popped();
  outcome.simulated = queue_.now();
  outcome.operations = coverage_.contains("ops_done") ? coverage_.at("ops_done") : 0;
  outcome.coverage = coverage_;
  outcome.states = watch_.states().all();
}

void World::judge_history(RunResult& outcome) {
  // Whoever is stopped still could not say that he believes in nothing any more.
  for (auto& agent : clients_.agents()) {
    if (agent->is_up()) agent->check_belief();
  }
  // Behind a forced recovery what was acknowledged may be lost; tokens go on rising.
  auto judgement = judge_clients(scenario_.checks, history_, recovered_);
  if (judgement.stale_reads != 0) count(coverage_, "stale_reads", judgement.stale_reads);
  const bool contradicted = judgement.violation.has_value();
  const bool unheld = !contradicted && unheld_;
  if (unheld) judgement.violation = std::move(unheld_);
  const auto missed = recovered_ ? std::nullopt : surroundings_.watchers.missed();
  if (missed && !judgement.violation) judgement.violation = Violation{"core_check", *missed, {}};
  if (const auto told = surroundings_.watchers.changes()) count(coverage_, "changes_watched", told);
  if (!judgement.violation && !recovered_)
    judgement.violation = judge_transactions(surroundings_.transactions, history_, judgement.inconclusive);
  if (judgement.violation) violate(std::move(*judgement.violation));
  if (unheld) violated_ = unheld_at_;
  if (contradicted && picture_) violated_ = scene_of_contradiction();
  if (judgement.inconclusive) inconclusive_ = std::move(judgement.inconclusive);
  outcome.unjudged = std::move(judgement.unjudged);
}

// Of a history that can't be ordered: the first answer with which it can't.
Scene World::scene_of_contradiction() const {
  const auto answer = first_contradiction(scenario_.checks, history_, recovered_);
  Scene scene{answer.at};
  for (const auto& agent : clients_.agents()) {
    if (agent->name() == history_.name_of(answer.client)) scene.place = agent->place();
  }
  return scene;
}

// Beside those of the history.
std::vector<std::string> World::unjudged() const {
  const auto& checks = scenario_.checks;
  const bool any = checks.raft_invariants || checks.stale_reads || !checks.linearizable.empty() ||
                   checks.fence_monotonic_at_store || checks.each_once || checks.converge_within ||
                   checks.availability_min_ppm;
  if (!any) return {"\"checks\" names none"};
  if (store_.objects() > 0) return {};
  std::vector<std::string> idle;
  const char* why = " judges uploads, and there was none (programs upload and upload_once)";
  if (checks.each_once) idle.push_back(std::string("each_once") + why);
  if (checks.fence_monotonic_at_store) idle.push_back(std::string("fence_monotonic_at_store") + why);
  return idle;
}

}  // namespace sim
