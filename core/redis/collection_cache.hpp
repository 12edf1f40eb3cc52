// The large collections that a server's clients have used last, already decoded. A command that needs one of
// them reads only the key's revision, so that its cost does not depend on the size of the collection.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "core/api/keys.hpp"
#include "core/redis/commands/value.hpp"

namespace redis {

// An entry is used only for a reply that has its key and revision, so it needs no invalidation, and a client
// gets no value that it may not read.
class CollectionCache {
 public:
  struct Limits {
    // Decoding a smaller collection costs less than the further read that an outdated entry causes.
    std::size_t stored_bytes_min = 4u << 10;
    std::size_t memory_max = 16u << 20;
  };
  CollectionCache() = default;
  explicit CollectionCache(Limits limits) : limits_(limits) {}

  bool contains(const std::string& key) const { return by_key_.contains(key); }
  // Returns the value of this revision of the key, or null. The view needs no value.
  std::shared_ptr<const Value> find(const lock::KeyView& view);
  // Returns the view's value, and remembers it.
  std::shared_ptr<const Value> decode(const lock::KeyView& view);
  // Keeps the value if it is a large collection, and forgets any other revision of the key.
  void remember(const std::string& key, lock::Revision revision, std::shared_ptr<const Value> value);
  void forget(const std::string& key);

 private:
  struct Entry {
    std::string key;
    lock::Revision revision;
    std::shared_ptr<const Value> value;

    std::size_t memory() const;
  };

  Limits limits_;
  std::list<Entry> entries_;  // the least recently used first
  std::map<std::string, std::list<Entry>::iterator> by_key_;
  std::size_t memory_ = 0;
};

}  // namespace redis
