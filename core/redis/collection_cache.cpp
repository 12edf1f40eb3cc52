#include "core/redis/collection_cache.hpp"

#include <utility>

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
  std::shared_ptr<const Value> value = std::make_shared<Value>(redis::decode(view.value.view()));
  remember(view.key, view.revision, value);
  return value;
}

void CollectionCache::remember(const std::string& key, lock::Revision revision,
                               std::shared_ptr<const Value> value) {
  forget(key);
  if (base::holds_alternative<std::string>(*value) || encoded_size(*value) < limits_.stored_bytes_min) return;
  Entry entry{key, revision, std::move(value)};
  if (entry.memory() > limits_.memory_max) return;
  memory_ += entry.memory();
  while (memory_ > limits_.memory_max) forget(entries_.front().key);
  by_key_.emplace(key, entries_.insert(entries_.end(), std::move(entry)));
}

void CollectionCache::forget(const std::string& key) {
  const auto found = by_key_.extract(key);
  if (!found) return;
  memory_ -= found.mapped()->memory();
  entries_.erase(found.mapped());
}

}  // namespace redis
