// The epoch is where tokens and revisions continue after a restore or a forced recovery. Two restores of one
// backup know nothing of each other, so the epoch is taken from the wall clock, and no counter may rise
// faster than it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "core/base/result.hpp"
#include "core/base/time.hpp"
#include "core/state/machine.hpp"

namespace node {

inline constexpr std::chrono::sys_days kEpochOrigin{std::chrono::year{2020} / 1 / 1};

// Returns a token above all that this cluster has issued, including those in the lost end of its log.
lock::Token next_epoch(lock::Token token);
// Returns an epoch above `highest`, the highest known token or revision. It rises by 1.95 million a second.
// Returns an error if no tokens are left, which a correct clock says in 2092.
base::Result<lock::Token> epoch_at(lock::Token highest, std::chrono::nanoseconds since_2020);
// Returns the index at which a log begins in that epoch. `last` is the known end of the log that it replaces,
// or 0 for the log of a new group. Watch positions are indexes, so the result avoids those that the old
// cluster, or an earlier restore of the same backup, has used. It is above `last`, and 1 without an epoch.
std::uint64_t first_index_of(std::uint64_t epoch, std::uint64_t last);

// Keeps a leader's counters from rising faster than the epoch. Only groups that skip numbers can do that, and
// only counters that are near the clock matter: those of a cluster that was restored or recovered.
class CounterPacer {
 public:
  // Time before `now` gives no credit: another leader or another group may have used it.
  void restart(base::Instant now) { used_until_ = now; }
  // Charges the numbers that the request can take. Returns Busy, and charges nothing, if it is too early.
  std::optional<lock::Busy> admit(base::Instant now, const lock::Machine& machine,
                                  const lock::Sequenced& request);

 private:
  base::Instant used_until_;
};

}  // namespace node
