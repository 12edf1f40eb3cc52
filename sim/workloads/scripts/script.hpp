// A command line of a workload, as lockctl's parser has read it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/holder/verbs/options.hpp"
#include "sim/engine/distribution.hpp"
#include "sim/engine/event_queue.hpp"

namespace sim {

// `sleep`, `true` or `false`.
struct ScriptWork {
  Duration takes{0};
  int code = 0;
};

struct ScriptCall {
  holder::Settings settings;
  holder::Call call;
  std::vector<std::string> arguments;  // of lockctl, without the words of its command
  ScriptWork work = {};                // of its command, if it has one
  std::string sets_variable = {};      // to the token that it prints
  // This variable is the end of that argument, and has the token of the request.
  std::string token_variable = {};
  std::size_t token_argument = 0;
  std::optional<std::size_t> pid_argument = {};  // `$$` is the end of this argument.

  // Returns null unless the call is a run, an election or a job.
  const holder::LockedCommand* locked_command() const;
  const holder::Once* job() const { return base::get_if<holder::Once>(&call); }
  // Returns the options of its lock, or nullopt for a single request.
  std::optional<holder::LockOptions> lock() const;
  // Returns the full names that it requests, or among which it chooses.
  std::vector<std::string> names() const;
  bool is_acquire() const { return base::holds_alternative<holder::DetachedAcquire>(call); }
  // Returns null unless the call is an `acquire` whose lease is renewed.
  const holder::DetachedAcquire* renewed_acquire() const;
  // Returns true if lockctl stops the work under this call before its hold ends.
  bool stops_work_at_loss() const;
  // Returns the full name that a `release` frees, and nullopt for any other call.
  std::optional<std::string> released_name() const;
};

// `trap 'CALL' EXIT`.
struct ScriptTrap {
  ScriptCall call;
};

// `exit`, with the last exit code if it has none of its own.
struct ScriptExit {
  std::optional<int> code;
};

struct ScriptStep {
  enum class When : std::uint8_t { always, after_success, after_failure };
  When when = When::always;
  base::Variant<ScriptWork, ScriptCall, ScriptTrap, ScriptExit> what;

  // Returns true for an `elect`, and for work that is not meant to end.
  bool is_endless() const;
};

// The wall clock of the client machines.
struct Calendar {
  client::WallSeconds start = 1'767'225'600;  // 2026-01-01, at the beginning of the run
  client::Zone zone = client::utc_zone();
  client::FindZone find_zone = client::find_utc;

  // These convert between the time of the run and milliseconds since 1970.
  std::int64_t millis_at(Time time) const {
    return start * 1000 + std::chrono::floor<lock::Millis>(time).count();
  }
  Time time_at(std::int64_t millis) const { return lock::Millis(millis - start * 1000); }
};

struct Script {
  std::string line;  // with the values of the entry's keys
  std::vector<ScriptStep> steps;
  Calendar calendar = {};
  // Without these two, the line starts once.
  std::optional<Distribution> repeat_ns = {};  // the pause between an exit and the next start
  std::optional<client::Schedule> cron = {};
  std::optional<Distribution> offset_ns = {};  // replaces the offset that the clients of a seed share

  // Includes the calls of traps.
  std::vector<const ScriptCall*> calls() const;
  bool recurs() const { return repeat_ns || cron; }
  // Returns true if the line has an endless step.
  bool is_service() const;
  // Returns true if a call under a crontab line stands for its job. A `once` takes that role alone.
  bool is_job(const ScriptCall& call) const;
  // Returns true if the result of one of its calls depends on which shell has made it.
  bool needs_shell() const;
  // Returns the longest time between two renewals of one of its leases.
  Duration renewal_interval() const;
  // Returns the longest of its leases and lock delays.
  Duration longest_lease() const;
  // Returns the longest piece of work that is meant to end.
  Duration longest_work() const;
  // Returns the longest time for which it can keep itself or others waiting, without taking a step.
  Duration longest_delay() const;
};

}  // namespace sim
