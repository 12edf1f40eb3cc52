// What happened in a run, as plain data for the code that draws or explains it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/engine/event_queue.hpp"
#include "sim/world/record/abstract_states.hpp"

namespace sim {

// A server's state from `at` until its next recorded state.
struct ServerState {
  // A range of entries with the same term.
  struct Entries {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::uint64_t term = 0;
    bool operator==(const Entries&) const = default;
  };
  Time at{0};
  Place server = 0;
  bool lives = false;  // If the machine has no server, the fields below are meaningless.
  bool paused = false;
  Part part = Part::down;  // For a server that is down, only the disk fields are known.
  std::uint64_t term = 0;
  std::optional<std::uint64_t> vote;  // node ids
  std::optional<std::uint64_t> leader;
  std::uint64_t committed = 0;
  std::uint64_t applied = 0;
  std::vector<Entries> log;  // its newest terms
  std::uint64_t snapshot = 0;
  std::uint64_t disk_term = 0;
  std::optional<std::uint64_t> disk_vote;
  std::vector<Entries> disk_log;
  std::uint64_t unsynced = 0;  // writes
  Duration clock_ahead{0};     // of simulated time, since the start of the run
};

struct RecordedMessage {
  Time sent{0};
  std::optional<Time> arrived;  // nullopt: lost, or still in flight
  Place from = 0;
  Place to = 0;
  std::string kind;  // from raft::name_of
  std::uint64_t term = 0;
  std::uint64_t entries = 0;  // how many it carries
};

// A hold of one name, either as its client sees it by its local lease deadline, or as the servers' state has
// it.
struct RecordedHold {
  Place client = 0;
  std::string name;
  std::uint64_t token = 0;
  Time from{0};
  std::optional<Time> to;  // nullopt: until the end of the record
};

struct RecordedLeader {
  Place server = 0;
  std::uint64_t term = 0;
  Time from{0};
  std::optional<Time> to;  // nullopt: until the end of the record
};

// The servers have ended a hold because its lease had expired.
struct LostLease {
  Time at{0};
  Place client = kNobody;
  std::string name;
};

struct RunRecord {
  // The caller sets these. States and messages are recorded only between them; the rest is always recorded.
  Time from{0};
  Time until = Time::max();

  Time end{0};                              // of the run
  std::vector<std::uint64_t> nodes;         // by place: the id of its last server, or 0
  std::vector<std::int64_t> drift_ppm;      // by place, for servers and clients
  std::vector<std::string> client_names;    // by client number in the history, from 1
  std::map<std::uint64_t, Place> sessions;  // the client of each session
  std::vector<ServerState> states;          // by time; the oldest are dropped at a limit
  std::vector<RecordedMessage> messages;    // ordered and limited like `states`
  std::vector<RecordedHold> believed;
  std::vector<RecordedHold> granted;
  std::vector<RecordedLeader> leaders;  // of the first group
  std::vector<LostLease> lost_leases;
};

}  // namespace sim
