// The configuration of a node, and the inputs and effects of its step.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/api/event.hpp"
#include "core/api/identity.hpp"
#include "core/api/limits.hpp"
#include "core/api/request.hpp"
#include "core/base/variant.hpp"
#include "core/node/step/ticket.hpp"
#include "core/node/step/tuning.hpp"
#include "core/raft/raft.hpp"
#include "core/wire/codec.hpp"

namespace node {

using base::Instant;
using base::NodeId;

// Says when a server takes a snapshot of its state, so that it can compact its log.
struct SnapshotPolicy {
  // A snapshot is taken once this many entries, or bytes of entries, were applied since the last one.
  std::uint64_t entries = 100'000;
  std::uint64_t bytes = 32u << 20;
  // If the last snapshot is larger than this, both thresholds grow in proportion. Otherwise a busy cluster
  // would write a million records every few seconds. A start takes about as long for such a log as for such a
  // snapshot.
  std::uint64_t light_bytes = 64u << 20;
  // Compaction keeps the lesser of these amounts of the log, for slow followers.
  std::uint64_t keep_entries = 10'000;
  std::uint64_t keep_bytes = 8u << 20;
  std::size_t piece_bytes = 128u << 10;  // The size of a snapshot chunk.
  // The disk needs this much beside a whole snapshot, for the log until then and for the store's overhead.
  std::uint64_t spare_bytes = 32u << 20;
};

struct Config {
  raft::Config raft;
  base::ClusterId cluster;
  // The highest level that this program supports. A simulated older release has a lower one.
  base::Level newest_level = base::kLevelNewest;
  // This replaces raft::Config::level_min. The simulator lowers it to write the log of an old release.
  base::Level level_min = base::kLevelBaseline;
  // While this server is a member, only an operator raises the cluster's level.
  bool holds_level = false;
  // In every group but the first, `raft.self` is a replica number, and Raft is quiescent while it is idle.
  base::GroupId group;
  lock::Limits limits;
  SnapshotPolicy snapshots;
  Tuning tuning = {};
  std::string cluster_name = {};  // The operator has set this name. It is empty otherwise.
  std::uint64_t process = 0;      // See wire::ServerHello.
  std::string console = {};       // likewise
  // The simulator sets this. The leader then also decodes its own entries, and compares them with the slots.
  bool checks_slots = false;
};

// What a peer reports about its program.
struct Announcement {
  base::Level newest = base::kLevelBaseline;
  bool holds_level = false;
  std::string version;
  std::string cluster_name = {};  // See Config.
  std::string console = {};       // See wire::ServerHello.
  bool operator==(const Announcement&) const = default;
};

struct Received {
  NodeId from;
  raft::Message message;
};
// A request, decoded once. It lives until its last reply, and until its entry is applied or discarded. From
// its submission to its first reply it belongs to the node, which signs a command and applies it from here.
struct Slot : wire::ClientRequest {
  lock::Identity by;
  Ticket ticket = {};  // It never changes after the submission. The node's own commands have 0.

  // Requires that the request is a command.
  lock::Command& command() { return base::get<lock::Command>(request); }
};
using SlotPtr = std::shared_ptr<Slot>;
inline SlotPtr make_slot(Ticket ticket, lock::Request request,
                         lock::Consistency consistency = lock::Consistency::linearizable,
                         lock::Identity by = {}) {
  return std::make_shared<Slot>(Slot{{0, consistency, std::move(request)}, std::move(by), ticket});
}
// The client no longer waits for this ticket.
struct Abandoned {
  Ticket ticket;
};
// An announcement is valid while the outgoing connection to the peer lives. Nullopt reports its end.
struct Announced {
  NodeId peer;
  std::optional<Announcement> announcement;
};
// The leader of a quiescent group has stopped replying, although its connection may still be open.
struct Silent {
  NodeId peer;
};
// Bulk data delays the messages between this server and another. See raft::Raft::on_backlog().
struct Backlog {
  NodeId server;
};
// The store's files can still grow by this much.
struct DiskSpace {
  std::uint64_t bytes;
};
// The machine's wall clock shows Instant::since_origin plus this, since 1970.
struct WallOffset {
  lock::Millis offset;
};
struct TimerFired {};
struct Durable {
  raft::WriteId write;
};
// The group `to` has applied the messages up to `through`, which is nullopt if the request failed.
struct MessagesDelivered {
  base::GroupId to;
  std::optional<std::uint64_t> through;
};
// The members that the group map assigns to a group other than the first.
struct WantedMembers {
  std::vector<raft::Member> members;  // They are sorted by id.
  NodeId last_id;
  std::uint64_t version = 0;  // See lock::Replicas.
  base::Level level = {};     // The first group has committed this level, and the others follow it.
  bool operator==(const WantedMembers&) const = default;
};
// The host reports to the first group what keeps the server from being caught up, if anything does.
struct ServerReadiness {
  std::string waiting_for;
  lock::ServiceState other_groups = {};  // the worst that a replica of another group reports
  bool operator==(const ServerReadiness&) const = default;
};
// The result of comparing --members with the cluster (core/startup). All texts are for people.
struct ListFindings {
  std::string suspension;  // If this is not empty, it says why the server must grant nothing new.
  std::vector<std::string> differences = {};
  bool operator==(const ListFindings&) const = default;
};
// The server has lost data that it had acknowledged, so none of its replicas may vote. As a note, this means
// that the server must stop, and must never start under its id again.
struct Outdated {};
using Input =
    base::Variant<Received, SlotPtr, Abandoned, Announced, Silent, Backlog, DiskSpace, TimerFired, Durable,
                  MessagesDelivered, WantedMembers, ServerReadiness, ListFindings, Outdated, WallOffset>;

struct Response {
  Ticket ticket;
  lock::Reply reply;
};

// The following notes serve logs, metrics and the simulator's triggers.
struct BecameLeader {
  raft::Term term;
};
struct SteppedDown {
  raft::Term term;  // The server led in this term.
};
// A configuration has taken effect, committed or not.
struct Reconfigured {
  raft::Configuration configuration;
};
// The log has another level from now on, committed or not.
struct LevelChanged {
  base::Level level;
};
// The removal of this server is committed.
struct Removed {};
// A member's program does not support the cluster's level. It receives no entries until it is upgraded.
struct PeerTooOld {
  NodeId peer;
  std::string version;
  base::Level knows;
  base::Level needed;
};
// A log entry or a snapshot chunk is larger than a server reads, and is not sent.
struct MessageTooLarge {
  NodeId server;
  std::uint64_t bytes = 0;
  std::uint64_t bytes_max = 0;
};
// A member has lost entries that it had acknowledged to this leader.
struct PeerForgot {
  NodeId peer;
};
// This program cannot decode a committed entry. It applies nothing and serves no query until it is upgraded.
struct Halted {
  raft::Index at;
  std::string why;
};
struct SnapshotSaved {
  raft::SnapshotMeta meta;
  std::uint64_t bytes = 0;
};
struct SnapshotInstalled {
  raft::SnapshotMeta meta;
};
// The leader sent a snapshot that cannot be read.
struct SnapshotRefused {
  std::string why;
};
// These members have no disk space for a larger state, and the others are no majority. An empty list means
// that the state may grow again.
struct DisksFull {
  std::vector<NodeId> members;
};
// This server has too little disk space for a larger state, or has enough again.
struct OwnDiskFull {
  bool is_full = false;
};
// One write has taken longer than raft::Tuning::write_max. A leader transfers leadership if a peer replies.
struct DiskStalled {
  base::Duration since;
  bool leads = false;
};
// The stalled write has finished.
struct DiskResumed {};
// This leader proposes to withdraw a queued request of the session, whose client has disconnected.
struct WaiterDisconnected {
  lock::SessionId session;
};
// The cluster grants nothing for this long, after a restore or a recovery.
struct GracePeriodRunning {
  lock::Millis left;
};
// The grace period has expired, or an operator has ended it.
struct GracePeriodOver {};
using Note = base::Variant<DisksFull, OwnDiskFull, BecameLeader, SteppedDown, Reconfigured, LevelChanged,
                           Removed, PeerTooOld, MessageTooLarge, PeerForgot, Halted, SnapshotSaved,
                           SnapshotInstalled, SnapshotRefused, DiskStalled, DiskResumed, WaiterDisconnected,
                           GracePeriodRunning, GracePeriodOver, Outdated, lock::Event>;

// The host sends these messages to the leader of `to`, and reports the result with MessagesDelivered.
struct Delivery {
  base::GroupId to;
  lock::ReceiveMessages messages;
};

struct Effects {
  std::optional<raft::Write> write;
  std::vector<raft::Send> sends;
  std::vector<Response> responses;
  std::vector<Note> notes;
  std::vector<Delivery> deliveries;
  // The members are reported in the first step and after every change.
  std::optional<raft::Configuration> members;
  Instant wake_at;  // The node needs a step with TimerFired by then.
};

// A member on which replicas of the other groups may be placed.
struct Candidate {
  NodeId server;
  base::Duration silent_for{0};
  bool operator==(const Candidate&) const = default;
};

}  // namespace node
