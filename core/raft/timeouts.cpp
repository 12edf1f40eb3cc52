#include "core/raft/timeouts.hpp"

#include <algorithm>

namespace raft {
namespace {

constexpr std::uint32_t kDoublingsMax = 2;

std::int64_t factor_after(std::uint32_t failures) {
  return std::int64_t{1} << std::min(failures, kDoublingsMax);
}

}  // namespace

void Timeouts::on_commit() {
  terms_without_commit_ = 0;
  vote_ = Duration::zero();
}

void Timeouts::on_vote(Instant now) {
  vote_ = std::max(now - election_started_, Duration::zero());
  on_round_trip(vote_);
}

void Timeouts::on_round_trip(Duration took) {
  round_trip_ = std::min(took, election_max_ * factor_after(kDoublingsMax));
}

void Timeouts::on_read(Duration took) {
  if (took < election_min_) late_reads_ = 0;
}

void Timeouts::on_late_read() {
  late_reads_ = std::min(late_reads_ + 1, kDoublingsMax);
}

// An election takes two syncs and a round trip. Once a term has committed nothing, the next ones get the time
// of the latest vote, or of two syncs here, and a timeout that doubles for what has not been measured.
Duration Timeouts::election_extension() const {
  if (terms_without_commit_ < 2) return Duration::zero();
  const auto measured = std::min(std::max(vote_, 2 * write_), 2 * write_max_);
  return election_min_ * (factor_after(terms_without_commit_ - 1) - 1) + measured;
}

// A forwarded read takes two round trips.
Duration Timeouts::read_timeout() const {
  return election_max_ * factor_after(late_reads_);
}

}  // namespace raft
