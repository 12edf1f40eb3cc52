// Everything that ends by itself, in the order in which it does.
#pragma once

#include <compare>

#include "core/api/types.hpp"
#include "core/base/bytes.hpp"
#include "core/base/cow_map.hpp"

namespace lock {

// The order of the fields is the order of ending: part of what is replicated.
struct Expiry {
  // hold: the lease of its detached entries; max: its maximum; block: that of a hold which has ended; entry:
  // the first maximum of its entries.
  enum class Kind : std::uint8_t { session, hold, max, record, block, entry, key };

  LogTime end;
  Kind kind;
  std::uint64_t id;  // session, token or revision
  auto operator<=>(const Expiry&) const = default;
};

class ExpiryQueue {
 public:
  using Entries = base::CowMap<Expiry, base::Bytes>;

  // `name` of a record or a key. The entry isn't there yet.
  void add(const Expiry& expiry, base::Bytes name = {});
  // The entry is there.
  void remove(const Expiry& expiry);
  // To another time. `from` is there.
  void move(const Expiry& from, LogTime to);

  bool contains(const Expiry& expiry) const { return entries_.contains(expiry); }
  const Entries& entries() const { return entries_; }
  // As base::CowMap::shed.
  bool shed(std::size_t& budget) { return entries_.shed(budget); }

 private:
  Entries entries_;
};

}  // namespace lock
