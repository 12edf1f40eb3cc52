// What a released version made of a log: each entry's commands, and what applying them gave.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "core/state/machine.hpp"

namespace released {

// After one entry. Every replica of the released version has these, to the bit.
struct State {
  std::uint64_t digest = 0;    // Machine::digest
  std::uint32_t answers = 0;   // CRC-32C of every answer as the wire carries it
  std::uint32_t snapshot = 0;  // CRC-32C of the snapshot's bytes
  bool operator==(const State&) const = default;
};

struct LogEntry {
  lock::LogTime stamp;
  std::string commands;  // as in a log entry's payload
  State after;
};

// The state before the first entry of that group's log.
lock::Machine initial_state(base::Level level, base::GroupId group);
// The file of that group's log in the folder of a release.
std::string log_name(base::GroupId group);

// Applies the entry and tells what that gave.
State apply(lock::Machine& machine, lock::LogTime stamp, const std::vector<lock::Command>& commands);
std::string snapshot_of(const lock::Machine& machine);

// The file: per entry the stamp and the payload's length as varints, the payload, then the fields of State,
// of fixed width and little-endian.
std::string encode(const std::vector<LogEntry>& log);
base::Result<std::vector<LogEntry>> decode(std::string_view bytes);

}  // namespace released
