#include "sim/world/server_monitor.hpp"

#include <utility>

#include "core/api/end_reason.hpp"
#include "core/base/check.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/wire/peer/codec.hpp"
#include "core/wire/peer/relay.hpp"
#include "sim/invariants/configurations.hpp"
#include "sim/workloads/holder_checks.hpp"

namespace sim {

using base::Overload;

namespace {

// Returns the name by which a `when` trigger knows an outgoing message, or null.
const char* trigger_name(const raft::Message& message) {
  if (base::holds_alternative<raft::VoteGranted>(message)) return "vote_granted";
  if (base::holds_alternative<raft::AppendRejected>(message)) return "append_rejected";
  if (base::holds_alternative<raft::InstallSnapshot>(message)) return "piece_sent";
  if (base::holds_alternative<raft::TimeoutNow>(message)) return "heir_called";
  return nullptr;
}

// Returns what distinguishes an event from the others of its kind.
auto identity_of(const lock::Event& event) {
  using Identity = std::tuple<std::uint64_t, std::uint64_t, std::string>;
  return base::visit(
      Overload{
          [](const lock::LockGranted& e) { return Identity(e.token.value, 0, ""); },
          [](const lock::HoldEnded& e) { return Identity(e.token.value, 0, ""); },
          [](const lock::HoldDowngraded& e) { return Identity(e.token.value, 0, e.name); },
          [](const lock::RequestSuperseded& e) { return Identity(e.session.value, 0, e.name + " " + e.by); },
          [](const lock::StatusChanged& e) { return Identity(e.revision.value, 0, e.state + " " + e.name); },
          [](const lock::StaleTokenRefused& e) { return Identity(e.token.value, e.session.value, e.name); },
          [](const lock::SessionEnded& e) { return Identity(e.session.value, 0, ""); },
          [](const lock::KeyWritten& e) { return Identity(e.revision.value, 0, ""); },
          [](const lock::KeyErased& e) { return Identity(e.revision.value, 0, ""); }},
      event);
}

// Describes a lock event in the terms of a `when` trigger.
Happening to_trigger_event(Place server, const lock::Event& event, const Surroundings& clients) {
  const auto make = [&](const char* name, lock::SessionId session, const std::string& lock,
                        const std::string& state = "", const std::string& reason = "") {
    const auto owner = clients.sessions.find(session);
    const auto client = owner == clients.sessions.end() ? std::nullopt : std::optional(owner->second);
    return Happening{name, server, client, lock, state, reason};
  };
  const auto of_holder = [&](Happening happening, const base::Bytes& who) {
    const auto named = clients.places_by_who.find(who.view());
    if (!happening.client && named != clients.places_by_who.end()) happening.client = named->second;
    return happening;
  };
  return base::visit(
      Overload{
          [&](const lock::LockGranted& e) {
            return of_holder(make("lock_granted", e.session, e.name), e.who);
          },
          [&](const lock::HoldEnded& e) {
            return of_holder(make("hold_ended", e.session, e.name, "", lock::text_of(e.reason).name), e.who);
          },
          [&](const lock::HoldDowngraded& e) { return make("hold_downgraded", e.session, e.name); },
          [&](const lock::RequestSuperseded& e) { return make("request_superseded", e.session, e.name); },
          [&](const lock::StatusChanged& e) { return make("status_persisted", e.session, e.name, e.state); },
          [&](const lock::StaleTokenRefused& e) { return make("stale_token_refused", e.session, e.name); },
          [&](const lock::KeyWritten& e) { return make("key_written", e.session, e.name); },
          [&](const lock::KeyErased& e) {
            const bool erased = e.reason == lock::KeyErased::Reason::erased;
            return make(erased ? "key_erased" : "key_expired", e.session, e.name);
          },
          [&](const lock::SessionEnded& e) {
            return make("session_ended", e.session, "", "", e.expired ? "expired" : "closed");
          }},
      event);
}

// A session whose process has ended, or has closed it, is meant to expire.
void report_lost_session(Deployment& deployment, lock::SessionId session, Time now) {
  auto& world = deployment.surroundings;
  const auto place = world.sessions.find(session);
  if (place == world.sessions.end()) return;
  deployment.clients.at(place->second).for_each_process([&](const Agent& process) {
    if (process.session() != session) return;
    const auto lease = process.session_ttl();
    world.experience.on_harm({place->second, now - renewal_window(lease), now, " lost its session",
                              "its lease is " + base::format_duration(lease),
                              process.is_pinned() ? Harm::Needs::every_server : Harm::Needs::majority});
  });
}

}  // namespace

ServerMonitor::ServerMonitor(RunContext& run, Deployment& deployment, SafetyChecks& checks,
                             StateWatch& states, bool traces_messages)
    : run_(run),
      deployment_(deployment),
      checks_(checks),
      states_(states),
      commits_(run, deployment.membership, checks),
      traces_messages_(traces_messages && run.trace.on()) {}

void ServerMonitor::after_step(Server& server) {
  auto& status = run_.status;
  narrate(server);
  publish_transfer(server);
  states_.look(server);
  checks_.raft.check_invariants(server);
  if (!status.failed()) commits_.follow(server);
  const auto stepped = server.take_stepped();
  if (!status.failed() && checks_.access) {
    if (auto error = checks_.access->after_step(server, stepped)) status.fail({"access", std::move(*error)});
  }
  for (const auto group : stepped) {
    const auto* replica = server.replica(group);
    if (replica != nullptr && !status.failed()) checks_.locks.check_state(group, replica->node());
  }
  checks_.keys.after_step(server, stepped);
  checks_.pools_and_jobs.after_step(server, stepped);
  checks_.backups.after_step(server);
  checks_.transitions.after_step(server, stepped);
  checks_.merges.after_step(server, stepped);
  checks_.raft.check_rules(server, stepped);
}

void ServerMonitor::narrate(const Server& server) {
  if (!run_.trace.on() || !server.is_up()) return;
  for (const auto& line : narrator_.changes(server.place(), server.epoch(), server.node().raft()))
    run_.log(server_name(server.place()) + "  " + line);
}

void ServerMonitor::publish_transfer(const Server& server) {
  const auto place = server.place();
  const auto target = server.is_up() ? server.node().raft().transfer_target() : std::nullopt;
  if (std::exchange(transfer_targets_[place], target) == target || !target) return;
  run_.publish(place, {"transfer_started", place, {}, "", "", "", deployment_.servers.place_of(*target)});
}

void ServerMonitor::publish_role(const Server& server, const char* event) {
  run_.publish(server.place(), {event, server.place(), {}, "", "", ""},
               run_.trace.on() ? server_details(server.node().raft()) : "");
}

void ServerMonitor::collect_counters(const Server& server) {
  const auto& counters = server.node().raft().counters();
  const auto add = [&](const char* name, std::uint64_t value) {
    if (value != 0) run_.count(name, value);
  };
  add("pieces_resent", counters.pieces_sent_again);
  add("reads_via_followers", counters.reads_forwarded - server.node().counters().clock_readings);
  add("lease_reads", counters.reads_by_lease);
  for (const auto& [group, replica] : server.replicas()) {
    const auto& own = replica->node().counters();
    add("backlogs", own.steps_that_left_a_backlog);
    add("batches_split", own.batches_split);
    add("moves_continued", own.moves_continued);
    add("watches_overrun", own.watches_overrun);
  }
}

void ServerMonitor::erased(Place server, host::GroupId group, host::NodeId replica) {
  run_.count("replicas_erased");
  run_.log(server_name(server) + " erases its replica of group " + std::to_string(group.value));
  checks_.raft.on_erase(deployment_.servers.at(server), group, replica);
}

void ServerMonitor::decided(Place server, const host::Decision& decision) {
  const char* counter = base::visit(
      Overload{[](const lock::PlaceReplicas&) { return "replicas_moved"; },
               [](const lock::ReplicasPlaced&) { return ""; }, [](const lock::AddGroup&) { return ""; },
               [](const lock::TransferLeadership&) { return "leaders_spread"; },
               [](const lock::ChangeMembers&) { return "votes_replaced"; },
               [&](const lock::StartMove&) { return decision.is_merge ? "groups_merged" : "groups_split"; },
               [&](const lock::MoveNames& move) -> const char* {
                 if (move.names == lock::key_scope()) return "key_moves_finished";
                 return decision.is_merge ? "groups_merged" : "groups_split";
               }},
      decision.action);
  if (*counter == '\0') return;
  run_.count(counter);
  run_.log(server_name(server) + "  " + counter + ", group " + std::to_string(decision.group.value) + " (" +
           decision.why + ")");
}

std::string ServerMonitor::join_fragments(const std::string& frames) {
  run_.count("fragmented_messages");
  auto reader = deployment_.surroundings.frame_reader();
  reader.feed(frames);
  const auto read = reader.next();
  CHECK(read.ok() && read.value() && reader.buffered() == 0);
  return wire::encode_frame(read.value()->type, read.value()->payload, read.value()->level);
}

void ServerMonitor::sent(Place from, host::NodeId to, const std::string& frame) {
  const auto& server = deployment_.servers.at(from);
  narrate(server);
  const auto type = wire::type_of_frame(frame);
  const auto payload = std::string_view(frame).substr(wire::kHeaderBytes);
  if (type == wire::FrameType::fragment) {
    // A message above the size of a real frame is checked only when it is received.
    const auto whole = join_fragments(frame);
    if (wire::type_of_frame(whole) != wire::FrameType::fragment) sent(from, to, whole);
    return;
  }
  if (type == wire::FrameType::report) return;
  if (type == wire::FrameType::group) return checks_.raft.on_group_send(server, frame);
  if (type == wire::FrameType::alive) return run_.count("shared_heartbeats");
  // A forwarded request is checked through its reply, in the client's history.
  if (type == wire::FrameType::relay) {
    const auto relay = wire::decode_relay(payload);
    CHECK(relay.ok());
    if (base::holds_alternative<wire::RelayedRequest>(relay->what)) run_.count("requests_passed_on");
    return;
  }
  const auto message = wire::decode_message(payload, wire::level_of_frame(frame));
  CHECK(message.ok());
  if (recorder_) recorder_->sent(from, deployment_.servers.place_of(to), message.value(), payload);
  if (traces_messages_) {
    run_.log(server_name(from) + " -> server id " + std::to_string(to.value) + "  " +
             raft::name_of(message.value()) + "  " + message_details(message.value()));
  }
  if (const auto* event = trigger_name(message.value())) {
    const auto peer = deployment_.servers.place_of(to);
    const auto details =
        run_.trace.on() ? (peer ? "to " + server_name(*peer) + ", " : "") + message_details(message.value())
                        : "";
    run_.publish(from, {event, from, {}, "", "", "", peer}, details);
  }
  checks_.raft.on_send(server, to, message.value());
}

void ServerMonitor::received(Place at, host::NodeId from, const wire::Frame& frame, Time sent) {
  if (recorder_ && frame.type == wire::FrameType::peer)
    recorder_->received(at, deployment_.servers.place_of(from), frame.payload, sent);
  checks_.raft.on_receive(deployment_.servers.at(at), from, frame);
}

void ServerMonitor::received_request(Place, ConnectionNumber from, const wire::Frame& frame,
                                     const lock::Identity& by) {
  checks_.keys.on_request(frame);
  checks_.pools_and_jobs.on_request(frame);
  if (checks_.access) checks_.access->on_request(from, frame, by);
}

void ServerMonitor::sent_reply(Place at, ConnectionNumber to, const std::string& frame) {
  const auto joined = wire::type_of_frame(frame) == wire::FrameType::fragment ? join_fragments(frame) : "";
  if (checks_.access) checks_.access->on_reply(at, to, joined.empty() ? frame : joined);
}

void ServerMonitor::noted(Place server, host::GroupId group, const node::Note& note) {
  if (const auto* disconnected = base::get_if<node::WaiterDisconnected>(&note)) {
    run_.count("waiters_withdrawn");
    deployment_.history.withdrawn(disconnected->session);
  }
  if (base::holds_alternative<node::BecameLeader>(note))
    deployment_.surroundings.last_election = run_.queue.now();
  if (group) return on_other_group_note(server, group, note);
  on_first_group_note(deployment_.servers.at(server), note);
}

void ServerMonitor::on_first_group_note(const Server& server, const node::Note& note) {
  const auto place = server.place();
  auto& raised = deployment_.surroundings.raised;
  if (!raised && server.node().machine().level() > base::kLevelFirst) raised = run_.queue.now();
  const auto publish = [&](const char* counter, const char* event) {
    run_.count(counter);
    run_.publish(place, event, place);
  };
  base::visit(
      Overload{
          [&](const node::BecameLeader&) { on_elected(server); },
          [&](const node::SteppedDown&) {
            run_.count("stepped_down");
            publish_role(server, "stepped_down");
          },
          [&](const node::Reconfigured& n) { on_reconfigured(server, n.configuration); },
          [&](const node::Removed&) { run_.publish(place, "removed", place); },
          [&](const node::SnapshotSaved&) { publish("snapshots_saved", "snapshot_saved"); },
          [&](const node::SnapshotInstalled&) { publish("snapshots_installed", "snapshot_installed"); },
          [&](const node::DisksFull& n) {
            if (!n.members.empty()) run_.count("growth_refused");
          },
          [&](const node::LevelChanged& n) { checks_.raft.check_level(server, n.level); },
          [&](const node::PeerTooOld& n) {
            run_.count("programs_too_old");
            if (const auto peer = deployment_.servers.place_of(n.peer))
              order_upgrade(deployment_.orders, *peer);
          },
          [](const node::MessageTooLarge&) {},
          // A delayed message causes this note too. Real connections have no such messages.
          [](const node::PeerForgot&) {},
          [&](const node::Halted& n) {
            run_.status.fail({"raft_invariants", "unknown_entry: " + server_name(place) + " received entry " +
                                                     std::to_string(n.at.value) +
                                                     ", which its version does not support: " + n.why});
          },
          [&](const node::SnapshotRefused& n) {
            run_.status.fail({"raft_invariants", "snapshot_refused: " + server_name(place) +
                                                     " cannot read the snapshot from its leader: " + n.why});
          },
          [&](const node::DiskStalled&) { run_.count("disks_stalled"); },
          [](const node::DiskResumed&) {},
          [](const node::OwnDiskFull&) {},
          [](const node::GracePeriodRunning&) {},
          [](const node::GracePeriodOver&) {},
          // A server that runs on an old copy is a stray, which this monitor does not observe.
          [&](const node::Outdated&) {
            run_.status.fail({"raft_invariants", "wrongly_outdated: " + server_name(place) +
                                                     " discards its data, although it has lost nothing"});
          },
          [](const node::WaiterDisconnected&) {},
          [&](const lock::Event& event) { on_lock_event(place, {}, event); },
      },
      note);
}

// Of the other groups, only failures and the events that concern clients matter.
void ServerMonitor::on_other_group_note(Place server, host::GroupId group, const node::Note& note) {
  const auto fail = [&](const char* invariant, const std::string& why) {
    run_.status.fail({"raft_invariants", invariant + (": " + server_name(server)) + ", group " +
                                             std::to_string(group.value) + ": " + why});
  };
  base::visit(
      Overload{[&](const lock::Event& event) { on_lock_event(server, group, event); },
               [&](const node::BecameLeader&) { run_.count("elections_in_groups"); },
               [&](const node::Halted& n) { fail("unknown_entry", n.why); },
               [&](const node::SnapshotRefused& n) { fail("snapshot_refused", n.why); }, [](const auto&) {}},
      note);
}

void ServerMonitor::on_lock_event(Place server, host::GroupId group, const lock::Event& event) {
  const auto* grant = base::get_if<lock::LockGranted>(&event);
  if (grant) checks_.locks.check_token(*grant);
  if (!seen_events_.insert(std::tuple_cat(std::tuple(event.index()), identity_of(event))).second) return;
  checks_.locks.on_event(event);
  if (grant)
    checks_.locks.check_grant(deployment_.servers.at(server).replica(group)->node().machine(), *grant);
  const auto* ended = base::get_if<lock::HoldEnded>(&event);
  if (const auto& holders = deployment_.surroundings.holders; holders && ended)
    holders->on_ended(ended->token, ended->reason);
  if (const auto* session = base::get_if<lock::SessionEnded>(&event); session && session->expired)
    report_lost_session(deployment_, session->session, run_.queue.now());
  const auto trigger = to_trigger_event(server, event, deployment_.surroundings);
  run_.count(trigger.event);
  if (!trigger.lock.empty()) deployment_.surroundings.names_in_use.insert(trigger.lock);
  if (auto& holds = deployment_.surroundings.scripts.holds(); run_.scenario.has_scripts()) {
    if (grant) holds.on_grant(trigger.lock, grant->token, run_.queue.now());
    if (ended) holds.on_end(trigger.lock, ended->token, run_.queue.now());
  }
  // See observe_clients().
  if (grant && trigger.client && run_.scenario.runs_script(*trigger.client)) {
    deployment_.surroundings.granting_server = server;
    return run_.log(trace_line(server, trigger) + " for " +
                    Faults::name_of(*trigger.client, run_.scenario.machines()));
  }
  run_.publish(server, trigger);
  if (trigger.reason != "session_expired" && trigger.reason != "lease_expired") return;
  if (ended) deployment_.surroundings.experience.on_lease_end(ended->token, run_.queue.now());
  run_.count("lease_ended_while_held");
  run_.publish(server, {"lease_ended", server, trigger.client, trigger.lock, "", trigger.reason});
}

void ServerMonitor::on_elected(const Server& server) {
  if (leader_) run_.count("leader_changes");
  run_.count("elections");
  deployment_.surroundings.experience.on_election(run_.queue.now());
  if (leader_ != server.place()) old_leader_ = leader_;
  leader_ = server.place();
  publish_role(server, "leader_elected");
  if (check::is_joint(server.node().raft().configuration())) run_.count("elections_in_joint");
}

void ServerMonitor::on_reconfigured(const Server& server, const raft::Configuration& configuration) {
  const auto place = server.place();
  deployment_.membership.set_logged(place, configuration);
  if (run_.trace.on())
    run_.log(server_name(place) + " uses configuration [" + check::describe(configuration) + "]");
  if (!server.node().raft().is_leader()) return;
  run_.publish(place, "config_appended", place);
  if (check::is_joint(configuration)) run_.publish(place, "joint", place);
  const auto is_new = [&](const raft::Member& member) {
    return !deployment_.membership.is_member(member.id);
  };
  if (std::ranges::any_of(configuration.members, is_new)) run_.publish(place, "join_started", place);
}

}  // namespace sim
