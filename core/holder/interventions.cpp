#include "core/holder/interventions.hpp"

#include <cstddef>

namespace holder {

Action action_for(Stage stage, Event event) {
  using enum Action;
  // clang-format off
  static constexpr Action kTable[][static_cast<std::size_t>(Stage::terminating) + 1] = {
      // waiting  standby  running    lingering  terminating
      {give_up,   give_up, stop,      stop,      forward},    // stop_signal
      {give_up,   nothing, interrupt, stop,      forward},    // hangup_signal
      {give_up,   give_up, interrupt, stop,      forward},    // quit_signal
      {give_up,   nothing, forward,   stop,      forward},    // user_signal
      {give_up,   give_up, forward,   stop,      forward},    // fatal_signal
      {nothing,   nothing, forward,   forward,   forward},    // passive_signal
      {nothing,   nothing, linger,    nothing,   terminate},  // command_exits
      {nothing,   nothing, nothing,   terminate, nothing},    // wait_ends
      {nothing,   nothing, terminate, terminate, nothing},    // term_time
      {nothing,   nothing, kill,      kill,      kill},       // kill_time
  };
  // clang-format on
  return kTable[static_cast<std::size_t>(event)][static_cast<std::size_t>(stage)];
}

}  // namespace holder
