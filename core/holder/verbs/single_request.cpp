#include "core/holder/verbs/single_request.hpp"

#include "core/api/refusal_class.hpp"
#include "core/holder/calls.hpp"
#include "core/holder/exit_code.hpp"

namespace holder {

std::optional<int> failure_code_of(const client::Outcome& outcome) {
  if (base::holds_alternative<client::Unknown>(outcome)) return kUnknownOutcome;
  if (const auto* late = base::get_if<client::TimedOut>(&outcome))
    return late->why ? lock::class_of(*late->why).exit_code : int{kNotInTime};
  if (const auto* refused = reply_as<lock::Refused>(outcome))
    return refused->code == lock::Code::inner_entry_has_ended ? int{kNo} : lock::class_of(*refused).exit_code;
  if (reply_as<lock::SessionExpired>(outcome)) return kFailed;
  return std::nullopt;
}

int answer_code_of(const lock::Reply& reply) {
  if (const auto* view = base::get_if<lock::NameView>(&reply))
    return !view->holders.empty() || view->record ? kYes : kNo;
  if (const auto* cleared = base::get_if<lock::StatusCleared>(&reply)) return cleared->existed ? kYes : kNo;
  if (base::holds_alternative<lock::Released>(reply) || base::holds_alternative<lock::StatusSet>(reply))
    return kYes;
  const bool is_denial = base::holds_alternative<lock::NotHeld>(reply) ||
                         base::holds_alternative<lock::RevisionMismatch>(reply) ||
                         base::holds_alternative<lock::StaleToken>(reply);
  return is_denial ? kNo : kFailed;
}

}  // namespace holder
