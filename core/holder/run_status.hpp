// Writes the status records of `lockctl run --status`: `running` before the command, and its outcome after
// it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/holder/supervisor.hpp"

namespace holder {

class RunStatus {
 public:
  struct Config {
    std::vector<std::string> names;  // of the hold
    lock::Token token;
    Duration timeout;  // of each request
  };
  // Receives the outcome of the first write that has failed, or nullopt.
  using OnWritten = std::function<void(const std::optional<client::Outcome>&)>;

  RunStatus(client::Driver& driver, Config config) : driver_(driver), config_(std::move(config)) {}

  void write_start(OnWritten done);
  // Keeps a value that the command has written under the same hold. Requires that the lock was not lost.
  void write_outcome(const CommandEnd& end, int code, OnWritten done);

 private:
  void continue_at(std::size_t name);
  void write(std::size_t name, std::string value);

  client::Driver& driver_;
  Config config_;
  std::string state_;
  std::optional<std::int64_t> code_;
  OnWritten done_;
};

}  // namespace holder
