#include "sim/workloads/observed_driver.hpp"

#include <utility>

#include "sim/workloads/holder_checks.hpp"

namespace sim {

// A call that was refused here has no id.
void ObservedDriver::give_up(client::CallId call) {
  if (call) driver_->give_up(call);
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
  if (operation != nullptr)
    call = log_.calls[operation->index()] = std::make_shared<CallLog::Call>(CallLog::Call{*operation});
  const auto on_finished = [this, call,
                            finished = std::move(handlers.finished)](const client::Finished& its) {
    record(call.get(), its);
    finished(its);
  };
  return driver_->begin(std::move(question), within, on_finished, std::move(handlers.progress), consistency,
                        std::move(handlers.noticed));
}

void ObservedDriver::record(CallLog::Call* call, const client::Finished& finished) {
  if (const auto* view = holder::reply_as<lock::NameView>(finished.outcome)) log_.status = *view;
  if (call == nullptr) return;
  call->outcome = finished.outcome;
  call->ended = agent_.world_now();
  if (!holder::reply_as<lock::Granted>(finished.outcome)) return;
  ++log_.grants;
  HolderChecks::of(agent_.world()).on_received({finished.session, finished.sequence});
}

}  // namespace sim
