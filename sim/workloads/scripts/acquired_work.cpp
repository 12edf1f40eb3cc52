#include "sim/workloads/scripts/acquired_work.hpp"

#include <algorithm>
#include <utility>

namespace sim {
namespace {

bool is_status_read(const ScriptCall& call) {
  const auto* single = base::get_if<holder::SingleRequest>(&call.call);
  return single != nullptr && base::holds_alternative<lock::Query>(single->question);
}

// A script that only cleans up, reads a status or tries again has not worked.
bool is_working_step(const ScriptStep& step) {
  if (const auto* work = base::get_if<ScriptWork>(&step.what)) return work->takes > Duration(0);
  const auto* call = base::get_if<ScriptCall>(&step.what);
  return call != nullptr && !call->is_acquire() && !call->released_name() && !is_status_read(*call);
}

}  // namespace

void AcquiredWork::forget(const std::string& name) {
  std::erase_if(pending_, [&](const ScriptTally::Work& work) { return work.span.has(name); });
}

bool AcquiredWork::is_released_later(const std::string& name) const {
  for (const auto& step : later_steps_) {
    const auto* call = base::get_if<ScriptCall>(&step.what);
    if (call == nullptr) continue;
    if (call->released_name() == name) return true;
    if (call->is_acquire() && std::ranges::count(call->names(), name) > 0) break;
  }
  return false;
}

// A release ends the whole hold, but the script relies on each name that it has yet to release.
void AcquiredWork::keep_other_names(const WorkSpan& released) {
  ScriptTally::Work work{released};
  work.span.token = {};
  work.span.was_released = true;
  std::erase_if(work.span.names, [&](const auto& name) { return !is_released_later(name); });
  if (!work.span.names.empty()) pending_.push_back(std::move(work));
}

void AcquiredWork::before_step(const ScriptStep& step, bool runs) {
  const std::span steps(script_.script.steps);
  later_steps_ = steps.subspan(static_cast<std::size_t>(&step - steps.data()) + 1);
  const auto* call = base::get_if<ScriptCall>(&step.what);
  // What follows a release is no work, even if `&&` has skipped that release.
  if (call != nullptr && call->released_name()) forget(*call->released_name());
  // With `acquire && work`, the script has tested the result, unless a release shows that the work goes on.
  const auto is_awaited = [this](const std::string& name) { return is_released_later(name); };
  if (!runs && is_in_failure_branch_ && !pending_.empty() && is_working_step(step) &&
      step.when == ScriptStep::When::after_success &&
      std::ranges::none_of(pending_.back().span.names, is_awaited)) {
    pending_.pop_back();
    is_in_failure_branch_ = false;
  }
  if (!runs) return;
  is_in_failure_branch_ = is_in_failure_branch_ && step.when == ScriptStep::When::after_failure;
  if (call != nullptr && call->is_acquire() && is_in_failure_branch_ && !pending_.empty())
    pending_.pop_back();
  if (call != nullptr) std::ranges::for_each(call->names(), [this](const auto& name) { forget(name); });
  if (is_in_failure_branch_ || !is_working_step(step)) return;
  for (auto& work : std::exchange(pending_, {})) start(std::move(work));
}

void AcquiredWork::before_call(const ScriptCall& call) {
  auto& scripts = script_.agent.world().scripts;
  const auto end = [&](const std::string& name) {
    using enum ScriptTally::Ending;
    scripts.on_work_end(script_.id, name, has_succeeded_ ? success : failure, script_.agent.world_now());
  };
  if (const auto name = call.released_name()) {
    const auto* work = scripts.work_of(script_.id, *name);
    auto rest = work != nullptr && work->token ? *work : WorkSpan();
    end(*name);
    std::erase_if(rest.names, [&](const auto& other) {
      return other == *name || scripts.work_of(script_.id, other) != nullptr;
    });
    keep_other_names(rest);
  }
  for (const auto& name : call.names()) {
    if (const auto* work = scripts.work_of(script_.id, name); work != nullptr && !work->token) end(name);
  }
}

void AcquiredWork::after_call(const ScriptCall& call, const ScriptShell::Result& result) {
  if (!call.is_acquire()) return call.released_name() ? void() : after_command(result.code);
  auto work = work_under(script_, call, result.grant);
  is_in_failure_branch_ = false;
  if (work.span.token) return start(std::move(work));
  const auto& scripts = script_.agent.world().scripts;
  std::erase_if(work.span.names,
                [&](const auto& name) { return scripts.work_of(script_.id, name) != nullptr; });
  if (work.span.names.empty()) return;
  work.span.code = result.code;
  pending_.push_back(std::move(work));
  is_in_failure_branch_ = true;
}

void AcquiredWork::start(ScriptTally::Work work) {
  if (work.job && !jobs_.insert(work.job->job).second) work.job.reset();
  has_succeeded_ = true;
  start_work(script_, std::move(work), script_.agent.world_now());
}

}  // namespace sim
