// What servers say and do, counted, told to those who wait for it, and held against the rules of Raft.
#include <algorithm>
#include <utility>

#include "core/api/end_reason.hpp"
#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/wire/peer/codec.hpp"
#include "core/wire/peer/relay.hpp"
#include "sim/invariants/configurations.hpp"
#include "sim/invariants/persist_before_send.hpp"
#include "sim/world/world.hpp"

namespace sim {

using base::Overload;

namespace {

// What a `when` calls a message that leaves its sender; nullptr: nothing.
const char* event_of(const raft::Message& message) {
  if (base::holds_alternative<raft::VoteGranted>(message)) return "vote_granted";
  if (base::holds_alternative<raft::AppendRejected>(message)) return "append_rejected";
  if (base::holds_alternative<raft::InstallSnapshot>(message)) return "piece_sent";
  if (base::holds_alternative<raft::TimeoutNow>(message)) return "heir_called";
  return nullptr;
}

}  // namespace

// What it has counted in this run of it.
void World::harvest(const Server& server) {
  const auto& counters = server.node().raft().counters();
  const auto add = [&](const char* name, std::uint64_t value) {
    if (value != 0) count(coverage_, name, value);
  };
  add("pieces_resent", counters.pieces_sent_again);
  add("reads_via_followers", counters.reads_forwarded - server.node().counters().clock_readings);
  add("lease_reads", counters.reads_by_lease);
}

void World::erased(Place server, host::GroupId group, host::NodeId replica) {
  count(coverage_, "replicas_erased");
  tell("server " + std::to_string(server + 1) + " erases its replica of group " +
       std::to_string(group.value));
  if (!scenario_.checks.raft_invariants) return;
  if (auto found = other_groups_.erased(servers_.at(server), group, replica)) violate(std::move(*found));
}

void World::decided(Place server, const host::Decision& decision) {
  const char* counter = base::visit(
      Overload{[](const lock::PlaceReplicas&) { return "replicas_moved"; },
               [](const lock::ReplicasPlaced&) { return ""; }, [](const lock::AddGroup&) { return ""; },
               [](const lock::TransferLeadership&) { return "leaders_spread"; },
               [](const lock::ChangeMembers&) { return "votes_replaced"; },
               [&](const lock::MoveNames& move) -> const char* {
                 if (move.names == lock::key_scope()) return "key_moves_finished";
                 return move.names.first.empty() && decision.group ? "groups_merged" : "groups_split";
               }},
      decision.action);
  if (*counter == '\0') return;
  count(coverage_, counter);
  tell("server " + std::to_string(server + 1) + "  " + counter + ", group " +
       std::to_string(decision.group.value) + " (" + decision.why + ")");
}

void World::sent(Place from, host::NodeId to, const std::string& frame) {
  if (wire::type_of_frame(frame) == wire::FrameType::report) return;
  // A message of several frames is checked where it is received.
  if (wire::type_of_frame(frame) == wire::FrameType::fragment) return;
  if (wire::type_of_frame(frame) == wire::FrameType::group) {
    if (!scenario_.checks.raft_invariants || violation_) return;
    auto found = other_groups_.sent(servers_.at(from), std::string_view(frame).substr(wire::kHeaderBytes),
                                    wire::level_of_frame(frame));
    return found ? violate(std::move(*found)) : void();
  }
  if (wire::type_of_frame(frame) == wire::FrameType::alive) return count(coverage_, "shared_heartbeats");
  // What clients ask by way of a follower is judged by its answers.
  if (wire::type_of_frame(frame) == wire::FrameType::relay) {
    const auto relay = wire::decode_relay(std::string_view(frame).substr(wire::kHeaderBytes));
    CHECK(relay.ok());
    if (base::holds_alternative<wire::RelayedRequest>(relay->what)) count(coverage_, "requests_passed_on");
    return;
  }
  const auto message =
      wire::decode_message(std::string_view(frame).substr(wire::kHeaderBytes), wire::level_of_frame(frame));
  CHECK(message.ok());
  if (recorder_)
    recorder_->sent(from, servers_.home_of(to), message.value(),
                    std::string_view(frame).substr(wire::kHeaderBytes));
  const auto& server = servers_.at(from);
  if (options_.trace_messages && trace_.on()) {
    tell("server " + std::to_string(from + 1) + " -> number " + std::to_string(to.value) + "  " +
         raft::name_of(message.value()));
  }
  if (const auto* event = event_of(message.value()))
    happened(from, {event, from, {}, "", "", "", servers_.home_of(to)});
  if (!scenario_.checks.raft_invariants || violation_) return;
  if (const auto found = invariants_.sent(server.id(), to, message.value())) {
    return violate({"raft_invariants", found->check + ": " + found->what});
  }
  rules_.sent(server.id(), to, message.value());
  if (const auto missing =
          check::missing_promise(message.value(), to, server.node().raft(), server.disk().kept())) {
    violate({"raft_invariants", "persist_before_send: server " + std::to_string(from + 1) + " sends " +
                                    raft::name_of(message.value()) + " to number " +
                                    std::to_string(to.value) + " without having on its disk " + *missing});
  }
}

void World::received(Place at, host::NodeId from, const wire::Frame& frame) {
  if (frame.type == wire::FrameType::group && scenario_.checks.raft_invariants)
    other_groups_.received(servers_.at(at), frame);
  if (frame.type != wire::FrameType::peer) return;
  if (recorder_) recorder_->received(at, servers_.home_of(from), frame.payload);
  if (!scenario_.checks.raft_invariants || violation_) return;
  const auto message = wire::decode_message(frame.payload, frame.level);
  if (!message.ok()) return;  // it is dropped there, too
  auto& server = servers_.at(at);
  rules_.received(server.node().raft(), from, message.value(), server.clock().now(), invariants_.committed());
}

void World::asked(Place at, ConnectionNumber from, const wire::Frame& frame, const lock::Identity& by) {
  if (access_) access_->asked(at, from, frame, by);
}

void World::answered(Place at, ConnectionNumber to, const std::string& frame) {
  if (access_) access_->answered(at, to, frame);
}

// Every replica tells the same events: the first to do so is believed.
bool World::is_new(const lock::Event& event) {
  auto key = base::visit(
      Overload{[](const lock::LockGranted& e) { return EventKey(0, e.token.value, 0, ""); },
               [](const lock::HoldEnded& e) { return EventKey(1, e.token.value, 0, ""); },
               [](const lock::HoldDowngraded& e) { return EventKey(5, e.token.value, 0, e.name); },
               [](const lock::RequestSuperseded& e) {
                 return EventKey(6, e.session.value, 0, e.name + " " + e.by);
               },
               [](const lock::StatusChanged& e) {
                 return EventKey(2, e.revision.value, 0, e.state + " " + e.name);
               },
               [](const lock::StaleTokenRefused& e) {
                 return EventKey(3, e.token.value, e.session.value, e.name);
               },
               [](const lock::SessionEnded& e) { return EventKey(4, e.session.value, 0, ""); },
               [](const lock::KeyWritten& e) { return EventKey(7, e.revision.value, 0, ""); },
               [](const lock::KeyErased& e) { return EventKey(8, e.revision.value, 0, ""); }},
      event);
  return machine_events_.insert(std::move(key)).second;
}

void World::note_configuration(const Server& server, const raft::Configuration& configuration) {
  membership_.in_logs[server.place()] = configuration;
  if (trace_.on())
    tell("server " + std::to_string(server.place() + 1) + " goes by [" + check::describe(configuration) +
         "]");
  if (!server.node().raft().is_leader()) return;
  happened(server.place(), {"config_appended", server.place(), {}, "", "", ""});
  if (check::is_joint(configuration)) happened(server.place(), {"joint", server.place(), {}, "", "", ""});
}

// Whoever was told of another program than it ever ran was not asked.
void World::note_level(const Server& server, base::Level level) {
  if (!server.node().raft().is_leader()) return;
  for (const auto& member : server.node().raft().configuration().members) {
    const auto place = address_in(member.address).place;
    if (programs_[place] >= level) continue;
    violate({"raft_invariants", "level_unknown: server " + std::to_string(server.place() + 1) +
                                    " begins level " + std::to_string(level.value) +
                                    ", and no program of server " + std::to_string(place + 1) +
                                    " has ever known it"});
  }
}

// What a group's state machine has done.
void World::noted_in(Place server, host::GroupId group, const lock::Event& what) {
  const auto client_of = [&](lock::SessionId session) -> std::optional<Place> {
    const auto at = surroundings_.sessions.find(session);
    return at == surroundings_.sessions.end() ? std::nullopt : std::optional<Place>(at->second);
  };
  const auto event = Overload{
      [&](const lock::LockGranted& e) {
        return Happening{"lock_granted", server, client_of(e.session), e.name, "", ""};
      },
      [&](const lock::HoldEnded& e) {
        return Happening{"hold_ended", server, client_of(e.session),
                         e.name,       "",     lock::text_of(e.reason).name};
      },
      [&](const lock::HoldDowngraded& e) {
        return Happening{"hold_downgraded", server, client_of(e.session), e.name, "", ""};
      },
      [&](const lock::RequestSuperseded& e) {
        return Happening{"request_superseded", server, client_of(e.session), e.name, "", ""};
      },
      [&](const lock::StatusChanged& e) {
        return Happening{"status_persisted", server, client_of(e.session), e.name, e.state, ""};
      },
      [&](const lock::StaleTokenRefused& e) {
        return Happening{"stale_token_refused", server, client_of(e.session), e.name, "", ""};
      },
      [&](const lock::KeyWritten& e) {
        return Happening{"key_written", server, client_of(e.session), e.name, "", ""};
      },
      [&](const lock::KeyErased& e) {
        const bool erased = e.reason == lock::KeyErased::Reason::erased;
        return Happening{erased ? "key_erased" : "key_expired", server, client_of(e.session), e.name, "", ""};
      },
      [&](const lock::SessionEnded& e) {
        return Happening{
            "session_ended", server, client_of(e.session), "", "", e.expired ? "expired" : "closed"};
      },
  };
  const auto* grant = base::get_if<lock::LockGranted>(&what);
  if (grant && !tokens_.told(grant->token)) {
    violate({"core_check",
             "token_twice: a server grants " + grant->name + " with token " +
                 std::to_string(grant->token.value) + ", and a former cluster has given out newer ones",
             {}});
  }
  if (!is_new(what)) return;
  if (grant) look_at_grant(servers_.at(server).replica(group)->node().machine(), *grant);
  const auto happening = base::visit(event, what);
  count(coverage_, happening.event);
  happened(server, happening);
  if (happening.reason == "session_expired" || happening.reason == "lease_expired") {
    count(coverage_, "lease_ended_while_held");
    happened(server, {"lease_ended", server, happening.client, happening.lock, "", happening.reason});
  }
}

// Of the groups but the first only what would be a fault of any, and what clients have to do with.
void World::noted_in_other(Place server, host::GroupId group, const node::Note& note) {
  const auto where = "server " + std::to_string(server + 1) + ", group " + std::to_string(group.value) + ": ";
  base::visit(Overload{[&](const lock::Event& e) { noted_in(server, group, e); },
                       [&](const node::BecameLeader&) { count(coverage_, "elections_in_groups"); },
                       [&](const node::Halted& h) {
                         violate({"raft_invariants", "unknown_entry: " + where + h.why});
                       },
                       [&](const node::SnapshotRefused& r) {
                         violate({"raft_invariants", "snapshot_refused: " + where + r.why});
                       },
                       [](const auto&) {}},
              note);
}

void World::noted(Place server, host::GroupId group, const node::Note& note) {
  if (group) return noted_in_other(server, group, note);
  if (!surroundings_.raised && servers_.at(server).node().machine().level() > base::kLevelFirst)
    surroundings_.raised = queue_.now();
  base::visit(
      Overload{
          [&](const node::BecameLeader& b) {
            if (leader_ != server) old_leader_ = leader_;
            leader_ = server;
            count(coverage_, coverage_.contains("elections") ? "leader_changes" : "elections");
            if (coverage_.contains("leader_changes")) count(coverage_, "elections");
            happened(server, {"leader_elected", server, {}, "", "", ""});
            leader_term_ = b.term;
            const auto& raft = servers_.at(server).node().raft();
            if (check::is_joint(raft.configuration())) count(coverage_, "elections_in_joint");
          },
          [&](const node::SteppedDown&) {
            count(coverage_, "stepped_down");
            happened(server, {"stepped_down", server, {}, "", "", ""});
          },
          [&](const node::Reconfigured& r) { note_configuration(servers_.at(server), r.configuration); },
          [&](const node::Removed&) {
            happened(server, {"removed", server, {}, "", "", ""});
          },
          [&](const node::SnapshotSaved&) {
            count(coverage_, "snapshots_saved");
            happened(server, {"snapshot_saved", server, {}, "", "", ""});
          },
          [&](const node::SnapshotInstalled&) {
            count(coverage_, "snapshots_installed");
            happened(server, {"snapshot_installed", server, {}, "", "", ""});
          },
          [&](const node::DisksFull& d) {
            if (!d.members.empty()) count(coverage_, "growth_refused");
          },
          [&](const node::LevelChanged& l) { note_level(servers_.at(server), l.level); },
          [&](const node::PeerTooOld& p) {
            count(coverage_, "programs_too_old");
            if (const auto place = servers_.home_of(p.peer)) replace_program(*place);
          },
          [](const node::MessageTooLarge&) {},
          // A late message looks the same, and connections have none.
          [](const node::PeerForgot&) {},
          [&](const node::Halted& h) {
            violate({"raft_invariants", "unknown_entry: server " + std::to_string(server + 1) +
                                            " was given entry " + std::to_string(h.at.value) +
                                            ", which its program doesn't know: " + h.why});
          },
          [&](const node::SnapshotRefused& r) {
            violate({"raft_invariants", "snapshot_refused: server " + std::to_string(server + 1) +
                                            " can't read what its leader sent: " + r.why});
          },
          [&](const node::DiskStalled&) { count(coverage_, "disks_stalled"); },
          [](const node::DiskResumed&) {},
          [&](const lock::Event& e) { noted_in(server, group, e); },
      },
      note);
}

void World::happened(Place server, const Happening& happening) {
  if (trace_.on()) {
    tell("server " + std::to_string(server + 1) + "  " + happening.event +
         (happening.lock.empty() ? "" : " " + happening.lock) +
         (happening.state.empty() ? "" : " " + happening.state) +
         (happening.reason.empty() ? "" : " (" + happening.reason + ")") +
         (happening.client ? " for client " + std::to_string(*happening.client - machines() + 1) : ""));
  }
  faults_.happened(happening);
}

}  // namespace sim
