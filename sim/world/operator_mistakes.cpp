#include "sim/world/operator_mistakes.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/base/cluster_family.hpp"
#include "core/startup/decision.hpp"
#include "core/wire/peer/codec.hpp"

namespace sim {

namespace {

// This covers a poll that has just failed, the next poll, and the withdrawal of the waiters.
constexpr Duration kSuspendsWithin = std::chrono::seconds(5);
// A server resumes its grants when its clone has been silent for ten seconds, and it polls in between.
constexpr Duration kResumesWithin = std::chrono::seconds(12);
// A server notices in this time that a leader has contradicted it.
constexpr Duration kNoticesWithin = std::chrono::seconds(1);

raft::Index last_index_of(const raft::Recovered& log) {
  return log.entries.empty() ? log.snapshot.at.index : log.entries.back().at.index;
}

bool takes_part_in_election(const raft::Message& message) {
  return base::holds_alternative<raft::VoteGranted>(message) ||
         base::holds_alternative<raft::PreVoteGranted>(message) ||
         base::holds_alternative<raft::RequestVote>(message);
}

}  // namespace

bool OperatorMistakes::begin(Mistake::How how, Place place) {
  const auto& server = deployment_.servers.at(place);
  if (!server.is_up() || deployment_.pauses.is_paused(place)) return false;
  if (how == Mistake::How::clone) return start_clone(place);
  if (how == Mistake::How::test_copy) return start_test_copy(place);
  if (how == Mistake::How::restore_one) return restore_one(place);
  if (how == Mistake::How::foreign) return start_foreign(place);
  if (how == Mistake::How::cut_log) return cluster_.cut_log(place);
  return copies_.emplace(place, Copy{server.config(), server.disk().all_kept()}).second;
}

bool OperatorMistakes::end(Mistake::How how, Place place) {
  if (how == Mistake::How::old_copy) return put_copy_back(place, std::move(copies_.extract(place).mapped()));
  if (how == Mistake::How::test_copy) {
    if (test_copy_) end_test_copy();
    return true;
  }
  if (how == Mistake::How::clone) {
    deployment_.strays.remove(std::exchange(clone_, std::nullopt)->place);
    deployment_.surroundings.suspended_until = run_.queue.now() + kResumesWithin;
    return true;
  }
  deployment_.strays.remove(place);
  cluster_.restart(place);
  return true;
}

std::optional<Place> OperatorMistakes::choose_vacant() {
  auto places = deployment_.membership.vacant();
  std::erase_if(places, [&](Place place) { return deployment_.strays.occupies(place); });
  return places.empty() ? std::nullopt : std::optional(deployment_.strays.choose(places));
}

bool OperatorMistakes::start_clone(Place original) {
  const auto& server = deployment_.servers.at(original);
  if (clone_ || server.node().raft().configuration().last_id != host::NodeId(1)) return false;
  const auto vacant = choose_vacant();
  if (!vacant) return false;
  const auto place = *vacant;
  run_.count("clones");
  run_.log(server_name(place) + " starts on a copy of the disk of " + server_name(original));
  clone_ = Clone{original, place, run_.queue.now()};
  deployment_.strays.start_copy(place, server.config(), server.disk().all_kept(),
                                deployment_.safe_start.settings_of(place), *this);
  return true;
}

// Returns true if all members run, are connected to each other, and have caught up with a leader.
bool OperatorMistakes::is_undisturbed() const {
  const auto places = deployment_.membership.inhabited();
  return deployment_.servers.leader() && std::ranges::all_of(places, [&](Place place) {
           const auto& server = deployment_.servers.at(place);
           return server.is_up() && deployment_.reaches(place, places) &&
                  !deployment_.pauses.is_paused(place) && server.node().catch_up().is_caught_up();
         });
}

bool OperatorMistakes::start_test_copy(Place original) {
  const auto place = test_copy_ || !is_undisturbed() ? std::nullopt : choose_vacant();
  if (!place) return false;
  const auto& server = deployment_.servers.at(original);
  startup::Settings settings{SafeStart::kClusterName, {}, deployment_.network.address_of(*place)};
  for (const auto& member : server.node().raft().configuration().members)
    settings.members.push_back(member.address);
  run_.count("test_copies");
  run_.log(server_name(*place) + " starts on a copy of the disk of " + server_name(original));
  test_copy_ = TestCopy{*place, settings, run_.queue.now()};
  deployment_.strays.start_copy(*place, server.config(), server.disk().all_kept(), settings, *this);
  return true;
}

// The operator does not let the server start if it has found no leader, because the others may return.
bool OperatorMistakes::restore_one(Place place) {
  const auto cluster = deployment_.servers.at(place).config().cluster;
  if (!is_undisturbed() || !cluster_.wipe(place)) return false;
  run_.count("single_restores");
  run_.log(server_name(place) + " is restored from a backup, while the others run");
  deployment_.safe_start.start_restored(
      place, base::successor_of(cluster, 0), [this, place](const std::optional<std::string>& refusal) {
        if (refusal) run_.count("single_restores_refused");
        run_.log(server_name(place) + (refusal ? " refuses to start" : " finds no leader") +
                 ", and is emptied");
      });
  return true;
}

bool OperatorMistakes::start_foreign(Place place) {
  if (deployment_.strays.any_up()) return false;
  run_.count("foreign_servers");
  cluster_.stop(place, Disk::End::killed);
  deployment_.strays.start(place, "foreign");
  return true;
}

// Only a leader that has counted on the lost entries can notice them.
bool OperatorMistakes::put_copy_back(Place place, Copy copy) {
  const auto leader = deployment_.servers.leader();
  const auto& config = deployment_.servers.at(place).config();
  if (old_copy_ || !leader || leader == place || deployment_.pauses.is_paused(place)) return false;
  if (config.raft.self != copy.config.raft.self || config.cluster != copy.config.cluster) return false;
  const auto& raft = deployment_.servers.at(*leader).node().raft();
  const auto& peers = base::get<raft::Leader>(raft.role()).peers;
  const auto peer = peers.find(config.raft.self);
  const auto last_index = last_index_of(copy.data.at(base::GroupId(0)));
  if (peer == peers.end() || std::min(peer->second.match(), raft.commit()) <= last_index) return false;
  if (!cluster_.wipe(place)) return false;
  run_.count("old_copies");
  run_.log(server_name(place) + " starts on an old copy of its disk");
  old_copy_ = OldCopy{place, copy.config.cluster, last_index, *leader, raft.term(), run_.queue.now()};
  deployment_.strays.start_copy(place, copy.config, std::move(copy.data),
                                deployment_.safe_start.settings_of(place), *this);
  return true;
}

void OperatorMistakes::check() {
  if (clone_) check_clone();
  if (test_copy_) check_test_copy();
  if (old_copy_) check_old_copy();
}

// A copy whose original is cut off counts as a moved server, which is a documented limit. The operator ends
// it before that can matter.
void OperatorMistakes::check_test_copy() {
  const auto& [place, settings, started, has_noticed] = *test_copy_;
  if (has_noticed) {
    if (!startup::why_copy_cannot_join(settings))
      return fail("test_copy_joins: " + server_name(place) +
                  " would become a voter, although it is not listed");
    run_.count("test_copies_refused");
  }
  if (has_noticed || !is_undisturbed() || run_.queue.now() - started >= kSuspendsWithin) end_test_copy();
}

void OperatorMistakes::end_test_copy() {
  deployment_.strays.remove(std::exchange(test_copy_, std::nullopt)->place);
}

void OperatorMistakes::check_clone() {
  const auto now = run_.queue.now();
  auto& [original, place, reachable_since, last_token] = *clone_;
  if (!deployment_.reaches(original, {place}) || deployment_.pauses.is_paused(place)) {
    reachable_since = now;
    last_token.reset();
  }
  if (now - reachable_since < kSuspendsWithin) return;
  const auto token = deployment_.servers.at(original).node().machine().counters().token;
  if (!last_token) run_.count("suspensions_checked");
  if (std::exchange(last_token, token).value_or(token) != token)
    fail("granted_beside_clone: " + server_name(original) + " grants a lock, although its clone replies");
}

// The copy may vote until a leader has contradicted it, which is a documented limit. The operator empties the
// directory before that can matter.
void OperatorMistakes::check_old_copy() {
  const auto now = run_.queue.now();
  const auto& copy = *old_copy_;
  if (copy.contradicted && deployment_.pauses.is_paused(copy.place)) return end_old_copy();
  if (copy.has_noticed) {
    if (!deployment_.strays.is_up(copy.place)) end_old_copy();
  } else if (copy.contradicted) {
    if (now - *copy.contradicted >= kNoticesWithin)
      fail("old_copy_stays: " + server_name(copy.place) + " keeps its id, although it has lost entries");
  } else if (deployment_.servers.leader() != copy.leader ||
             deployment_.servers.at(copy.leader).node().raft().term() != copy.term ||
             now - copy.started >= run_.scenario.tuning.election_min) {
    end_old_copy();
  }
}

void OperatorMistakes::end_old_copy() {
  const auto copy = *std::exchange(old_copy_, std::nullopt);
  deployment_.strays.remove(copy.place);
  if (copy.has_noticed) {
    run_.count("old_copies_replaced");
    deployment_.safe_start.set_aside(copy.place, copy.cluster);
  }
  cluster_.restart(copy.place);
}

void OperatorMistakes::noted(Place server, host::GroupId, const node::Note& note) {
  if (!base::holds_alternative<node::Outdated>(note)) return;
  if (test_copy_ && test_copy_->place == server) test_copy_->has_noticed = true;
  if (old_copy_ && old_copy_->place == server) old_copy_->has_noticed = true;
}

// A message that leaves at the instant of the heartbeat may be the reply to an earlier one.
void OperatorMistakes::sent(Place from, host::NodeId, const std::string& frame) {
  if (!old_copy_ || old_copy_->place != from || wire::type_of_frame(frame) != wire::FrameType::peer) return;
  if (old_copy_->contradicted.value_or(run_.queue.now()) == run_.queue.now()) return;
  const auto message =
      wire::decode_message(std::string_view(frame).substr(wire::kHeaderBytes), wire::level_of_frame(frame));
  if (message && takes_part_in_election(message.value())) {
    fail("old_copy_votes: " + server_name(from) + " sends " + raft::name_of(message.value()) +
         ", although a leader has shown that it has lost entries");
  }
}

void OperatorMistakes::received(Place at, host::NodeId, const wire::Frame& frame, Time) {
  if (!old_copy_ || old_copy_->place != at || old_copy_->contradicted) return;
  if (frame.type != wire::FrameType::peer) return;
  const auto message = wire::decode_message(frame.payload, frame.level);
  const auto* heartbeat = message ? base::get_if<raft::Heartbeat>(&message.value()) : nullptr;
  if (!heartbeat || heartbeat->term != old_copy_->term || heartbeat->commit <= old_copy_->last_index) return;
  old_copy_->contradicted = run_.queue.now();
  run_.publish(at, "old_copy_found", at);
}

}  // namespace sim
