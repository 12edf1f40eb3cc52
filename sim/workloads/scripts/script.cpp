#include "sim/workloads/scripts/script.hpp"

#include <algorithm>

#include "core/client/client.hpp"
#include "core/holder/verbs/file_lock_request.hpp"
#include "core/holder/verbs/lock_request.hpp"

namespace sim {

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
  return options && options->any == 0 ? holder::full_names_of(settings, *options, {})
                                      : std::vector<std::string>();
}

std::vector<const ScriptCall*> Script::calls() const {
  std::vector<const ScriptCall*> all;
  for (const auto& step : steps) {
    if (const auto* call = base::get_if<ScriptCall>(&step.what)) all.push_back(call);
  }
  return all;
}

bool Script::is_service() const {
  return std::ranges::any_of(
      calls(), [](const ScriptCall* one) { return base::holds_alternative<holder::Elect>(one->call); });
}

Duration Script::renewal_interval() const {
  Duration longest(0);
  for (const auto* call : calls()) {
    const auto lock = call->lock();
    if (!lock || base::holds_alternative<holder::DetachedAcquire>(call->call)) continue;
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
    const auto ttl = lock.ttl == lock::kNoExpiry ? lock::Millis(0) : lock.ttl;
    longest = std::max<Duration>({longest, ttl, lock.request.lock_delay, holder::kSessionTtl});
  }
  return longest;
}

Duration Script::longest_work() const {
  Duration longest(0);
  if (is_service()) return longest;
  for (const auto& step : steps) {
    if (const auto* work = base::get_if<ScriptWork>(&step.what)) longest = std::max(longest, work->takes);
  }
  for (const auto* call : calls()) longest = std::max(longest, call->work.takes);
  return longest;
}

}  // namespace sim
