#include "cli/lockctl/run/lock_options.hpp"

#include <algorithm>

#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "core/base/duration.hpp"

namespace lockctl {
namespace {

std::vector<std::string> split(const std::string& text) {
  std::vector<std::string> parts;
  std::size_t from = 0;
  for (std::size_t at; (at = text.find(',', from)) != std::string::npos; from = at + 1)
    parts.push_back(text.substr(from, at - from));
  parts.push_back(text.substr(from));
  return parts;
}

// Returns the mode of the names that have no mode suffix.
lock::Mode mode_of(const LockFlags& given) {
  const int modes_given =
      (given.exclusive ? 1 : 0) + (given.shared ? 1 : 0) + (given.permits.empty() ? 0 : 1);
  if (modes_given > 1) throw UsageError("-x, -s and -S contradict each other: give one of them");
  if (given.shared) return lock::Shared{};
  if (given.permits.empty()) return lock::Exclusive{};
  return lock::Counted{read_number<std::uint32_t>("-S", given.permits, 1, 1'000'000)};
}

std::vector<lock::Wanted> wanted(const std::string& names, const LockFlags& given, const Global& global) {
  const auto mode = mode_of(given);
  std::vector<lock::Wanted> locks;
  if (names.empty()) check_name(names, global);
  for (auto name : split(names)) {
    if (name.empty()) throw UsageError("'" + names + "': a name is missing beside a comma");
    const bool shared = name.ends_with(":s");
    if (shared) name.resize(name.size() - 2);
    check_name(name, global);
    if (std::ranges::find(locks, name, &lock::Wanted::name) != locks.end())
      throw UsageError("'" + names + "' has " + name + " twice");
    locks.push_back({name, shared ? lock::Mode(lock::Shared{}) : mode});
  }
  const auto most = lock::widest_limits(lock::Limits()).names_per_request;
  if (locks.size() > most) {
    throw UsageError(std::to_string(locks.size()) + " names are too many: at most " + std::to_string(most) +
                     " in one request");
  }
  return locks;
}

// Parses `gpu1,gpu2`, `2/gpu1,gpu2,gpu3`, `gpu*` or `2/gpu*`.
void read_pool(const LockFlags& given, const Global& global, LockOptions& options) {
  if (!given.name.empty())
    throw UsageError("'" + given.name +
                     "' and --any contradict each other: all names of the pool stand in --any");
  if (!given.token.empty())
    throw UsageError("--token and --any contradict each other: name the lock whose token it is");
  auto names = given.any;
  options.any = 1;
  const auto slash = names.find('/');
  if (slash != std::string::npos && slash > 0 && names.find_first_not_of("0123456789") == slash) {
    options.any =
        read_number<std::uint32_t>("--any", names.substr(0, slash), 1, lock::Limits().names_per_pool);
    names.erase(0, slash + 1);
  }
  options.locks = wanted(names, given, global);
  if (names.find_first_of("*?[") != std::string::npos) {
    if (options.locks.size() > 1)
      throw UsageError("--any: give either names or one pattern such as gpu*, not '" + names + "'");
    options.pattern = options.locks.front().name;
  } else if (options.any > options.locks.size()) {
    throw UsageError("--any: " + std::to_string(options.any) + " of " + std::to_string(options.locks.size()) +
                     " names can't be had");
  } else if (options.any == options.locks.size()) {
    options.any = 0;
  }
}

lock::Queueing queueing_of(const LockFlags& given) {
  const std::string level = "priority=";
  const auto& queue = given.queue;
  if (given.barge) {
    if (!queue.empty()) throw UsageError("--barge and --queue contradict each other: give one of them");
    return lock::Barge{};
  }
  if (queue.starts_with(level)) {
    return lock::Priority{
        read_number<std::int32_t>("--queue priority", queue.substr(level.size()), -1'000'000, 1'000'000)};
  }
  if (queue == "priority")
    throw UsageError("--queue priority: give a level, such as priority=5; fifo is level 0");
  if (queue.empty()) return lock::Fifo{};
  read_one_of("--queue", queue, {"fifo", "newest", "priority=N"});
  return queue == "newest" ? lock::Queueing(lock::Newest{}) : lock::Queueing(lock::Fifo{});
}

}  // namespace

std::string LockOptions::title() const {
  std::string out = any == 0 ? "" : any == 1 ? "any of " : "any " + std::to_string(any) + " of ";
  if (!pattern.empty()) return out + pattern;
  const auto begin = out.size();
  for (const auto& one : locks) out += (out.size() == begin ? "" : ",") + one.name;
  return out;
}

void LockFlags::declare(Flags& flags, const char* ttl_about, std::vector<const char*> instead) {
  flags.value("--any", any, "[N/]NAMES",
              "Instead of NAME: the first that is free of gpu1,gpu2, or N of them; gpu*: see below");
  instead.push_back("--any");
  flags.operand_unless(instead, "NAME", name, "Such as builds/site; or several: a,b,c:s (c shared)");
  flags.toggle("-x,-e,--exclusive", exclusive, "One holder at a time (the default)");
  flags.toggle("-s,--shared", shared, "Together with others that hold it shared");
  flags.value("-S,--semaphore", permits, "N", "At most N holders, the same N for everybody");
  declare_waiting(flags, ttl_about);
  flags.toggle("--barge", barge, "Past those who wait, where no holder is in the way");
  flags.value("--queue", queue, "fifo|newest|priority=N",
              "Where to wait: fifo, newest (in the place of an earlier one) or a level");
  flags.value("--max-hold", max_hold, "DUR",
              "The hold ends so long after its grant, whatever is renewed; a command gets TERM before");
  flags.value("--lock-delay", lock_delay, "DUR",
              "Nobody gets it for so long after an end that was not clean");
  flags.value("--token", token, "T", "Enter the hold that `acquire` printed this for");
}

void LockFlags::declare_exclusive(Flags& flags, const char* ttl_about) {
  declare_name(flags, name);
  declare_waiting(flags, ttl_about);
}

void LockFlags::declare_waiting(Flags& flags, const char* ttl_about) {
  flags.toggle("-n,--no-wait", no_wait, "Don't wait: 124 at once when it is held");
  flags.value("-w,--wait", wait, "DUR", "Wait at most so long; for ever unless given");
  flags.value("-t,--ttl", ttl, "TTL", ttl_about);
  flags.value("-E,--timeout-code", timeout_code, "CODE", "Exit with this instead of 124");
  flags.value("--note", request.note, "TEXT", "Shown to those who wait");
}

LockOptions LockFlags::read(const Global& global, const char* default_ttl) const {
  if (no_wait && !wait.empty()) throw UsageError("-n and -w contradict each other: give one of them");
  if (timeout_code < 0 || timeout_code > 255) throw UsageError("-E: an exit code is 0 to 255");
  check_text("--note", request.note);
  LockOptions options;
  const auto longest_wait = read_maybe_duration("-w", wait);
  // As in flock(1), a wait of zero means no waiting.
  options.no_wait = no_wait || longest_wait == base::Duration(0);
  if (!options.no_wait) options.wait = longest_wait;
  const auto limits = lock::widest_limits(lock::Limits());
  options.ttl = read_ttl(ttl, default_ttl, limits.ttl_max);
  options.timeout_code = timeout_code;
  options.request = request;
  if (!max_hold.empty())
    options.request.max_hold =
        read_millis("--max-hold", max_hold, lock::Limits().ttl_min, limits.record_ttl_max);
  if (!lock_delay.empty())
    options.request.lock_delay =
        read_millis("--lock-delay", lock_delay, lock::Millis(0), limits.lock_delay_max);
  options.request.queueing = queueing_of(*this);
  if (!token.empty()) options.shown = read_token(token, name);
  if (any.empty()) {
    options.locks = wanted(name, *this, global);
  } else {
    read_pool(*this, global, options);
  }
  options.name = options.locks.front().name;
  return options;
}

void LockFlags::check_exclusive(const std::string& what) const {
  if (name.find(',') != std::string::npos) throw UsageError("'" + name + "': " + what + " has one name");
  if (name.ends_with(":s"))
    throw UsageError("'" + name + "': " + what + " is never shared: one name, without `:s`");
}

}  // namespace lockctl
