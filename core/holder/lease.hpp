// What a holder knows of its lease, and what it tells its user.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/holder/calls.hpp"

namespace holder {

struct Lease {
  using OnTaken = std::function<void(const std::string& why)>;
  using OnReported = std::function<void(const client::Finished&)>;

  // Returns until when the lock is certainly held, or nullopt if the session has expired.
  std::function<std::optional<Instant>()> deadline;
  // The following may be empty. This returns whether the deadline is the end of the maximum hold time.
  std::function<bool()> is_at_max_hold = {};
  // Sets or clears the callback for a hold that the servers have ended.
  std::function<void(OnTaken)> on_taken = {};
  // Tells the servers that the work of a broken hold has not ended, so that they keep its names blocked.
  std::function<void(OnReported)> report_work = {};
};

// Returns Lease::report_work for a hold. The driver must outlive the result.
inline std::function<void(Lease::OnReported)> work_reporter(client::Driver& driver, const std::string& name,
                                                            lock::Token token, Duration ttl) {
  const lock::Renew report{
      .name = name, .token = token, .ttl = std::chrono::ceil<lock::Millis>(ttl), .is_stopping = true};
  return [&driver, report](Lease::OnReported done) {
    driver.begin(lock::Operation(report), report.ttl, std::move(done));
  };
}

// An event that the user should learn of at once.
struct Notice {
  enum class Kind : std::uint8_t {
    taken,  // The servers have ended the hold, for the reason `why`.
    session_expired,
    // These concern a holder whose work is not killed. The first two come when SIGTERM would.
    lease_ends_soon,
    max_hold_ends_soon,
    lease_expired,
    max_hold_reached,
    renewed,  // A renewal has succeeded after one of the four above.
    // These concern work that is killed.
    terminating_for_lease,
    terminating_for_max_hold,
    killed,
    stuck,  // The lock is kept for `processes` that cannot be stopped.
    guard_killed,
  };
  Kind kind;
  std::string why = {};
  std::uint64_t processes = 0;
  Duration left{0};  // of a lease that ends soon
};
using OnNotice = std::function<void(const Notice&)>;

// Returns how often a holder reads its deadline. A timer alone would miss the time that a machine is
// suspended.
inline Duration check_period(Duration ttl) {
  using namespace std::chrono_literals;
  return std::clamp<Duration>(ttl / 20, 5ms, 500ms);
}

}  // namespace holder
