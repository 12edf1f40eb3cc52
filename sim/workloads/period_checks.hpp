// Checks which periods one call of `lockctl once --every` requests.
#pragma once

#include <optional>

#include "core/holder/verbs/options.hpp"

namespace sim {

class PeriodChecks {
 public:
  // The call has begun at `now`. `status` is the job as lockctl has read it.
  PeriodChecks(const holder::Once& job, client::WallSeconds now, const std::optional<lock::NameView>& status);

  // Returns false unless the periods without a claim are those that are due, oldest first.
  bool on_request(const lock::Once& request);
  // The servers have the result of the last request. `chosen` is the period that they have named.
  void on_result(const std::optional<lock::PeriodSpan>& chosen);
  // Returns true if the last request has ended with the result of a missed period.
  bool has_schedule(const client::Schedule& schedule) const { return schedule.text() == schedule_.text(); }
  bool must_continue() const { return must_continue_; }

 private:
  // Periods are known by their ends, because a clock change can move a beginning.
  client::Schedule schedule_;
  std::int64_t current_;
  std::optional<std::int64_t> due_;  // nullopt if the job has run by another schedule
  std::int64_t requested_ = 0;
  bool is_claimed_ = true;
  bool must_continue_ = false;
};

}  // namespace sim
