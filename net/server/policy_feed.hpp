// Passes the access rules that this server has applied to the threads of its ports.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "core/api/policy.hpp"

namespace net {

// All methods are thread-safe.
class PolicyFeed {
 public:
  struct Version {
    std::shared_ptr<const lock::Policy> policy = std::make_shared<const lock::Policy>();
    lock::LogTime time = {};  // No access key has expired between this time and the last applied entry.
  };

  // Notifies the subscribers if the policy is another one or an access key has expired.
  void publish(const std::shared_ptr<const lock::Policy>& policy, lock::LogTime time);
  Version current() const;

  // `changed` runs on the publisher's thread, and must not call this object.
  void subscribe(const void* subscriber, std::function<void()> changed);
  void unsubscribe(const void* subscriber);

 private:
  mutable std::mutex mutex_;
  Version current_;
  std::map<const void*, std::function<void()>> subscribers_;
};

}  // namespace net
