// What the parts of a simulated client share with each other, and with the other clients of a run.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/client/client.hpp"
#include "core/wire/frame.hpp"
#include "sim/client/experience.hpp"
#include "sim/client/history_recorder.hpp"
#include "sim/client/key_history.hpp"
#include "sim/client/object_store.hpp"
#include "sim/client/script_tally.hpp"
#include "sim/client/watchers.hpp"
#include "sim/client/work_log.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/engine/effect_log.hpp"
#include "sim/engine/machine_clock.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/connections.hpp"

namespace sim {

// A violation that a program has found in the replies that it received.
struct ProgramFailure {
  Violation violation;
  Time at;
  Place client;
};

constexpr const char* kOnlyRefused = "all its requests were refused, the last one because ";
constexpr const char* kNeverFired = "its trigger never fired";

class CommandChecks;
class HolderChecks;
class ShellStarter;
struct RedisRun;

// All clients of a run share this.
struct Surroundings {
  // Returns a reader for the frames that servers send.
  wire::FrameReader frame_reader() const {
    return wire::FrameReader(wire::kMessageBytesMax, base::kLevelNewest, fragment_bytes);
  }

  Queue& queue;
  Connections& network;
  History& history;
  Coverage& coverage;
  ObjectStore& store;
  Place servers;                                   // the number of server machines
  std::map<lock::SessionId, Place> sessions;       // the client of every session, open or ended
  std::map<Place, lock::SessionId> open_sessions;  // as their clients know them
  bool winding_down = false;
  bool has_tight_limits = false;  // The cluster began with other limits than the defaults.
  Duration lease_min{0};          // The servers extend the lease of a session to this.
  bool has_refused = false;       // A client has received a refusal.
  // When a server last refused a valid request of each client, and why.
  std::map<Place, std::pair<Time, std::string>> put_off = {};
  std::function<void(Place, const lock::Refused&)> on_refusal = {};  // may be empty
  client::Tuning client_tuning = {};
  std::size_t fragment_bytes = wire::kPayloadBytesMax;
  Experience experience = {};
  ScriptTally scripts = {};
  WorkLog work = {};
  ShellStarter* shells = nullptr;  // starts real processes; null in the simulator
  // A command line has begun its work under this name.
  std::function<void(Place, const std::string&)> on_script_granted = {};
  std::optional<Place> granting_server = {};  // of the last grant to a command line
  // A session that is opened together with its first request gets a grant before its client learns its id.
  std::map<std::string, Place, std::less<>> places_by_who = {};
  std::optional<ProgramFailure> program_failure = {};  // the first
  // The ancestors of each session, as its client reports them.
  std::map<lock::SessionId, std::vector<lock::SessionId>> above = {};
  // The last acknowledged write of each record, and its TTL.
  struct Written {
    lock::Revision revision;
    lock::Millis ttl;
  };
  std::map<std::string, Written> written = {};
  std::set<lock::Token> given_back = {};  // A client has requested the end of these holds, or of an entry.
  std::optional<Time> raised = {};        // when the cluster left its first level
  bool is_level_forced = false;           // The operator has asked to raise the level.
  std::optional<Time> grace_ended = {};   // when the operator sent the request that ended a grace period
  Time suspended_until{0};  // A server may refuse grants until then, because it remembers its clone.
  Time last_election{0};    // in any group
  // When a renewal first told each client that a hold was taken from it.
  std::map<std::pair<Place, lock::Token>, Time> told_taken = {};
  Watchers watchers = {};
  std::shared_ptr<RedisRun> redis = {};              // null unless a client runs the program `redis`
  std::function<bool(Place)> is_stopped = {};        // empty if no client is ever stopped
  std::vector<std::string> accounts = {};            // of the clients, without duplicates
  std::optional<std::string> account_with_key = {};  // the first whose clients present access keys
  std::set<std::string> names_in_use = {};  // the pools, and the names and scoped keys that were used
  // The digests of each account's access keys, including revoked ones, oldest first.
  std::map<std::string, std::vector<std::string>> access_keys = {};
  std::map<std::string, lock::Token> last_tokens = {};  // the last that was granted for each name
  std::shared_ptr<CommandChecks> commands = {};         // null until a client runs a command
  std::shared_ptr<HolderChecks> holders = {};           // null until a client runs lockctl or the library
  bool has_safe_leases = false;                         // The scenario checks rules that depend on clocks.
  bool was_replaced = false;                            // A recovery or restore has begun a new cluster.
  bool has_strays = false;                              // The endpoints may belong to several clusters.
  // A client that has not connected yet counts as having used this cluster. Otherwise it would never accept a
  // single server while the other endpoints are silent.
  base::ClusterId known_cluster = {};
  KeyHistory keys = {};
  EffectLog step_effects{kNeverFired};                        // by the index in the timeline
  EffectLog client_effects{"its clients received no reply"};  // by place
  EffectLog write_effects{std::nullopt};  // the same, of requests that may change the state
};

// The machine of one client, and the instance of the client protocol that runs on it.
struct ClientMachine {
  // Returns the simulated time, which the machine's own clock does not show.
  Time now() const { return world.queue.now(); }
  void count(const char* counter) const { sim::count(world.coverage, counter); }
  void record_effect(const lock::Reply& reply, bool is_write = false) const {
    if (base::holds_alternative<lock::SessionClosed>(reply) ||
        base::holds_alternative<lock::KeptAlive>(reply))
      return;
    const auto* refused = base::get_if<lock::Refused>(&reply);
    const auto obstacle = refused ? Obstacle(kOnlyRefused + refused->text()) : std::nullopt;
    world.client_effects.record(place, obstacle);
    if (is_write) world.write_effects.record(place, obstacle);
  }
  // Schedules an event for the current process. It is dropped if that process crashes.
  void schedule(Time at, EventKind kind, std::uint64_t id = 0) const {
    world.queue.push(at, {.kind = kind, .actor = place, .epoch = epoch, .id = id});
  }

  Surroundings& world;
  Place place;
  Clock& clock;
  RandomStream& random;
  std::uint32_t epoch = 0;                      // changes when the process starts or crashes
  std::optional<client::Client> protocol = {};  // nullopt while the process is down
  bool is_pinned = false;                       // The protocol has only one endpoint.
};

}  // namespace sim
