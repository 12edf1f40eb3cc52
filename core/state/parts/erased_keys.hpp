// The keys that were erased last. They show whether a key that is absent has been absent all the time.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "core/api/types.hpp"
#include "core/base/cow_map.hpp"

namespace lock {

class ErasedKeys {
 public:
  // The hash of each key, by the revision of the key's last write.
  using Rows = std::map<Revision, std::uint64_t>;

  // Keeps at most `max` rows. The lowest one then stands for all that were dropped.
  void add(const std::string& key, Revision last_write, std::size_t max);
  // Any key may have been written and erased up to this revision.
  void forget_through(Revision revision);
  // Returns false only if no erased key of this name was written after `revision`.
  bool may_have(const std::string& key, Revision revision) const;

  Rows rows() const;
  void restore(const Rows& rows);

 private:
  base::CowMap<Revision, std::uint64_t> rows_;
};

}  // namespace lock
