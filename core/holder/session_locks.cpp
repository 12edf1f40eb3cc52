#include "core/holder/session_locks.hpp"

#include <algorithm>
#include <utility>

#include "core/holder/lease.hpp"

namespace holder {

SessionLocks::SessionLocks(client::Driver& driver, client::EventLoop& loop, Duration ttl)
    : driver_(driver),
      loop_(loop),
      ttl_(ttl),
      plan_(kill_plan(ttl, std::nullopt).value()),
      timer_(loop.make_timer()) {
  driver_.on_lost(lifeline_.guard([this](lock::Token token, const std::string& why) {
    if (const auto held = by_token_.find(token); held != by_token_.end()) lose(held->second, why);
  }));
}

std::optional<SessionLocks::Id> SessionLocks::acquire(Request request) {
  if (const auto earlier = by_name_.find(request.name); earlier != by_name_.end()) {
    const auto& entry = *entries_.at(earlier->second);
    if (entry.state == State::held) check(earlier->second);
    if (entry.state != State::lost) return std::nullopt;
    release(earlier->second, {});
  }
  lock::Acquire wanted;
  wanted.locks = {{request.name, request.is_shared ? lock::Mode(lock::Shared{}) : lock::Exclusive{}}};
  wanted.wait = !request.wait || *request.wait > Duration(0);
  // Without a server for a whole lease, a request has lost its place in the wait queue or never had one.
  const Acquisition::Config config{.name = request.name,
                                   .timeout = ttl_,
                                   .wait = wanted.wait ? request.wait : std::nullopt,
                                   .tries_after_wait = false};
  const Id id = ++last_id_;
  ++requested_;
  by_name_.emplace(request.name, id);
  auto& entry = *(entries_[id] = std::make_unique<Entry>());
  entry.request = std::move(request);
  entry.acquisition.emplace(driver_, driver_, loop_, config)
      .start(std::move(wanted), [this, id](const Acquired& acquired) { on_acquired(id, acquired); });
  return id;
}

void SessionLocks::on_acquired(Id id, const Acquired& acquired) {
  auto& entry = *entries_.at(id);
  const auto done = std::exchange(entry.request.done, {});
  --requested_;
  if (acquired.verdict != Verdict::granted) {
    by_name_.erase(entry.request.name);
    forget(id, false);
    done(acquired);
    return close_if_idle();
  }
  entry.state = State::held;
  entry.grant = acquired.grant;
  by_token_[entry.grant.granted.token] = id;
  done(acquired);
  check(id);
}

std::optional<Instant> SessionLocks::deadline_of(const Entry& entry) const {
  if (driver_.session() != entry.grant.entry.session) return std::nullopt;
  return driver_.hold_deadline(entry.grant.granted.token, entry.grant.granted.ends_by);
}

// Requires a lock that is held, or whose release has no reply yet.
void SessionLocks::check(Id id) {
  auto& entry = *entries_.at(id);
  const auto deadline = deadline_of(entry);
  const auto now = loop_.now();
  const bool has_expired = !deadline || *deadline <= now;
  if (entry.state == State::released) return has_expired ? forget(id, true) : schedule(id, entry, deadline);
  if (has_expired) return lose(id, "the lease expired: no server replied in time");
  entry.request.on_deadline(*deadline);
  const auto lost_at = entry.request.wants_warning ? plan_.at(*deadline).term_at : *deadline;
  if (lost_at <= now) return lose(id, "the lease is about to expire and could not be renewed in time");
  schedule(id, entry, lost_at);
}

void SessionLocks::check_due() {
  const std::pair session(driver_.session(), driver_.session_deadline());
  const bool has_changed = std::exchange(checked_session_, session) != session;
  const auto now = loop_.now();
  std::vector<Id> due;
  for (auto at = checks_.begin(); at != checks_.end() && (has_changed || at->first <= now); ++at)
    due.push_back(at->second);
  for (const Id id : due) check(id);
  timer_at_.reset();
  arm_timer();
}

void SessionLocks::schedule(Id id, Entry& entry, std::optional<Instant> at) {
  if (const auto old = std::exchange(entry.check_at, at)) checks_.erase({*old, id});
  if (!at) return;
  checks_.emplace(*at, id);
  arm_timer();
}

// The timer may stand still while the machine is suspended, so no wait is long.
void SessionLocks::arm_timer() {
  if (checks_.empty() || (timer_at_ && *timer_at_ <= checks_.begin()->first)) return;
  const auto now = loop_.now();
  timer_at_ = std::clamp(checks_.begin()->first, now, now + check_period(ttl_));
  timer_->start(*timer_at_ - now, [this] { check_due(); });
}

void SessionLocks::lose(Id id, const std::string& why) {
  auto& entry = *entries_.at(id);
  if (entry.state != State::held) return;
  entry.state = State::lost;
  by_token_.erase(entry.grant.granted.token);
  schedule(id, entry, std::nullopt);
  entry.request.on_lost(why);
}

void SessionLocks::cancel(Id id) {
  const auto found = entries_.find(id);
  if (found != entries_.end() && found->second->state == State::requested)
    found->second->acquisition->interrupt();
}

void SessionLocks::cancel_all() {
  for (const auto& [name, id] : std::map(by_name_)) cancel(id);
}

// The session would keep the hold alive, so the release is retried until a server replies or the session
// ends.
void SessionLocks::release(Id id, std::function<void(bool was_held)> done) {
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second->state == State::released) return done ? done(false) : void();
  auto& entry = *found->second;
  const bool was_held = std::exchange(entry.state, State::released) == State::held;
  if (was_held) by_token_.erase(entry.grant.granted.token);
  entry.on_released = [was_held, done = std::move(done)](bool is_held) {
    if (done) done(was_held && is_held);
  };
  by_name_.erase(entry.request.name);
  if (!deadline_of(entry)) return forget(id, false);
  send_release(id);
  check(id);
}

// A full session has space again when the client has acknowledged its replies, as the next request does.
void SessionLocks::send_release(Id id) {
  driver_.begin(lock::Operation(entries_.at(id)->grant.leave()), std::nullopt,
                lifeline_.guard([this, id](const client::Finished& finished) {
                  const auto* refused = reply_as<lock::Refused>(finished.outcome);
                  if (refused && refused->code == lock::Code::too_many_replies && entries_.contains(id))
                    return send_release(id);
                  forget(id, !reply_as<lock::NotHeld>(finished.outcome));
                }));
}

void SessionLocks::forget(Id id, bool was_held) {
  auto node = entries_.extract(id);
  if (!node) return;
  auto& entry = *retired_.emplace_back(std::move(node.mapped()));
  if (retired_.size() == 1) loop_.post(lifeline_.guard([this] { retired_.clear(); }));
  schedule(id, entry, std::nullopt);
  if (entry.on_released) entry.on_released(was_held);
}

void SessionLocks::close(Done done) {
  on_closed_ = std::move(done);
  cancel_all();
  close_if_idle();
}

void SessionLocks::close_if_idle() {
  if (!on_closed_ || requested_ != 0) return;
  for (const auto& [id, entry] : entries_) lose(id, "its client was destroyed");
  close_session(driver_, [this, done = std::exchange(on_closed_, {})] {
    by_name_.clear();
    while (!entries_.empty()) forget(entries_.begin()->first, true);
    done();
  });
}

}  // namespace holder
