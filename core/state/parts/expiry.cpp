#include "core/state/parts/expiry.hpp"

#include <utility>

#include "core/base/check.hpp"

namespace lock {

void ExpiryQueue::add(const Expiry& expiry, base::Bytes name) {
  const bool added = entries_.try_emplace(expiry, std::move(name)).second;
  CHECK(added);
}

void ExpiryQueue::remove(const Expiry& expiry) {
  const bool removed = entries_.erase(expiry) == 1;
  CHECK(removed);
}

void ExpiryQueue::move(const Expiry& from, LogTime to) {
  if (from.end == to) return;
  auto at = entries_.find(from);
  CHECK(at != entries_.end());
  base::Bytes name = std::move(entries_.edit(at));
  entries_.erase(at);
  add({to, from.kind, from.id}, std::move(name));
}

}  // namespace lock
