#include "core/holder/key_lock.hpp"

#include <algorithm>
#include <utility>

namespace holder {

KeyLock::KeyLock(client::Driver& driver, client::EventLoop& loop, Config config)
    : driver_(driver), loop_(loop), config_(std::move(config)), timer_(loop.make_timer()) {}

void KeyLock::acquire(std::function<void(const KeyResult&)> done) {
  done_ = std::move(done);
  if (config_.wait) until_ = loop_.now() + *config_.wait;
  driver_.begin(client::RenewSession{}, config_.timeout, [this](const client::Finished& opened) {
    // Nothing has been written, even if a session was opened.
    if (!has_reply(opened.outcome)) return done_({KeyResult::Kind::failed, client::TimedOut{}});
    write();
  });
}

void KeyLock::interrupt() {
  is_interrupted_ = true;
  check_wait();
}

void KeyLock::write() {
  const auto session = driver_.session();
  if (!session) return done_({KeyResult::Kind::session_lost});
  lock::PutKey put;
  put.key = config_.key;
  put.value = base::Bytes(config_.value);
  put.session = *session;
  // A notification that arrives during this request counts for the next attempt.
  is_free_ = false;
  driver_.begin(lock::Operation(lock::Transaction{{{config_.key, {}}}, {}, {put}}), config_.timeout,
                [this](const client::Finished& written) { on_written(written); });
}

void KeyLock::on_written(const client::Finished& written) {
  using Kind = KeyResult::Kind;
  const auto& outcome = written.outcome;
  if (const auto* committed = reply_as<lock::Committed>(outcome)) {
    revision_ = committed->revision;
    watch();
    check_still_held();
    confirmation_.emplace(driver_, loop_, Grant{{written.session, written.sequence}},
                          Confirmation::Config{config_.timeout});
    return confirmation_->start([this](const Confirmed& confirmed) {
      if (is_interrupted_) return done_({Kind::interrupted});
      done_({confirmed.kind == Confirmed::Kind::valid ? Kind::acquired : Kind::session_lost});
    });
  }
  if (!reply_as<lock::Conflict>(outcome)) return done_({Kind::failed, outcome});
  if (config_.no_wait) return done_({Kind::held});
  if (is_watched_) return wait_until_free();
  read([this](const client::Finished& finished) {
    const auto* found = reply_as<lock::Keys>(finished.outcome);
    const auto owner = found && !found->keys.empty() ? found->keys.front().session : lock::SessionId();
    if (owner && std::ranges::count(config_.ancestors, owner) > 0) return done_({Kind::deadlock});
    wait_until_free();
  });
}

void KeyLock::wait_until_free() {
  if (config_.on_wait) config_.on_wait();
  watch();
  is_waiting_ = true;
  check_wait();
}

void KeyLock::check_wait() {
  if (!is_waiting_) return;
  const auto now = loop_.now();
  // Without a session, the key can never be acquired. write() reports that.
  const bool stops_waiting = is_free_ || !driver_.session();
  if (!is_interrupted_ && !stops_waiting && !(until_ && now >= *until_)) {
    if (until_) timer_->start(*until_ - now, [this] { check_wait(); });
    return;
  }
  is_waiting_ = false;
  timer_->cancel();
  if (is_interrupted_) return done_({KeyResult::Kind::interrupted});
  if (stops_waiting) return write();
  done_({KeyResult::Kind::held});
}

// The waiter can no longer learn when the key is free.
void KeyLock::fail_wait(const client::Outcome& outcome) {
  if (!std::exchange(is_waiting_, false)) return;
  timer_->cancel();
  done_({KeyResult::Kind::failed, outcome});
}

// Watches the key to learn when it is free or lost. A server may send outdated changes.
void KeyLock::watch() {
  if (std::exchange(is_watched_, true)) return;
  driver_.begin(lock::Query(lock::Watch{lock::scoped(config_.key), {}}), std::nullopt,
                lifeline_.guard([this](const client::Finished& refused) {
                  is_watched_ = false;
                  fail_wait(refused.outcome);
                }),
                {}, lock::Consistency::linearizable, lifeline_.guard([this](const lock::Reply& reply) {
                  // A reset means that changes were skipped, so the current state must be read.
                  if (base::holds_alternative<lock::Reset>(reply)) return read_current();
                  if (const auto* changes = base::get_if<lock::Changes>(&reply)) {
                    for (const auto& change : changes->changes)
                      see(change.revision, change.what != "written");
                  }
                  check_wait();
                }));
}

void KeyLock::read(client::Driver::OnFinished finished) {
  driver_.begin(lock::Query(lock::GetKeys{lock::only(config_.key)}), config_.timeout,
                lifeline_.guard(std::move(finished)));
}

void KeyLock::read_current() {
  read([this, known_revision = std::max(revision_, newest_)](const client::Finished& finished) {
    const auto* found = reply_as<lock::Keys>(finished.outcome);
    if (!has_reply(finished.outcome)) return read_current();
    if (!found) return fail_wait(finished.outcome);
    // If the key is absent, the newest revision known at the time of the request has been erased.
    const bool is_absent = found->keys.empty();
    see(is_absent ? known_revision : found->keys.front().revision, is_absent);
    check_wait();
  });
}

void KeyLock::see(lock::Revision revision, bool is_erased) {
  if (revision < newest_) return;
  newest_ = revision;
  newest_is_erased_ = is_erased;
  is_free_ = is_erased;
  check_still_held();
}

// The key is still held if this client wrote its newest revision and it has not been erased.
void KeyLock::check_still_held() {
  const bool is_held = newest_ < revision_ || (newest_ == revision_ && !newest_is_erased_);
  if (revision_ && !is_held && !std::exchange(is_gone_, true)) report_loss();
}

void KeyLock::report_loss() const {
  if (on_taken_) on_taken_("another client deleted or overwrote the key");
}

Lease KeyLock::lease() {
  return {[this] { return driver_.session_deadline(); }, nullptr,
          [this](Lease::OnTaken taken) {
            on_taken_ = std::move(taken);
            if (is_gone_) report_loss();
          }};
}

void KeyLock::release(const CommandEnd& end, std::function<void(bool was_held)> done) {
  const auto close = [this, done = std::move(done)](bool was_held) {
    close_session(driver_, [done, was_held] { done(was_held); });
  };
  if (end.session_expired) return close(true);
  const lock::Transaction erase{{{config_.key, revision_}}, {}, {lock::EraseKey{config_.key}}};
  driver_.begin(lock::Operation(erase), kCleanupTimeout, [close](const client::Finished& erased) {
    close(!reply_as<lock::Conflict>(erased.outcome));
  });
}

}  // namespace holder
