#include "core/http/session_pool.hpp"

#include <utility>

namespace http {

namespace {

// A session that cannot be closed in this time ends with its lease.
constexpr std::chrono::seconds kCloseTimeout{5};

}  // namespace

std::unique_ptr<client::Driver> SessionPool::take(const Caller& caller) {
  const auto [first, last] = free_.equal_range(caller.who);
  for (auto at = last; at != first;) {
    if ((--at)->second->caller == caller) return remove(at->second);
  }
  return nullptr;
}

void SessionPool::put(Caller caller, std::unique_ptr<client::Driver> driver,
                      std::optional<lock::Token> hold) {
  const auto idle =
      idle_.insert(idle_.end(), {std::move(caller), std::move(driver), loop_.now() + idle_timeout_});
  if (!hold) {
    idle->free = free_.emplace(idle->caller.who, idle);
  } else if (holders_.emplace(*hold, idle).second) {
    idle->hold = hold;
  }
  close_overdue();
}

void SessionPool::on_hold_ended(lock::Token hold) {
  const auto holder = holders_.extract(hold);
  if (!holder) return;
  const auto idle = holder.mapped();
  idle->hold.reset();
  idle->free = free_.emplace(idle->caller.who, idle);
}

std::unique_ptr<client::Driver> SessionPool::remove(Position idle) {
  if (idle->hold) holders_.erase(*idle->hold);
  if (idle->free) free_.erase(*idle->free);
  auto driver = std::move(idle->driver);
  idle_.erase(idle);
  return driver;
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
  while (!idle_.empty() && (idle_.size() > idle_max_ || idle_.front().until <= now))
    close(remove(idle_.begin()), true);
  if (idle_.empty() || std::exchange(is_timer_running_, true)) return;
  timer_->start(idle_.front().until - now, [this] {
    is_timer_running_ = false;
    close_overdue();
  });
}

}  // namespace http
