#include "core/redis/collection_cache.hpp"

namespace redis {

std::size_t CollectionCache::Entry::memory() const {
  return sizeof(Entry) + sizeof(Value) + 2 * key.size() + memory_of(*value);
}

std::shared_ptr<const Value> CollectionCache::find(const lock::KeyView& view) {
  const auto at = by_key_.find(view.key);
  if (at == by_key_.end() || at->second->revision != view.revision) return nullptr;
  entries_.splice(entries_.end(), entries_, at->second);
  return at->second->value;
}

std::shared_ptr<const Value> CollectionCache::decode(const lock::KeyView& view) {
  if (auto known = find(view)) return known;
  forget(view.key);
  Entry entry{view.key, view.revision, std::make_shared<Value>(redis::decode(view.value.view()))};
  if (view.value.size() < limits_.stored_bytes_min || base::holds_alternative<std::string>(*entry.value) ||
      entry.memory() > limits_.memory_max)
    return entry.value;
  memory_ += entry.memory();
  while (memory_ > limits_.memory_max) forget(entries_.front().key);
  by_key_.emplace(view.key, entries_.insert(entries_.end(), entry));
  return entry.value;
}

void CollectionCache::forget(const std::string& key) {
  const auto found = by_key_.extract(key);
  if (!found) return;
  memory_ -= found.mapped()->memory();
  entries_.erase(found.mapped());
}

}  // namespace redis
