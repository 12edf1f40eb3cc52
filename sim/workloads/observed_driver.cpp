#include "sim/workloads/observed_driver.hpp"

#include <algorithm>
#include <utility>

#include "sim/workloads/holder_checks.hpp"

namespace sim {

bool CallLog::Call::has_timed_out_in_queue() const {
  const auto* timed_out = outcome ? base::get_if<client::TimedOut>(&*outcome) : nullptr;
  return timed_out != nullptr && !timed_out->why && was_queued && !was_given_up;
}

// A call that was refused here has no id.
void ObservedDriver::give_up(client::CallId call) {
  if (!call) return;
  for (const auto& [type, logged] : log_.calls) {
    if (logged->id != call || logged->outcome) continue;
    logged->was_given_up = true;
    logged->limit = std::min(logged->limit, agent_.loop().now());
  }
  driver_->give_up(call);
}

client::CallId ObservedDriver::start(client::Question question, std::optional<Duration> within,
                                     lock::Consistency consistency, Handlers handlers) {
  const auto* operation = base::get_if<lock::Operation>(&question);
  if (const auto* once = base::get_if<lock::Once>(operation); once && once->claim && refuses_claims_) {
    client::Finished refused;
    refused.outcome = lock::Reply(lock::refusal(lock::Code::job_not_listed, once->name));
    agent_.loop().post([refused, finished = std::move(handlers.finished)] { finished(refused); });
    return {};
  }
  if (const auto* release = base::get_if<lock::Release>(operation))
    HolderChecks::of(agent_.world()).on_release(release->token);
  std::shared_ptr<CallLog::Call> call;
  if (operation != nullptr) {
    const auto now = agent_.loop().now();
    const CallLog::Call begun{*operation, now, within ? now + *within : base::kNever};
    call = log_.calls[operation->index()] = std::make_shared<CallLog::Call>(begun);
  }
  const auto on_finished = [this, call,
                            finished = std::move(handlers.finished)](const client::Finished& its) {
    record(call.get(), its);
    finished(its);
  };
  const auto on_queued = [call, progress = std::move(handlers.progress)](const lock::Queued& queued) {
    if (call) call->was_queued = true;
    if (progress) progress(queued);
  };
  const auto id = driver_->begin(std::move(question), within, on_finished, on_queued, consistency,
                                 std::move(handlers.noticed));
  if (call) call->id = id;
  return id;
}

void ObservedDriver::record(CallLog::Call* call, const client::Finished& finished) {
  if (const auto* view = holder::reply_as<lock::NameView>(finished.outcome)) log_.status = *view;
  if (call == nullptr) return;
  call->outcome = finished.outcome;
  call->ended = agent_.world_now();
  call->ended_locally = agent_.loop().now();
  call->session = finished.session;
  call->has_sequence = bool(finished.sequence);
  if (!holder::reply_as<lock::Granted>(finished.outcome)) return;
  ++log_.grants;
  HolderChecks::of(agent_.world()).on_received({finished.session, finished.sequence});
}

}  // namespace sim
