#include "sim/workloads/scripts/script.hpp"

#include <algorithm>

#include "core/client/client.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "core/holder/verbs/lock_request.hpp"

namespace sim {
namespace {

// Longer work counts as `sleep infinity`.
constexpr Duration kFiniteWorkMax = std::chrono::days(1);

std::vector<Duration> work_times(const Script& script) {
  std::vector<Duration> times;
  for (const auto& step : script.steps) {
    if (const auto* work = base::get_if<ScriptWork>(&step.what)) times.push_back(work->takes);
  }
  for (const auto* call : script.calls()) times.push_back(call->work.takes);
  return times;
}

// The servers shorten a detached lease to the maximum hold time.
Duration effective_lease(const ScriptCall& call) {
  const auto lock = call.lock();
  if (!lock || lock->ttl == lock::kNoExpiry) return Duration(0);
  return call.renewed_acquire() != nullptr ? std::min(lock->ttl, lock->request.max_hold.value_or(lock->ttl))
                                           : lock->ttl;
}

}  // namespace

const holder::LockedCommand* ScriptCall::locked_command() const {
  if (const auto* election = base::get_if<holder::Elect>(&call)) return election;
  return job() != nullptr ? job() : base::get_if<holder::LockedCommand>(&call);
}

std::optional<holder::LockOptions> ScriptCall::lock() const {
  if (const auto* command = locked_command()) return command->lock;
  if (const auto* acquire = base::get_if<holder::DetachedAcquire>(&call)) return acquire->lock;
  const auto* file = base::get_if<holder::FlockArguments>(&call);
  return file != nullptr ? std::optional(holder::lock_options_of(*file, file->name, file->wait))
                         : std::nullopt;
}

std::vector<std::string> ScriptCall::names() const {
  const auto options = lock();
  return options ? holder::full_names_of(settings, *options, {}) : std::vector<std::string>();
}

const holder::DetachedAcquire* ScriptCall::renewed_acquire() const {
  const auto* acquire = base::get_if<holder::DetachedAcquire>(&call);
  return acquire != nullptr && acquire->is_renewed ? acquire : nullptr;
}

bool ScriptCall::stops_work_at_loss() const {
  if (const auto* command = locked_command()) return !command->warn_when_lost;
  if (const auto* file = base::get_if<holder::FlockArguments>(&call)) return file->kills;
  return renewed_acquire() != nullptr && renewed_acquire()->kills.value_or(true);
}

std::optional<std::string> ScriptCall::released_name() const {
  const auto* release = base::get_if<holder::ReleaseOptions>(&call);
  return release != nullptr ? std::optional(release->name) : std::nullopt;
}

std::vector<const ScriptCall*> Script::calls() const {
  std::vector<const ScriptCall*> all;
  for (const auto& step : steps) {
    if (const auto* call = base::get_if<ScriptCall>(&step.what)) all.push_back(call);
    if (const auto* trap = base::get_if<ScriptTrap>(&step.what)) all.push_back(&trap->call);
  }
  return all;
}

bool ScriptStep::is_endless() const {
  const auto* call = base::get_if<ScriptCall>(&what);
  const auto* work = call != nullptr ? &call->work : base::get_if<ScriptWork>(&what);
  return (call != nullptr && base::holds_alternative<holder::Elect>(call->call)) ||
         (work != nullptr && work->takes > kFiniteWorkMax);
}

bool Script::is_service() const {
  return std::ranges::any_of(steps, &ScriptStep::is_endless);
}

bool Script::is_job(const ScriptCall& call) const {
  return call.job() != nullptr || std::ranges::none_of(calls(), &ScriptCall::job);
}

bool Script::needs_shell() const {
  return std::ranges::any_of(calls(),
                             [](const ScriptCall* one) { return one->is_acquire() || one->released_name(); });
}

Duration Script::renewal_interval() const {
  Duration longest(0);
  for (const auto* call : calls()) {
    const auto lock = call->lock();
    if (call->renewed_acquire() != nullptr) longest = std::max(longest, effective_lease(*call) / 3);
    if (!lock || call->is_acquire()) continue;
    client::Config config;
    config.endpoints = {"server"};
    config.session_ttl = lock->ttl;
    longest = std::max(longest, client::Client(config).renewal_period());
  }
  return longest;
}

Duration Script::longest_lease() const {
  Duration longest(0);
  for (const auto* call : calls()) {
    const auto lock = call->lock().value_or(holder::LockOptions());
    longest =
        std::max<Duration>({longest, effective_lease(*call), lock.request.lock_delay, holder::kSessionTtl});
  }
  return longest;
}

Duration Script::longest_work() const {
  Duration longest(0);
  for (const auto time : work_times(*this)) {
    if (time <= kFiniteWorkMax) longest = std::max(longest, time);
  }
  return longest;
}

Duration Script::longest_delay() const {
  auto longest = longest_work();
  for (const auto* call : calls()) {
    const auto lock = call->lock().value_or(holder::LockOptions());
    const Duration hold =
        std::max<Duration>(effective_lease(*call), lock.request.max_hold.value_or(lock::Millis(0)));
    const auto retry = call->job() != nullptr ? call->job()->retry_delay : lock::Millis(0);
    longest = std::max({longest, hold + lock.request.lock_delay + retry,
                        lock.wait.value_or(Duration(0)) + call->settings.timeout});
  }
  return longest;
}

}  // namespace sim
