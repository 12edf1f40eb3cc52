// What happened in a run, as plain data for whoever draws or explains it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/engine/event_queue.hpp"
#include "sim/world/record/abstract_states.hpp"

namespace sim {

// A server from a moment on, until the next of its states.
struct ServerState {
  // Entries of one term that follow one another.
  struct Entries {
    std::uint64_t first = 0;
    std::uint64_t last = 0;
    std::uint64_t term = 0;
    bool operator==(const Entries&) const = default;
  };
  Time at{0};
  Place server = 0;
  bool lives = false;  // somebody is installed there; otherwise nothing below means anything
  bool paused = false;
  Part part = Part::down;  // of one that is down only what its disk holds is known
  std::uint64_t term = 0;
  std::optional<std::uint64_t> vote;  // node ids
  std::optional<std::uint64_t> leader;
  std::uint64_t committed = 0;
  std::uint64_t applied = 0;
  std::vector<Entries> log;  // the newest terms of it
  std::uint64_t snapshot = 0;
  std::uint64_t disk_term = 0;
  std::optional<std::uint64_t> disk_vote;
  std::vector<Entries> disk_log;
  std::uint64_t unsynced = 0;  // writes
  Duration clock_ahead{0};     // of the world's time, since the machine began
};

struct RecordedMessage {
  Time sent{0};
  std::optional<Time> arrived;  // nothing: lost, or still on its way
  Place from = 0;
  Place to = 0;
  std::string kind;  // as raft::name_of says it
  std::uint64_t term = 0;
  std::uint64_t entries = 0;  // that it carries
};

// A hold of one name: as its client counts on it by its own clock, or as it stands in the servers' state.
struct RecordedHold {
  Place client = 0;
  std::string name;
  std::uint64_t token = 0;
  Time from{0};
  std::optional<Time> to;  // nothing: until the record's end
};

struct RunRecord {
  // Asked for: states and messages are recorded between these only. Holds always are.
  Time from{0};
  Time until = Time::max();

  Time end{0};                              // of the run
  std::vector<std::uint64_t> nodes;         // by place: who lived there last; 0: nobody
  std::vector<std::int64_t> drift_ppm;      // by place, of servers and clients: how much faster a clock runs
  std::vector<std::string> client_names;    // by the number that the history knows a client by, from 1
  std::map<std::uint64_t, Place> sessions;  // whose each was
  std::vector<ServerState> states;          // by time; the newest, where there are too many
  std::vector<RecordedMessage> messages;    // likewise
  std::vector<RecordedHold> believed;
  std::vector<RecordedHold> granted;
};

}  // namespace sim
