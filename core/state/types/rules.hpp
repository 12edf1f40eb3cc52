// What each feature level means for the state machine. A switch is on from its level onwards.
#pragma once

#include "core/base/level.hpp"

namespace lock {

struct Rules {
  constexpr explicit Rules(base::Level its) : level(its) {}

  base::Level level;

  // Level 5.

  // Records and runs keep the warning of their writer, and callers receive it with the result.
  bool keeps_warnings = level >= base::kLevelFifth;
  // A hold keeps the list of processes for which its lease renewer continues to renew it.
  bool keeps_holding_processes = level >= base::kLevelFifth;
  // A caller of a period that is being rerun waits for the result of the rerun.
  bool waits_for_reruns = level >= base::kLevelFifth;
  // A period that is run after its end keeps the time of its failure, and a job keeps its `delay_max`.
  bool keeps_alert_times = level >= base::kLevelFifth;
  // The start of a run that has waited is the time of its grant.
  bool starts_runs_at_grant = level >= base::kLevelFifth;
  // Catch-up leaves out periods that overlap the last one of an earlier schedule, or that have not begun.
  bool catches_up_only_missed = level >= base::kLevelFifth;
  // An exported range is imported only by a group whose log can store the fields of level 5.
  bool exports_fifth_level = level >= base::kLevelFifth;
};

}  // namespace lock
