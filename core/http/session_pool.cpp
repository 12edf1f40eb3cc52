#include "core/http/session_pool.hpp"

#include <algorithm>
#include <utility>

namespace http {

namespace {

// A session that cannot be closed in this time ends with its lease.
constexpr std::chrono::seconds kCloseTimeout{5};

}  // namespace

std::unique_ptr<client::Driver> SessionPool::take(const Caller& caller) {
  const auto found = std::find_if(idle_.rbegin(), idle_.rend(),
                                  [&](const Idle& idle) { return !idle.hold && idle.caller == caller; });
  if (found == idle_.rend()) return nullptr;
  auto driver = std::move(found->driver);
  idle_.erase(std::next(found).base());
  return driver;
}

void SessionPool::put(Caller caller, std::unique_ptr<client::Driver> driver,
                      std::optional<lock::Token> hold) {
  idle_.push_back({std::move(caller), std::move(driver), hold, loop_.now() + idle_timeout_});
  close_overdue();
}

void SessionPool::on_hold_ended(lock::Token hold) {
  const auto holder = std::ranges::find(idle_, hold, &Idle::hold);
  if (holder != idle_.end()) holder->hold.reset();
}

void SessionPool::close(std::unique_ptr<client::Driver> driver, bool may_abandon) {
  const auto closing = closing_.insert(closing_.end(), std::move(driver));
  const auto destroy = [this, closing] {
    loop_.post(lifeline_.guard([this, closing] { closing_.erase(closing); }));
  };
  if (!(*closing)->session() || (may_abandon && (*closing)->protocol().is_session_temporary()))
    return destroy();
  (*closing)->begin(client::CloseSession{}, kCloseTimeout, [destroy](const client::Finished&) { destroy(); });
}

void SessionPool::close_overdue() {
  const auto now = loop_.now();
  for (; !idle_.empty() && (idle_.size() > idle_max_ || idle_.front().until <= now); idle_.pop_front())
    close(std::move(idle_.front().driver), true);
  if (idle_.empty() || std::exchange(is_timer_running_, true)) return;
  timer_->start(idle_.front().until - now, [this] {
    is_timer_running_ = false;
    close_overdue();
  });
}

}  // namespace http
