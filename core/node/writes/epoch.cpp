#include "core/node/writes/epoch.hpp"

#include <algorithm>

namespace node {
namespace {

// A cluster cannot have issued this many tokens after the end of this log.
constexpr std::uint64_t kTokensPerEpoch = std::uint64_t{1} << 40;
constexpr std::uint64_t kNanosPerToken = 512;
// The epoch is 104 days ahead of the epoch of 0.2.0, whose counters could outrun theirs.
constexpr std::uint64_t kEpochLead = std::uint64_t{1} << 44;

// The first index of a log rises by 1,907 a second, and so fits into a position until the epochs end.
constexpr std::uint64_t kTokensPerIndex = 1'024;
// The lost end of a log is assumed to be shorter than this, unless the clock allows for more.
constexpr std::uint64_t kLostEntriesMax = std::uint64_t{1} << 30;
// A log that begins here still has 2^40 positions.
constexpr std::uint64_t kFirstIndexMax = std::uint64_t{3} << (lock::kIndexBits - 2);

// The pace is 3 % slower than the epoch, for a leader whose clock runs fast.
constexpr base::Duration kPacePerNumber = std::chrono::nanoseconds(528);
// This is enough for the largest transaction in the widest lane.
constexpr base::Duration kCreditMax = std::chrono::milliseconds(300);

// Returns the most tokens or revisions that the operation can use. A Once also writes its record when its run
// starts and ends.
std::uint64_t numbers_taken_by(const lock::Operation& operation) {
  if (const auto* transaction = base::get_if<lock::Transaction>(&operation))
    return std::min(transaction->writes.size(), lock::kTransactionPartsMax);
  if (base::holds_alternative<lock::Once>(operation)) return 4;
  return base::holds_alternative<lock::Acquire>(operation) ||
                 base::holds_alternative<lock::SetStatus>(operation)
             ? 1
             : 0;
}

}  // namespace

lock::Token next_epoch(lock::Token token) {
  return lock::Token((token.value / kTokensPerEpoch + 1) * kTokensPerEpoch);
}

base::Result<lock::Token> epoch_at(lock::Token highest, std::chrono::nanoseconds since_2020) {
  const auto by_time =
      static_cast<std::uint64_t>(std::max<std::int64_t>(since_2020.count(), 0)) / kNanosPerToken + kEpochLead;
  // The clock was, or is, wrong: whatever it says keeps two recoveries apart, but not in their order.
  const auto epoch =
      by_time > highest.value ? by_time : next_epoch(highest).value + by_time % kTokensPerEpoch;
  if (epoch <= lock::kEpochMax.value) return lock::Token(epoch);
  return base::Error{"no fencing tokens are left above " + std::to_string(highest.value) +
                     "; check this machine's clock"};
}

std::uint64_t first_index_of(std::uint64_t epoch, std::uint64_t last) {
  const auto by_time = epoch / kTokensPerIndex % kFirstIndexMax;
  if (last == 0) return std::max<std::uint64_t>(by_time, 1);
  if (by_time > last + kLostEntriesMax) return by_time;
  // The remainder keeps two restores of one backup apart.
  const auto index = (last / kLostEntriesMax + 2) * kLostEntriesMax + by_time % kLostEntriesMax;
  return index < kFirstIndexMax ? index : last + 1;
}

std::optional<lock::Busy> CounterPacer::admit(base::Instant now, const lock::Machine& machine,
                                              const lock::Sequenced& request) {
  const auto& last = machine.counters();
  if (std::max(last.token.value, last.revision.value) < lock::kClockTokensMin.value) return std::nullopt;
  const std::uint64_t stride = lock::lane_of(machine.placement(), machine.level()).stride;
  const auto cost = kPacePerNumber * static_cast<std::int64_t>(stride * numbers_taken_by(request.operation));
  if (stride == 1 || cost == base::Duration::zero()) return std::nullopt;
  // It will be refused, and must not use up the credit of other clients.
  if (!machine.is_session_of(request.session, request.by, machine.stamp())) return std::nullopt;
  const auto credit = std::min(now - used_until_, kCreditMax);
  if (cost > credit) {
    return lock::Busy{std::chrono::ceil<lock::Millis>(cost - credit),
                      refusal(lock::Code::paced, std::chrono::seconds(1) / kPacePerNumber / stride)};
  }
  used_until_ = now - (credit - cost);
  return std::nullopt;
}

}  // namespace node
