// Reads the events in the log of `lockd -v` (net/server/event_line.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/raft/configuration.hpp"

namespace real {

// A field that the event does not have is empty or 0.
struct LogEvent {
  std::string event;  // as a scenario's `when` names it, or "members", "serving" or "snapshot_refused"
  std::uint64_t group = 0;
  std::string lock = {};
  std::string state = {};
  std::string reason = {};
  std::uint64_t token = 0;
  std::uint64_t session = 0;
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  raft::Configuration members = {};  // without addresses
};

// Reads a line of the JSON log. Returns nullopt for a line without an event, and for one that is not JSON.
std::optional<LogEvent> read_json_line(std::string_view line);

}  // namespace real
