// Decides when the guard process sends SIGTERM and SIGKILL to the processes of the command.
#pragma once

#include <cstdint>
#include <optional>

#include "core/holder/kill_plan.hpp"

namespace holder {

enum class KillStage : std::uint8_t { term, kill };

class GuardSchedule {
 public:
  explicit GuardSchedule(base::Duration kill_after) : kill_after_(kill_after) {}

  // Returns false if the times are ignored: after SIGTERM or the command's exit only the grace period
  // remains.
  bool set_times(const KillTimes& times);
  // The guard may have been stopped until after the deadline.
  bool may_start(base::Instant now) const { return !times_ || now < times_->kill_at; }
  // The guard sends SIGTERM to the remaining processes, and their grace period begins.
  void on_exit(base::Instant now);
  // Returns the signal to send now, if any. It returns `term` only once.
  std::optional<KillStage> take_due(base::Instant now);
  // Drops the times, because every process has got SIGKILL.
  void clear() { times_.reset(); }

  // These return nullopt while there are no times.
  std::optional<base::Instant> next_due() const;
  std::optional<base::Instant> kill_at() const;

 private:
  base::Duration kill_after_;
  std::optional<KillTimes> times_;
  bool is_terminated_ = false;
  bool has_exited_ = false;
};

}  // namespace holder
