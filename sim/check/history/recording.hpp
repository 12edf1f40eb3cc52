// A history, and what else its file records.
#pragma once

#include <chrono>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/history/assumptions.hpp"
#include "sim/check/history/client_names.hpp"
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

// The time of a Jepsen event is its position: its line, unless lines have several events or are reordered.
struct RecordedEvent {
  std::int64_t position = 0;
  std::uint64_t client = 0;
  std::size_t line = 0;
  std::string time;  // its `:time`, for a reader; it may be empty
};

struct Recording {
  History history;
  std::optional<Model> model = {};  // if it does not follow from the operations alone
  std::vector<FaultPeriod> faults = {};
  // These two are empty without ReadOptions::keeps_events.
  std::vector<RecordedEvent> events = {};  // by position
  History failed = {};                     // the calls that certainly had no effect
  ClientNames clients = {};
  bool has_times = false;          // Some event has one.
  std::int64_t last_position = 0;  // 0 if the file has no Jepsen events
  bool positions_are_lines = true;
  // The bytes of a binary file, to which the long strings of `history` refer.
  std::shared_ptr<const std::string> bytes = {};
  // How many parts of the file no check uses, by their description in the singular and in the plural.
  std::map<std::pair<std::string, std::string>, std::uint64_t> ignored = {};
  std::vector<std::string> warnings = {};  // about merged files that can conflict with no other

  // The assumptions that the user has not decided, with the first line that each concerns.
  std::map<Assumption, std::size_t> open = {};
  // For each operation, the assumptions that change it. It is empty for lockd's own formats.
  std::vector<Assumptions> affected_by = {};
  // Replaces `model` with `zero_at_first`, or if `any_holder` is open and not assumed.
  std::optional<Model> other_model = {};
  // The position of each event in the order of the times, if that contradicts the lines. It is sorted.
  std::vector<std::pair<std::int64_t, std::int64_t>> positions_by_time = {};
  // Maps those positions to one for each time, if that can make a difference. It is sorted.
  std::vector<std::pair<std::int64_t, std::int64_t>> positions_of_ties = {};

  // The line of each operation. It is empty unless the format is lockd's JSON.
  std::vector<std::size_t> lines = {};
  // If several files were merged, their lines are numbered consecutively, and this has the name of each by
  // its first line.
  std::map<std::size_t, std::string> files = {};
  bool starts_empty = false;  // The user has declared that the cluster had no state before the first call.
};

// What the user knows about a file.
struct ReadOptions {
  std::optional<Model> model = {};
  std::uint64_t permits = 0;  // of a semaphore; 0 if they are not given
  Decisions decisions = {};
  bool keeps_events = false;
  // For merged files: how far their clocks may be apart, and the unit of times that are numbers.
  std::chrono::nanoseconds clock_error{0};
  std::optional<std::chrono::nanoseconds> time_unit = {};
  std::uint64_t file_bytes_max = std::numeric_limits<std::uint64_t>::max();
};

// Returns text such as "line 12", or "a.jsonl:12" in merged files.
std::string line_text(const Recording& recording, std::size_t line);
Assumptions open_assumptions(const Recording& recording);
// Returns whether assume() would change an operation or its times.
bool changes_history(const Recording& recording, Assumptions assumed);
// Changes the operations and their times according to the assumptions. The model stays as it is.
void assume(Recording& recording, Assumptions assumed);
// Returns the model for a choice among the open assumptions.
std::optional<Model> model_under(const Recording& recording, Assumptions assumed);
// Returns a line such as "ignored: 2 failed calls", or nullopt if everything is used.
std::optional<std::string> ignored_line(const Recording& recording);

}  // namespace check
