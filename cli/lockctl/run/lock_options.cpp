#include "cli/lockctl/run/lock_options.hpp"

#include <algorithm>

#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/pool_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "cli/lockctl/run/name_hints.hpp"
#include "core/base/duration.hpp"

namespace lockctl {
namespace {

// Returns the mode of the names that have no mode suffix.
lock::Mode mode_of(const LockFlags& given) {
  const int modes_given =
      (given.exclusive ? 1 : 0) + (given.shared ? 1 : 0) + (given.permits.empty() ? 0 : 1);
  if (modes_given > 1) throw UsageError("only one of -x, -s and -S can be used");
  if (given.shared) return lock::Shared{};
  if (given.permits.empty()) return lock::Exclusive{};
  return lock::Counted{read_number<std::uint32_t>("-S", given.permits, 1, 1'000'000)};
}

std::vector<lock::Wanted> wanted(const std::string& names, const LockFlags& given, const Global& global) {
  const auto mode = mode_of(given);
  std::vector<lock::Wanted> locks;
  if (names.empty()) check_name(names, global);
  for (auto name : split_at_commas(names)) {
    if (name.empty()) throw UsageError("empty lock name in '" + names + "'; remove the extra comma");
    const bool shared = name.ends_with(":s");
    if (shared) name.resize(name.size() - 2);
    refuse_absolute_path(name);
    check_name(name, global);
    if (std::ranges::find(locks, name, &lock::Wanted::name) != locks.end())
      throw UsageError("lock name " + name + " appears twice in '" + names + "'");
    locks.push_back({name, shared ? lock::Mode(lock::Shared{}) : mode});
  }
  const auto most = lock::widest_limits(lock::Limits()).names_per_request;
  if (locks.size() > most) {
    throw UsageError("too many lock names (" + std::to_string(locks.size()) + "); the limit is " +
                     std::to_string(most) + " per request");
  }
  return locks;
}

// Removes a leading `N/` from `text` and returns N, or 1 if there is none.
std::uint32_t take_count(const char* flag, std::string& text, std::size_t most) {
  const auto slash = text.find('/');
  if (slash == std::string::npos || slash == 0 || text.find_first_not_of("0123456789") != slash) return 1;
  const auto count = read_number<std::size_t>(flag, text.substr(0, slash), 1, most);
  text.erase(0, slash + 1);
  return static_cast<std::uint32_t>(count);
}

// Parses `rigs` or `2/rigs`.
void read_member_choice(const LockFlags& given, const Global& global, LockOptions& options) {
  if (!given.name.empty() || !given.any.empty())
    throw UsageError("--pool cannot be used with a lock name or --any; the servers choose the member");
  if (!given.token.empty())
    throw UsageError("--token cannot be used with --pool; name the lock that the token belongs to");
  if (given.shared || !given.permits.empty())
    throw UsageError("--pool cannot be used with -s or -S: a member is granted to one client at a time");
  auto pool = given.pool;
  options.any = take_count("--pool", pool, lock::widest_limits(lock::Limits()).names_per_request);
  options.locks = {{read_pool_name(pool, global)}};
  options.request.members = lock::MemberChoice{read_labels(given.labels), given.is_even};
}

// Parses `gpu1,gpu2`, `2/gpu1,gpu2,gpu3`, `gpu*` or `2/gpu*`.
void read_any(const LockFlags& given, const Global& global, LockOptions& options) {
  if (!given.name.empty())
    throw UsageError("--any cannot be used with the lock name '" + given.name +
                     "'; list all names in --any, separated by commas");
  if (!given.token.empty())
    throw UsageError("--token cannot be used with --any; name the lock that the token belongs to");
  auto names = given.any;
  options.any = take_count("--any", names, lock::Limits().names_per_pool);
  options.locks = wanted(names, given, global);
  if (names.find_first_of("*?[") != std::string::npos) {
    if (options.locks.size() > 1)
      throw UsageError("--any: invalid pool '" + names +
                       "'; use a list of names or a single pattern such as 'gpu*'");
    options.pattern = options.locks.front().name;
  } else if (options.any > options.locks.size()) {
    throw UsageError("--any: cannot acquire " + std::to_string(options.any) + " locks from a list of " +
                     std::to_string(options.locks.size()));
  } else if (options.any == options.locks.size()) {
    options.any = 0;
  }
}

lock::Queueing queueing_of(const LockFlags& given) {
  const std::string level = "priority=";
  const auto& queue = given.queue;
  if (given.preempts) {
    if (given.barge || (!queue.empty() && queue != "newest"))
      throw UsageError("--preempt cannot be used with --barge or another --queue");
    return lock::Newest{.replaces_all = true};
  }
  if (given.barge) {
    if (!queue.empty()) throw UsageError("--barge cannot be used with --queue");
    return lock::Barge{};
  }
  if (queue.starts_with(level)) {
    return lock::Priority{
        read_number<std::int32_t>("--queue priority", queue.substr(level.size()), -1'000'000, 1'000'000)};
  }
  if (queue == "priority")
    throw UsageError("--queue priority: missing number; use for example priority=5 (fifo is priority 0)");
  if (queue.empty()) return lock::Fifo{};
  read_one_of("--queue", queue, {"fifo", "newest", "priority=N"});
  return queue == "newest" ? lock::Queueing(lock::Newest{}) : lock::Queueing(lock::Fifo{});
}

}  // namespace

void LockFlags::declare(Flags& flags, const char* ttl_about) {
  declare_waiting(flags, ttl_about);
  flags.toggle("-s,--shared", shared, "Acquire a shared (read) lock");
  flags.toggle("-x,-e,--exclusive", exclusive, "Acquire an exclusive (write) lock; this is the default");
  flags.value("-S,--semaphore", permits, "N", "Allow up to N holders; all of them must use the same N");
  flags.section("Wait queue options");
  flags.value(
      "--queue", queue, "fifo|newest|priority=N",
      "Wait in order, replace an earlier `newest` waiter, or go before lower priorities (default: fifo)");
  flags.toggle("--barge", barge, "Skip the wait queue if no holder conflicts");
  flags.toggle("--preempt", preempts, "Replace every older waiter, and break the hold of the holder");
  declare_pool(flags);
  flags.section("Lock options");
  flags.value("--any", any, "[N/]NAMES", "Instead of NAME, acquire any one (or N) of a list or pattern");
  flags.value("--max-hold", max_hold, "DURATION", "End the hold this long after the grant, despite renewals");
  flags.value("--lock-delay", lock_delay, "DURATION",
              "Block the lock this long after a cancel, a break, an expiry or --max-hold");
  flags.value("--token", token, "TOKEN", "Re-acquire the hold for which `acquire` printed this token");
}

void LockFlags::declare_names(Flags& flags, std::vector<const char*> instead) {
  instead.insert(instead.end(), {"--any", "--pool"});
  flags.operand_unless(instead, "NAME", name,
                       "Lock name, such as builds/site, or a list: a,b:s (b is shared)");
}

void LockFlags::declare_exclusive(Flags& flags, const char* ttl_about) {
  declare_name(flags, name);
  declare_waiting(flags, ttl_about);
}

void LockFlags::declare_exclusive_or_pool(Flags& flags, const char* ttl_about) {
  declare_waiting(flags, ttl_about);
  declare_pool(flags);
  flags.operand_unless({"--pool"}, "NAME", name, "Lock name, such as builds/site");
}

void LockFlags::declare_pool(Flags& flags) {
  flags.section("Pool options");
  flags.value("--pool", pool, "[N/]POOL", "Instead of NAME, acquire one (or N) of the members of a pool");
  flags.values("--label", labels, "KEY[=VALUE]", "Accept only members with this label; can be repeated");
  flags.toggle("--even", is_even, "Prefer the least recently granted member to the first by name");
}

// The additional long names are those of flock(1).
void LockFlags::declare_waiting(Flags& flags, const char* ttl_about) {
  flags.toggle("-n,--no-wait,--nonblock,--nonblocking,--nb", no_wait,
               "Exit with 124 at once if the lock is held");
  flags.value("-w,--wait", wait, "DURATION", "Exit with 124 after waiting this long (default: no limit)");
  flags.value("-E,--timeout-code,--conflict-exit-code", timeout_code, "CODE",
              "Exit with CODE instead of 124");
  flags.value("-t,--ttl", ttl, "DURATION", ttl_about);
  flags.value("--note", request.note, "TEXT", "Text to show to waiters and in `lockctl status`");
}

LockOptions LockFlags::read(const Global& global, const char* default_ttl) const {
  if (no_wait && !wait.empty()) throw UsageError("-n cannot be used with -w");
  if (timeout_code < 0 || timeout_code > 255) throw UsageError("-E: the exit code must be between 0 and 255");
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
  if (!pool.empty()) {
    read_member_choice(*this, global, options);
  } else if (is_even || !labels.empty()) {
    throw UsageError("--label and --even require --pool; see `lockctl pool --help`");
  } else if (any.empty()) {
    options.locks = wanted(name, *this, global);
  } else {
    read_any(*this, global, options);
  }
  options.name = options.locks.front().name;
  options.preempts = preempts;
  const auto is_exclusive = [](const lock::Wanted& one) { return one.mode == lock::Mode(lock::Exclusive{}); };
  if (preempts && (!any.empty() || !pool.empty() || !std::ranges::all_of(options.locks, is_exclusive)))
    throw UsageError(
        "--preempt requires exclusive locks by name, because it must know which holder to replace");
  if (preempts && options.no_wait)
    throw UsageError("--preempt cannot be used with -n, because it waits until the holder has stopped");
  return options;
}

void LockFlags::check_exclusive(const std::string& what) const {
  if (name.find(',') != std::string::npos)
    throw UsageError("invalid name '" + name + "': " + what + " takes a single name, without commas");
  if (name.ends_with(":s"))
    throw UsageError("invalid name '" + name + "': " + what + " cannot be shared; remove `:s`");
}

}  // namespace lockctl
