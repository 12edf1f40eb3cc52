#include "net/server/policy_feed.hpp"

#include <utility>

namespace net {

void PolicyFeed::publish(const std::shared_ptr<const lock::Policy>& policy, lock::LogTime time) {
  const std::lock_guard lock(mutex_);
  if (policy == current_.policy && !policy->has_key_ended(current_.time, time)) return;
  current_ = {policy, time};
  for (const auto& [subscriber, changed] : subscribers_) changed();
}

PolicyFeed::Version PolicyFeed::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

void PolicyFeed::subscribe(const void* subscriber, std::function<void()> changed) {
  const std::lock_guard lock(mutex_);
  subscribers_[subscriber] = std::move(changed);
}

void PolicyFeed::unsubscribe(const void* subscriber) {
  const std::lock_guard lock(mutex_);
  subscribers_.erase(subscriber);
}

}  // namespace net
