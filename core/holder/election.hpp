// Decides whether and when `lockctl elect` campaigns again.
#pragma once

#include <cstdint>
#include <optional>

#include "core/holder/acquisition.hpp"
#include "core/holder/session_hold.hpp"

namespace holder {

// How one attempt to run a command under a lock has ended.
enum class RunEnd : std::uint8_t {
  over,         // The command has ended, or will never start.
  lost,         // The lock ended while the command ran.
  not_reached,  // No server was available to grant the lock.
};
// Requires that the lock was not granted.
RunEnd run_end_of(const Acquired& acquired);
RunEnd run_end_of(const CommandOutcome& outcome, Release release);

class Election {
 public:
  // `has_timeout` means that the user has limited the wait for the lock.
  explicit Election(bool has_timeout) : has_timeout_(has_timeout) {}

  // Returns the pause before the next attempt, or nullopt if there is none. `took` is the length of the last.
  std::optional<Duration> pause_after(RunEnd end, Duration took);
  // No attempt follows after SIGTERM or SIGINT.
  void on_stop_signal() { is_stopped_ = true; }

 private:
  // The back-off doubles with each attempt.
  static constexpr Duration kPauseMin = std::chrono::milliseconds(250), kPauseMax = std::chrono::seconds(5);

  bool has_timeout_;
  bool is_stopped_ = false;
  Duration pause_ = kPauseMin;
};

}  // namespace holder
