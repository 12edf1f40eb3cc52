#include "core/holder/preemption.hpp"

#include <utility>

#include "core/api/refusal_class.hpp"

namespace holder {
namespace {

// A waiter that is not replaced, such as one for a pool, may become the next holder.
constexpr Duration kPreemptionInterval = std::chrono::milliseconds(500);

}  // namespace

Preemption::Preemption(client::Driver& driver, client::EventLoop& loop, std::string name,
                       OnRefused on_refused)
    : driver_(driver), name_(std::move(name)), on_refused_(std::move(on_refused)), timer_(loop.make_timer()) {
  timer_->start(Duration(0), [this] { look(); });
}

void Preemption::look() {
  const lock::GetStatus query{name_, driver_.session().value_or(lock::SessionId())};
  driver_.begin(lock::Query(query), kCleanupTimeout,
                lifeline_.guard([this](const client::Finished& finished) { on_status(finished.outcome); }));
}

void Preemption::on_status(const client::Outcome& outcome) {
  if (report_refusal(outcome)) return;
  const auto* view = reply_as<lock::NameView>(outcome);
  if (view == nullptr || !view->ahead || view->holders.empty()) return look_later();
  const lock::Break request{view->name, view->holders.front().token, "replaced by a newer run (--preempt)"};
  driver_.begin(lock::Operation(request), kCleanupTimeout,
                lifeline_.guard([this](const client::Finished& finished) { on_broken(finished.outcome); }));
}

// A shared lock can have further holders.
void Preemption::on_broken(const client::Outcome& outcome) {
  if (reply_as<lock::Broken>(outcome)) return look();
  if (!report_refusal(outcome)) look_later();
}

bool Preemption::report_refusal(const client::Outcome& outcome) {
  const auto* refused = reply_as<lock::Refused>(outcome);
  if (refused == nullptr || lock::class_of(*refused).is_temporary) return false;
  on_refused_(*refused);
  return true;
}

void Preemption::look_later() {
  timer_->start(kPreemptionInterval, [this] { look(); });
}

}  // namespace holder
