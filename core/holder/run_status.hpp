// Writes the status records of `lockctl run --status`: `running` before the command, and its outcome after
// it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/holder/calls.hpp"
#include "core/holder/outcome.hpp"

namespace holder {

// A write keeps a longer retention of the record, and a value that was written under the same hold.
class RunStatus {
 public:
  struct Config {
    std::vector<std::string> names;  // that the hold has exclusively
    lock::Token token;
    Duration timeout;        // of each request
    bool is_nested = false;  // An enclosing command has the same hold.
  };
  // Receives the outcome of the first request that has failed, or nullopt.
  using OnWritten = std::function<void(const std::optional<client::Outcome>&)>;

  RunStatus(client::Driver& driver, Config config) : driver_(driver), config_(std::move(config)) {}

  // Skips a name whose record has an unfinished state from an enclosing command.
  void write_start(OnWritten done);
  // Writes to the names that write_start() has written. Requires that the lock was not lost.
  void write_outcome(const CommandOutcome& outcome, OnWritten done);

 private:
  void read_next();
  void on_read(const lock::Record* record);
  void write(const lock::SetStatus& request);

  client::Driver& driver_;
  Config config_;
  std::vector<std::string> unwritten_;  // the last one first
  std::vector<std::string> started_;
  std::string state_;
  std::optional<std::int64_t> code_;
  std::string warning_;
  OnWritten done_;
};

}  // namespace holder
