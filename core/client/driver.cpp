#include "core/client/driver.hpp"

namespace client {

std::optional<Effects> Callbacks::extract(Effects& effects) {
  if (effects.finished.empty() && effects.progress.empty() && effects.noticed.empty() && effects.lost.empty())
    return std::nullopt;
  Effects taken;
  std::swap(taken.finished, effects.finished);
  std::swap(taken.progress, effects.progress);
  std::swap(taken.noticed, effects.noticed);
  std::swap(taken.lost, effects.lost);
  return taken;
}

void Callbacks::dispatch(const Effects& effects) {
  for (const auto& [token, why] : effects.lost) {
    const auto lost = lost_;  // The callback may replace itself.
    if (!is_stopped_ && lost) lost(token, why);
  }
  for (const auto& progress : effects.progress) {
    const auto call = calls_.find(progress.call);
    if (call != calls_.end() && call->second.progress) call->second.progress(progress.queued);
  }
  for (const auto& noticed : effects.noticed) {
    const auto call = calls_.find(noticed.call);
    if (call != calls_.end() && call->second.noticed) call->second.noticed(noticed.reply);
  }
  for (const auto& finished : effects.finished) {
    if (const auto call = calls_.extract(finished.call)) call.mapped().finished(finished);
  }
}

std::map<CallId, Driver::Handlers> Callbacks::stop() {
  is_stopped_ = true;
  return std::exchange(calls_, {});
}

void remove_redirects(Received& received) {
  if (auto* elsewhere = base::get_if<lock::NotLeader>(&received.reply)) elsewhere->leader.clear();
  received.location.reset();
}

}  // namespace client
