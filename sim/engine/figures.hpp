// What the clients of one run have experienced, in the terms of a scenario's author.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/engine/coverage.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim {

// How the values of several seeds are combined.
enum class FigureKind : std::uint8_t { count, median_time, percentile_time, longest_time };

struct Figure {
  const char* name;   // in scenarios and in JSON
  const char* label;  // in text
  FigureKind kind;
  const char* description = "";
  bool is_harm = true;           // The highest value is the worst one.
  std::uint32_t percentile = 0;  // of the waits
};

inline constexpr const char* kOverlaps = "overlaps";

inline constexpr std::array kFigures{
    Figure{"locks_granted", "locks granted", FigureKind::count,
           "Grants of a lock or of a run of a job, for each name.", false},
    Figure{"leases_lost", "leases lost", FigureKind::count,
           "Holds that a client had received, and that ended because their lease or their session expired, "
           "also after a crash of that client. A hold whose work had finished does not count."},
    Figure{"commands_killed", "commands killed", FigureKind::count,
           "Commands that `lockctl` stopped because their lock was lost or about to be."},
    Figure{"jobs_doubled", "jobs doubled", FigureKind::count,
           "Jobs whose command succeeded again, because an earlier success was not recorded."},
    Figure{"jobs_missed", "jobs missed", FigureKind::count,
           "Times of `cron`, or periods of a job, within the timeline for which no work succeeded. Work "
           "that starts more than a minute early does not count. For `scheduled`, the timeline must have a "
           "whole period."},
    Figure{
        kOverlaps, "overlaps", FigureKind::count,
        "Starts of work under an exclusive lock while other work still runs under it, or under a semaphore "
        "whose slots are all in use. Without this key, one is a violation; `{\"min\": 0}` allows any."},
    Figure{"median_wait", "median wait", FigureKind::median_time,
           "Median time from a request or a call of `lockctl` to its grant, or to the result of another run "
           "of the job.",
           true, 50},
    Figure{"p90_wait", "p90 wait", FigureKind::percentile_time, "The 90th percentile of those times.", true,
           90},
    Figure{"p99_wait", "p99 wait", FigureKind::percentile_time, "Their 99th percentile.", true, 99},
    Figure{"longest_wait", "longest wait", FigureKind::longest_time,
           "The longest such time, also of requests that gave up or never ended."},
    Figure{"longest_unanswered", "longest unanswered", FigureKind::longest_time,
           "Longest time that a call, such as an acquire or a release, waited for a reply, over all of its "
           "attempts. A place in a queue counts as a reply. The renewals of a session do not count, so limit "
           "`commands_killed` for a holder."},
    Figure{"longest_takeover", "longest takeover", FigureKind::longest_time,
           "Longest time from the crash, the kill or the pause of a command to the start of the first "
           "one after its hold has ended. It counts only if another start waits for that lock, or is still "
           "to come."}};

// The values by the figures' names. A time is in milliseconds. A value is absent if nothing was measured.
using Figures = Coverage;

// Returns null if there is no such figure.
const Figure* find_figure(std::string_view name);
// Formats a value of a figure or of a counter.
std::string figure_text(std::string_view name, std::uint64_t value);

// How a start of a command line has ended: with an exit code, or with one of the following words.
struct ScriptEnd {
  std::string line, end;
};
inline constexpr const char* kScriptCrashed = "crashed";        // with its machine
inline constexpr const char* kScriptRunning = "running";        // It is not meant to exit.
inline constexpr const char* kScriptUnfinished = "unfinished";  // The run ended first.
inline constexpr const char* kExitCodes = "exit_codes";
// Figures counts such ends under these keys.
std::string exit_key(const ScriptEnd& end);
std::optional<ScriptEnd> exit_of_key(std::string_view key);

// Figures has this key for a time that is only a lower bound.
std::string lower_bound_key(std::string_view name);

// Figures also has a histogram of the waits, so that percentiles can span several seeds. Its keys stand for
// milliseconds, rounded up to three digits.
std::string wait_key(std::uint64_t millis);
std::optional<std::uint64_t> wait_of_key(std::string_view key);
// Returns the index of a percentile among `count` sorted values.
constexpr std::uint64_t rank_of(std::uint32_t percentile, std::uint64_t count) {
  return count * percentile / 100;
}

struct Moment {
  Place place = kNobody;
  Time at{0};
};

// Why a figure is only a lower bound.
struct CutOff {
  Moment since;
  std::string what;  // continues "client 1 at 5s "
  bool needs_end_of_fault = false;
  bool needs_longer_wait = false;  // The waiters had given up.
};

struct CountedEvent {
  std::string name;  // of a figure, or an exit_key()
  Moment moment;
  std::string cause = {};  // of a harm, if the run has one
};

struct Measured {
  Figures values;
  std::map<std::string, Moment> worst;  // the start of the longest time, or the first event of a count
  std::map<std::string, CutOff> cut_off;
  std::vector<CountedEvent> counted;

  void add_time(const std::string& name, Duration time, Moment start);
  void add_count(const std::string& name, Moment moment);
  // Returns the values, and the lower_bound_key() of each time that was cut off.
  Figures figures() const;
};

// Selects exits by their code.
struct ExitFilter {
  std::optional<std::string> line;  // nullopt means all lines
  std::set<int> codes;
  bool is_inverted = false;
};

// The range that a scenario expects of a figure or a counter in every seed.
struct Bound {
  std::string name;
  std::optional<std::uint64_t> least, most;
  std::optional<ExitFilter> exits = {};  // The range is then that of their number.
};

}  // namespace sim
