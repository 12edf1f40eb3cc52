// What the command line of a subcommand asks for, with all defaults filled in.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/api/request.hpp"
#include "core/base/variant.hpp"
#include "core/client/types.hpp"
#include "core/holder/guard_schedule.hpp"
#include "core/holder/interventions.hpp"
#include "core/holder/release.hpp"
#include "core/schedule/schedule.hpp"

namespace holder {

using base::Duration;
using base::Instant;

// The lease of a session that has no hold of its own.
inline constexpr lock::Millis kSessionTtl{15'000};

// The global options that change what a subcommand does.
struct Settings {
  std::string ns;  // prepended to every name, with a slash
  Duration timeout = std::chrono::seconds(10);
  bool is_timeout_given = false;

  std::string full_name(const std::string& name) const;
  // Returns the name without the namespace prefix.
  std::string short_name(const std::string& full) const;
};

// Returns text such as `gpu=a100,fast`.
std::string labels_text(const lock::Labels& labels);

struct LockOptions {
  std::string name;                 // the first name; any of its names identifies a grant
  std::vector<lock::Wanted> locks;  // without the prefix Settings::ns
  std::uint32_t any = 0;            // how many of the names are wanted, in this order; 0 means all
  std::string pattern;              // an unresolved pool pattern, such as gpu*
  bool no_wait = false;
  Stage stage = Stage::waiting;  // decides which signals end the wait
  std::optional<Duration> wait;
  lock::Millis ttl{0};
  int timeout_code = 0;
  lock::Acquire request;             // complete but for `locks`, `any`, `wait` and `detached`
  int watched = -1;                  // The wait ends when this descriptor is readable.
  std::optional<lock::Token> shown;  // the token of the detached hold to re-acquire
  std::string shown_owner;           // The owner of that hold, whose token is not known yet.
  bool preempts = false;             // See Preemption.
  bool allow_leftovers = false;      // run even if leftover processes cannot be found
  std::string public_command;        // the part of the command that other clients may see

  // With --pool, `name` and `locks` are the name of the pool.
  bool is_for_members() const { return request.members.has_value(); }
  // Returns the text for messages: all names, as in `a,b`, or the request for a pool.
  std::string title() const;
  // Returns the start of the message for a request that was not granted.
  std::string not_acquired() const;
};

// The names are those of KillMode in systemd.kill(5).
enum class KillMode : std::uint8_t { group, mixed };

// `run` and `elect`.
struct LockedCommand {
  std::string verb;  // shown to other clients
  LockOptions lock;
  std::vector<std::string> command;
  std::optional<Duration> kill_after;
  bool warn_when_lost = false;  // instead of killing the command
  LeftoverPolicy leftovers = {};
  KillMode kill_mode = KillMode::group;
  bool writes_status = false;
};
struct Elect : LockedCommand {};

struct Once : LockedCommand {
  lock::Millis keep{0};
  std::uint32_t attempts = 0;  // the maximum number of runs
  lock::OnFail on_fail = lock::OnFail::replay;
  std::string input;  // not compared if empty
  lock::Millis fresh{0};
  std::optional<client::Schedule> schedule = {};
  bool catch_up = false;
  bool again = false;
  bool declares = false;  // The run is released at once, which only lists the job.
  bool keeps_errors = false;
  std::optional<lock::Millis> grace = {};
  lock::Millis retry_delay{0};   // With it, the caller also makes the next attempt if its own has failed.
  bool may_change_zone = false;  // The caller repeats a request that is refused for its zone.
  std::optional<lock::Period> period = {};      // the period of the schedule that is requested now
  std::optional<lock::PeriodClaim> claim = {};  // lets the servers choose the period
  std::optional<lock::Revision> replaces = {};  // of the outcome that is deleted before the request
  // The values of the options that all callers must share, as the user has typed them. They may be empty.
  struct Typed {
    std::string keep, retries, on_fail, every, zone;
  };
  Typed typed = {};
};

// `acquire`.
struct DetachedAcquire {
  LockOptions lock;
  bool is_renewed = false;         // The hold lasts as long as the process of --while-pid works.
  std::optional<bool> kills = {};  // the caller if the lock is lost. By default, only a script is stopped.

  // Returns true if the caller has given the hold neither a lease nor an owner.
  bool is_plain() const { return lock.ttl == lock::kNoExpiry && lock.request.terms.owner.size() == 0; }
};

enum class FileLockMode : std::uint8_t { none, shared, exclusive };

// `flock`.
struct FlockArguments {
  FileLockMode mode = FileLockMode::exclusive;
  std::optional<Duration> wait;  // nullopt means no limit
  int conflict_code = 1;
  bool closes = false;
  bool forks = true;
  bool is_verbose = false;
  std::optional<int> descriptor;  // Otherwise `file` is opened.
  std::string file;
  std::vector<std::string> command;  // may be empty with a descriptor

  std::string name, note;
  lock::Millis ttl{0};
  bool kills = true;
};

// `status` without a wait.
struct SingleRequest {
  client::Question question;
  lock::Consistency consistency = lock::Consistency::linearizable;
};

// A call of lockctl that the simulator can make too.
using Call =
    base::Variant<LockedCommand, Elect, Once, DetachedAcquire, FlockArguments, ReleaseOptions, SingleRequest>;

}  // namespace holder
