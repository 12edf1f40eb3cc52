#include "core/client/session.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"

namespace client {

namespace {

// Beyond this a lease is as good as endless, and its nanoseconds still fit.
constexpr std::uint64_t kLeaseMsMax = std::uint64_t{1} << 42;
// A stamp is cut to whole milliseconds, an end is exact: so much later than its stamp may the lease have
// begun.
constexpr std::int64_t kStampMs = 1;

}  // namespace

Duration believed(const lock::Lease& lease, std::uint32_t clock_error_ppm) {
  if (lease.end <= lease.stamp) return Duration::zero();
  const auto length_ms = std::min<std::uint64_t>(lease.end.ms - lease.stamp.ms, kLeaseMsMax);
  const auto ms = static_cast<std::int64_t>(length_ms) - kStampMs;
  const std::int64_t kept_ppm = 1'000'000 - 2 * static_cast<std::int64_t>(clock_error_ppm);
  // A millisecond has as many nanoseconds as a whole has parts per million, so nothing is left to round.
  return Duration(ms * std::max<std::int64_t>(kept_ppm, 0));
}

Session::Session(const Config& config)
    : period_(std::max<Duration>(Duration(config.session_ttl) / 3, std::chrono::milliseconds(1))),
      clock_error_ppm_(config.clock_error_ppm),
      renewals_known_(config.tuning.renewals_known) {
  // Nothing is believed of it, and its length isn't known, until it is renewed: at once.
  if (config.resumed) state_ = Open{config.resumed->session, Instant(), Beat{Instant(), std::nullopt}, true};
}

std::optional<lock::SessionId> Session::id() const {
  const auto* open = base::get_if<Open>(&state_);
  return open ? std::optional(open->id) : std::nullopt;
}

std::optional<Instant> Session::deadline() const {
  const auto* open = base::get_if<Open>(&state_);
  return open ? std::optional(open->deadline) : std::nullopt;
}

const Loss* Session::loss_of(lock::Token token) const {
  const auto* open = base::get_if<Open>(&state_);
  return open && open->losses.contains(token) ? &open->losses.at(token) : nullptr;
}

bool Session::is_unmeasured() const {
  const auto* open = base::get_if<Open>(&state_);
  return open && open->is_resumed;
}

Instant Session::measured(const Anchor& anchor, lock::LogTime time) const {
  return anchor.sent + believed({anchor.stamp, time}, clock_error_ppm_);
}

// The remaining time was read after the lease's stamp was made, and a renewal with an earlier stamp was sent
// before that.
Instant Session::end_of(const lock::Lease& lease, Instant asked) const {
  Instant end = measured({asked, lease.stamp}, lease.end);
  // In a resumed session, another client may have sent the request before `asked`.
  if (resumed_at_) end = std::min(end, measured(*resumed_at_, lease.end));
  for (const Anchor& anchor : recent_) {
    if (anchor.stamp < lease.stamp) end = std::max(end, measured(anchor, lease.end));
  }
  return end;
}

void Session::note_end(lock::Token token, const lock::Lease& lease, Instant asked) {
  std::erase_if(ends_, [&](const auto& noted) { return noted.second <= asked; });
  const auto end = end_of(lease, asked);
  Instant& noted = ends_.try_emplace({token, lease.end}, end).first->second;
  noted = std::min(noted, end);
}

Instant Session::noted_end(lock::Token token, lock::LogTime end) const {
  const auto at = ends_.find({token, end});
  return at == ends_.end() ? Instant() : at->second;
}

void Session::note(const Anchor& anchor) {
  recent_.push_back(anchor);
  if (recent_.size() > renewals_known_) recent_.pop_front();
}

void Session::gone() {
  state_ = None{};
}

void Session::begin_opening() {
  CHECK(none());
  state_ = Opening{};
}

void Session::opened(lock::SessionId id, const lock::Lease& lease, Instant sent) {
  CHECK(opening());
  // The earlier session may have had the clock of another group.
  recent_.clear();
  resumed_at_.reset();
  note({sent, lease.stamp});
  // A repeated OpenSession may get only the rest of a lease.
  const auto length = believed(lease, clock_error_ppm_);
  state_ = Open{id, sent + length, Beat{sent + std::min(period_, length / 2), std::nullopt}};
}

void Session::kept_alive(const lock::KeptAlive& kept, Instant sent) {
  const auto& lease = kept.lease;
  note({sent, lease.stamp});
  auto& open = base::get<Open>(state_);
  // The servers repeat a loss until the client has released the hold.
  std::erase_if(open.losses, [&](const auto& loss) {
    const auto& [token, known] = loss;
    return known.deadline < sent && std::ranges::count(kept.taken, token, &lock::Taken::token) == 0;
  });
  for (const auto& [token, why] : kept.taken) open.losses.try_emplace(token, Loss{open.deadline, why});
  const auto length = believed(lease, clock_error_ppm_);
  open.deadline = std::max(open.deadline, sent + length);
  if (!std::exchange(open.is_resumed, false)) return;
  resumed_at_ = recent_.back();
  period_ = std::max<Duration>(length / 3, std::chrono::milliseconds(1));
  open.keep_alive.due = sent + period_;
}

Beat& Session::keep_alive() {
  CHECK(open());
  return base::get<Open>(state_).keep_alive;
}

const Beat& Session::keep_alive() const {
  CHECK(open());
  return base::get<Open>(state_).keep_alive;
}

}  // namespace client
