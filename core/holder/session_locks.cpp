#include "core/holder/session_locks.hpp"

#include <algorithm>
#include <utility>

namespace holder {

SessionLocks::SessionLocks(client::Driver& driver, client::EventLoop& loop, Duration ttl)
    : driver_(driver), loop_(loop), ttl_(ttl), plan_(kill_plan(ttl, std::nullopt).value()) {
  driver_.on_lost(lifeline_.guard([this](lock::Token token, const std::string& why) {
    for (const auto& [id, entry] : entries_) {
      if (entry->grant.granted.token == token) lose(*entry, why);
    }
  }));
}

std::optional<SessionLocks::Id> SessionLocks::acquire(Request request) {
  if (const auto earlier = by_name_.find(request.name); earlier != by_name_.end()) {
    auto& entry = *entries_.at(earlier->second);
    if (entry.watch) entry.watch->check();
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
                                   .tests_reachability = false};
  const Id id = ++last_id_;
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
  if (acquired.verdict != Verdict::granted) {
    by_name_.erase(entry.request.name);
    forget(id, false);
    done(acquired);
    return close_if_idle();
  }
  entry.state = State::held;
  entry.grant = acquired.grant;
  done(acquired);
  const auto deadline = [this, &entry] {
    const auto until = deadline_of(entry);
    if (until) entry.request.on_deadline(*until);
    return until;
  };
  entry.watch
      .emplace(loop_, Lease{deadline}, ttl_, plan_,
               [&entry](const Notice& notice) { on_notice(entry, notice); })
      .start();
}

std::optional<Instant> SessionLocks::deadline_of(const Entry& entry) const {
  if (driver_.session() != entry.grant.entry.session) return std::nullopt;
  return driver_.hold_deadline(entry.grant.granted.token, entry.grant.granted.ends_by);
}

void SessionLocks::on_notice(Entry& entry, const Notice& notice) {
  using Kind = Notice::Kind;
  if (notice.kind == Kind::lease_ends_soon && entry.request.wants_warning)
    lose(entry, "the lease is about to expire and could not be renewed in time");
  if (notice.kind == Kind::lease_expired || notice.kind == Kind::session_expired)
    lose(entry, "the lease expired: no server replied in time");
}

void SessionLocks::lose(Entry& entry, const std::string& why) {
  if (entry.state != State::held) return;
  entry.state = State::lost;
  entry.watch->stop();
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
  entry.watch->stop();
  entry.on_released = [was_held, done = std::move(done)](bool is_held) {
    if (done) done(was_held && is_held);
  };
  by_name_.erase(entry.request.name);
  if (!deadline_of(entry)) return forget(id, false);
  driver_.begin(lock::Operation(entry.grant.leave()), std::nullopt,
                lifeline_.guard([this, id](const client::Finished& finished) {
                  forget(id, !reply_as<lock::NotHeld>(finished.outcome));
                }));
  entry.release_timer = loop_.make_timer();
  await_expiry(id);
}

void SessionLocks::await_expiry(Id id) {
  const auto& entry = *entries_.at(id);
  const auto left = deadline_of(entry).value_or(Instant()) - loop_.now();
  if (left <= Duration(0)) return forget(id, true);
  entry.release_timer->start(std::min(left, check_period(ttl_)), [this, id] { await_expiry(id); });
}

void SessionLocks::forget(Id id, bool was_held) {
  auto node = entries_.extract(id);
  if (!node) return;
  auto& entry = *retired_.emplace_back(std::move(node.mapped()));
  if (retired_.size() == 1) loop_.post(lifeline_.guard([this] { retired_.clear(); }));
  if (entry.release_timer) entry.release_timer->cancel();
  if (entry.on_released) entry.on_released(was_held);
}

void SessionLocks::close(Done done) {
  on_closed_ = std::move(done);
  cancel_all();
  close_if_idle();
}

void SessionLocks::close_if_idle() {
  const auto is_requested = [](const auto& entry) { return entry.second->state == State::requested; };
  if (!on_closed_ || std::ranges::any_of(entries_, is_requested)) return;
  for (const auto& [id, entry] : entries_) lose(*entry, "its client was destroyed");
  close_session(driver_, [this, done = std::exchange(on_closed_, {})] {
    by_name_.clear();
    while (!entries_.empty()) forget(entries_.begin()->first, true);
    done();
  });
}

}  // namespace holder
