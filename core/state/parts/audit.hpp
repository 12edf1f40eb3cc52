// What happened to names, to be read back: the newest entries, found by name.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/api/types.hpp"
#include "core/base/cow_map.hpp"
#include "core/state/types/audit_record.hpp"

namespace lock {

class Hasher;
struct Validator;

const char* name_of(AuditWhat what);

// Entries have rising numbers; the oldest go. An entry knows the one before it whose name falls into the same
// bucket, so that neither a new one nor the loss of an old one costs a search by name.
class Audit {
 public:
  struct Entry {
    std::shared_ptr<const AuditRecord> record;
    std::uint64_t before = 0;
    bool is_merged = false;  // It came from another group, and is not in the chain of its bucket.
  };
  using Entries = base::CowMap<std::uint64_t, Entry>;

  // Keeps `max` entries; where there are more, fewer with every new one.
  void add(std::uint64_t number, AuditRecord&& record, std::size_t max);
  // Inserts the entries of another group by their numbers, and keeps the newest `max`.
  void merge(std::map<std::uint64_t, AuditRecord> records, std::size_t max);
  // Calls `see` with the numbers of the name's entries below `end`, newest first, until it returns false.
  void for_each_of(const std::string& name, std::uint64_t end,
                   const std::function<bool(std::uint64_t number)>& see) const;

  const Entries& entries() const { return entries_; }
  const AuditRecord& at(std::uint64_t number) const { return *entries_.at(number).record; }

  const char* restore(std::uint64_t number, AuditRecord record, const Validator& validator);
  // `last` is the last number that was issued. Only the newest few entries are hashed.
  void digest(Hasher& hasher, std::uint64_t last) const;
  void check(const Validator& validator) const;
  // As base::CowMap::shed.
  bool shed(std::size_t& budget) { return entries_.shed(budget) && merged_.shed(budget); }

 private:
  std::shared_ptr<const AuditRecord> store(AuditRecord&& record);
  void erase_oldest();

  Entries entries_;
  // New records fill this chunk, which copies of the trail share. A chunk is freed with its last record.
  std::shared_ptr<std::vector<AuditRecord>> chunk_;
  std::vector<std::uint64_t> newest_;  // by bucket; none before the first entry
  // The merged entries by their bucket and the complement of their number, so that the newest comes first.
  base::CowMap<std::pair<std::size_t, std::uint64_t>, bool> merged_;
};

}  // namespace lock
