#include "sim/invariants/repeated_replies.hpp"

#include "core/base/overload.hpp"

namespace check {

namespace {

// Clears the fields that may differ. A lease counts from the clock of the group that replies, and a job's
// output is kept only in its record.
lock::Reply lasting_part(lock::Reply reply) {
  base::visit(base::Overload{[](lock::Granted& granted) {
                               granted.lease = {};
                               if (granted.ends_by) granted.ends_by = lock::LogTime();
                             },
                             [](lock::Renewed& renewed) { renewed.lease = {}; },
                             [](lock::OnceEnded& ended) {
                               ended.output = {};
                               ended.cut = false;
                             },
                             [](auto&) {}},
              reply);
  return reply;
}

}  // namespace

std::optional<std::string> RepeatedReplies::follow(const Transition& step) {
  for (const auto& answer : step.applied.answers) {
    const auto session = step.after.sessions().find(answer.session);
    if (session == step.after.sessions().end() || !session->second.outcomes.contains(answer.sequence))
      continue;
    // These replies do not come from the stored one. The text of a refusal is not kept at every level.
    if (base::holds_alternative<lock::Elsewhere>(answer.reply) ||
        base::holds_alternative<lock::Refused>(answer.reply) ||
        base::holds_alternative<lock::SessionExpired>(answer.reply) || lock::is_interim(answer.reply))
      continue;
    auto& replies = stored_[answer.session];
    replies.erase(replies.begin(), replies.upper_bound(session->second.acknowledged));
    const auto reply = lasting_part(answer.reply);
    if (const auto& first = replies.try_emplace(answer.sequence, reply).first->second; first != reply) {
      return "retry_differs: request " + std::to_string(answer.sequence.value) + " of session " +
             std::to_string(answer.session.value) + " gets a reply (" + lock::name_of(reply) +
             ") that differs from its first (" + lock::name_of(first) + ")";
    }
  }
  for (const auto& event : step.applied.events) {
    if (const auto* ended = base::get_if<lock::SessionEnded>(&event)) stored_.erase(ended->session);
  }
  return std::nullopt;
}

}  // namespace check
