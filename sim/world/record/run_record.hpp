// What happened in a run, as plain data for the code that draws or explains it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/engine/event_queue.hpp"
#include "sim/engine/figures.hpp"
#include "sim/world/record/abstract_states.hpp"

namespace sim {

// A range of log entries with the same term.
struct TermEntries {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  std::uint64_t term = 0;
  bool operator==(const TermEntries&) const = default;
};

// A server's state in the first Raft group, from `at` until its next recorded state.
struct ServerState {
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
  std::vector<TermEntries> log;            // its newest terms
  std::optional<TermEntries> overwritten;  // by the step that led to this state
  std::uint64_t snapshot = 0;
  std::uint64_t disk_term = 0;
  std::optional<std::uint64_t> disk_vote;
  std::vector<TermEntries> disk_log;
  std::uint64_t unsynced = 0;  // writes
  Duration clock_jumps{0};     // their sum so far
};

struct RecordedMessage {
  Time sent{0};
  std::optional<Time> arrived;  // nullopt: lost, or still in flight
  Place from = 0;
  Place to = 0;
  std::string kind;     // from raft::name_of
  std::string details;  // from message_details()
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

// The servers have ended a hold because its lease had expired.
struct LostLease {
  Time at{0};
  Place client = kNobody;
  std::string name;
};

// Both ends are included.
struct TimeRange {
  Time from{0};
  Time until{0};
};

inline constexpr std::size_t kPaceStep = 64;

struct RunRecord {
  // The caller sets these, in ascending order. States and messages are recorded only within them, and each
  // begins with the states of all servers. The rest is always recorded.
  std::vector<TimeRange> periods;

  Time end{0};                  // of the run
  std::optional<Time> failure;  // when a check failed, or when the worst case of a missed limit began
  Place failed_at = kNobody;    // the machine at which that happened, if there is one
  std::vector<Time> pace;       // the time of every kPaceStep-th state or message, also outside the periods
  std::map<std::uint64_t, Place> places;    // by node id
  std::vector<std::int64_t> drift_ppm;      // by place, for servers and clients
  std::vector<std::string> client_names;    // by client number in the history, from 1
  std::map<std::uint64_t, Place> sessions;  // the client of each session
  std::vector<ServerState> states;          // by time
  std::vector<RecordedMessage> messages;    // by time
  std::vector<RecordedHold> believed;
  std::vector<RecordedHold> granted;
  std::vector<RecordedHold> work;  // of command lines; the token is 0 if the lock was not granted
  // The states in which a role, a term or a vote changed, or entries were overwritten.
  std::vector<ServerState> roles;
  std::vector<CountedEvent> counted;
  std::vector<LostLease> lost_leases;
};

}  // namespace sim
