#include "sim/client/time_limit_checks.hpp"

#include <algorithm>
#include <utility>

#include "sim/engine/trace.hpp"

namespace sim {
namespace {

template <class Reply>
bool is_reply(const client::Input& input) {
  const auto* received = base::get_if<client::Received>(&input);
  return received != nullptr && base::holds_alternative<Reply>(received->reply);
}

}  // namespace

void TimeLimitChecks::on_input(const client::Input& input) {
  const auto now = machine_.clock.now();
  if (const auto* begin = base::get_if<client::Begin>(&input)) {
    const auto limit = begin->within ? now + std::max(*begin->within, Duration(0)) : base::kNever;
    calls_[begin->call] = {machine_.now(), limit,
                           base::holds_alternative<client::CloseSession>(begin->question)};
  }
  const auto* give_up = base::get_if<client::GiveUp>(&input);
  if (const auto call = give_up ? calls_.find(give_up->call) : calls_.end(); call != calls_.end())
    call->second.limit = std::min(call->second.limit, now);
}

bool TimeLimitChecks::may_end_session(const client::Input& input, const client::Effects& effects) const {
  const auto is_close = [&](const client::Finished& finished) { return calls_.at(finished.call).is_close; };
  return is_reply<lock::SessionExpired>(input) || std::ranges::any_of(effects.finished, is_close);
}

void TimeLimitChecks::on_step(const client::Input& input, const client::Effects& effects,
                              std::optional<lock::SessionId> session) {
  on_input(input);
  const bool has_ended = may_end_session(input, effects);
  const auto now = machine_.now();
  if (const auto former = std::exchange(session_, session); former && former != session && !has_ended) {
    machine_.world.experience.on_harm(
        {machine_.place, now, now, " abandoned its session", "no server had ended it", Harm::Needs::nothing});
  }
  // After a refusal of one copy of a request, the client cancels the others. The reply to a repeated
  // OpenSession may come so late that the session has expired.
  if (has_ended || is_reply<lock::Refused>(input) || (is_reply<lock::SessionOpened>(input) && !session)) {
    for (auto& [id, call] : calls_) call.may_end_early = !call.is_close;
  }
  for (const auto& finished : effects.finished)
    check_end(calls_.extract(finished.call).mapped(), finished.outcome);
}

void TimeLimitChecks::check_end(const Call& call, const client::Outcome& outcome) const {
  // A request that waits is canceled first, and a grant that crosses the cancellation is released.
  constexpr auto kWindDown = 2 * promised::kCancelGrace;
  auto& experience = machine_.world.experience;
  const auto now = machine_.now();
  const auto local = machine_.clock.now();
  if (local < call.limit && !call.may_end_early && !base::holds_alternative<lock::Reply>(outcome)) {
    experience.on_harm({machine_.place, call.begun, now, " gave up its request of " + told(call.begun),
                        "its time limit had not passed", Harm::Needs::nothing});
  } else if (local - kWindDown > call.limit) {
    experience.on_harm({machine_.place, machine_.clock.when(call.limit), now,
                        " still waited for its request of " + told(call.begun), "its time limit had passed",
                        Harm::Needs::own_machine, kWindDown});
  }
}

}  // namespace sim
