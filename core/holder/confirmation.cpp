#include "core/holder/confirmation.hpp"

#include <algorithm>
#include <utility>

#include "core/client/entry_lease.hpp"
#include "core/client/fit.hpp"

namespace holder {

namespace {

// With slow servers, half a lease may never be left. After the last renewal any time suffices.
constexpr int kRenewalsMax = 2;

// The maximum hold time may allow less than the requested lease.
Duration half_lease_of(const Grant& grant) {
  const auto& granted = grant.granted;
  const auto stamp = granted.lease.stamp;
  // The cluster may have limited a request without expiry, but not to less than this.
  const auto ttl = grant.ttl == lock::kNoExpiry ? client::kDefaultLease : *grant.ttl;
  const auto allowed = granted.ends_by ? std::max(*granted.ends_by, stamp) - stamp : ttl;
  return Duration(std::min(ttl, allowed)) / 2;
}

}  // namespace

Grant Grant::of(const lock::Operation& request, const client::Finished& finished) {
  const auto& granted = *reply_as<lock::Granted>(finished.outcome);
  const auto* acquire = base::get_if<lock::Acquire>(&request);
  return {granted.existing.value_or(lock::DetachedEntry{finished.session, finished.sequence}), granted,
          client::names_granted(request, granted.names).front(), acquire ? acquire->detached : std::nullopt,
          finished.holds_until.value_or(Instant())};
}

Confirmation::Confirmation(client::Driver& driver, client::EventLoop& loop, Grant grant, Config config)
    : driver_(driver), loop_(loop), grant_(std::move(grant)), config_(config) {}

bool Confirmation::is_ready(const Grant& grant, Instant now) {
  return grant.ttl && !grant.granted.is_provisional && grant.deadline > now + half_lease_of(grant);
}

void Confirmation::start(OnConfirmed done) {
  grant_.ttl ? check_detached(std::move(done)) : check_attached(std::move(done));
}

bool Confirmation::may_renew() const {
  return !has_failed_ && renewals_ < kRenewalsMax;
}

// The hold ends with the session, so it needs no confirmation.
void Confirmation::check_attached(OnConfirmed done) {
  using Kind = Confirmed::Kind;
  const auto token = grant_.granted.token;
  const auto session_deadline = driver_.session_deadline();
  const auto deadline = driver_.hold_deadline(token, grant_.granted.ends_by);
  if (!deadline || driver_.session() != grant_.entry.session || driver_.protocol().loss_of(token))
    return done({Kind::ended});
  const auto now = loop_.now();
  // A session is renewed three times in each lease.
  const auto needed = may_renew() ? driver_.protocol().renewal_period() * 3 / 2 : kLeastLeft;
  if (session_deadline > now + needed)
    return done({*deadline > now + kLeastLeft ? Kind::valid : Kind::ended, *deadline});
  if (!may_renew()) return done({has_failed_ ? Kind::unknown : Kind::ended});
  ++renewals_;
  driver_.begin(client::RenewSession{}, config_.timeout,
                lifeline_.guard([this, done = std::move(done)](const client::Finished& finished) {
                  has_failed_ = !has_reply(finished.outcome);
                  check_attached(done);
                }));
}

void Confirmation::check_detached(OnConfirmed done) {
  using Kind = Confirmed::Kind;
  const bool is_provisional = grant_.granted.is_provisional;
  const bool has_time_left =
      grant_.deadline > loop_.now() + (may_renew() ? half_lease_of(grant_) : kLeastLeft);
  if (has_time_left && config_.closes_session && driver_.session() && (!is_provisional || renewals_ == 0))
    return close(std::move(done));
  if (has_time_left && !is_provisional) return done({Kind::valid, grant_.deadline});
  if (!may_renew()) return done({has_failed_ || is_provisional ? Kind::unknown : Kind::ended});
  ++renewals_;
  renew(std::move(done));
}

// The reply to a repeated close cannot say whether the first copy was applied or the session has expired. A
// renewal then finds out.
void Confirmation::close(OnConfirmed done) {
  if (!grant_.granted.is_provisional)
    return close_session(driver_, lifeline_.guard([this, done = std::move(done)] { check_detached(done); }));
  driver_.begin(client::CloseSession{}, config_.timeout,
                lifeline_.guard([this, done = std::move(done)](const client::Finished& finished) {
                  const auto* closed = reply_as<lock::SessionClosed>(finished.outcome);
                  if (closed && closed->confirmed == grant_.entry.acquire)
                    grant_.granted.is_provisional = false;
                  has_failed_ = !has_reply(finished.outcome);
                  check_detached(done);
                }));
}

void Confirmation::renew(OnConfirmed done) {
  const lock::Renew renewal{grant_.name, grant_.granted.token, grant_.ttl.value_or(lock::Millis(0)),
                            grant_.entry};
  const auto until = loop_.now() + config_.timeout;
  driver_.begin(lock::Operation(renewal), config_.timeout,
                lifeline_.guard([this, until, done = std::move(done)](const client::Finished& finished) {
                  if (has_lease_ended(finished.outcome)) return done({Confirmed::Kind::ended});
                  if (reply_as<lock::Renewed>(finished.outcome)) {
                    grant_.granted.is_provisional = false;
                    grant_.deadline = std::max(grant_.deadline, finished.holds_until.value_or(Instant()));
                  } else {
                    // If the session has expired meanwhile, the next renewal opens another.
                    has_failed_ = reply_as<lock::Refused>(finished.outcome) || loop_.now() >= until;
                  }
                  check_detached(done);
                }));
}

}  // namespace holder
