// A log recorded by a released version: the commands of each entry and the result of applying them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/result.hpp"
#include "core/state/machine.hpp"

namespace released {

// The result after one entry. It is bit-identical on every replica of the released version.
struct State {
  std::uint64_t digest = 0;    // Machine::digest
  std::uint32_t answers = 0;   // CRC-32C of all replies in their wire encoding
  std::uint32_t snapshot = 0;  // CRC-32C of the snapshot's bytes
  bool operator==(const State&) const = default;
};

struct LogEntry {
  lock::LogTime stamp;
  std::string commands;  // as in a log entry's payload
  State after;
};

// Returns the state before the first entry of the group's log.
lock::Machine initial_state(base::Level level, base::GroupId group);
// Returns the file name of the group's log in a release's folder.
std::string log_name(base::GroupId group);

// Applies the entry and returns the result.
State apply(lock::Machine& machine, lock::LogTime stamp, const std::vector<lock::Command>& commands);
std::string snapshot_of(const lock::Machine& machine);

// For each entry the file has the stamp and the payload's length as varints, the payload, and the fields of
// State as fixed-width little-endian numbers.
std::string encode(const std::vector<LogEntry>& log);
base::Result<std::vector<LogEntry>> decode(std::string_view bytes);

}  // namespace released
