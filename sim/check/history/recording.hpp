// A history, and what else its file records.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history/history.hpp"
#include "sim/check/history/model.hpp"

namespace check {

// Its times are on the same scale as those of the operations.
struct FaultPeriod {
  std::string what;
  std::int64_t from = 0;
  std::optional<std::int64_t> to = {};
  bool operator==(const FaultPeriod&) const = default;
};

struct Recording {
  History history;
  std::optional<Model> model = {};  // if it does not follow from the operations alone
  std::vector<FaultPeriod> faults = {};
  // The time of a Jepsen event is its position: its line, unless lines have several events. This sorted list
  // has the `:time` of each position that has one.
  std::vector<std::pair<std::int64_t, std::int64_t>> clock = {};
  std::int64_t last_position = 0;  // 0 if the file has no Jepsen events
  // The bytes of a binary file, to which the long strings of `history` refer.
  std::shared_ptr<const std::string> bytes = {};
};

// What the user knows about a file.
struct ReadOptions {
  std::optional<Model> model = {};
  std::uint64_t permits = 0;  // of a semaphore; 0 if they are not given
};

}  // namespace check
