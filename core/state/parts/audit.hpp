// What happened to names, to be read back: the newest entries, found by name.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/api/types.hpp"
#include "core/base/bytes.hpp"
#include "core/base/cow_map.hpp"
#include "core/base/fields.hpp"

namespace lock {

class Hasher;
struct Validator;

enum class AuditWhat : std::uint8_t {
  granted = 1,
  reentered,
  downgraded,
  released,
  closed,
  expired,
  over_max,
  broken,
  superseded,
  // From the second level on.
  refused,
  policy,
  limits,
  // Of keys; what they hold meanwhile is not told.
  created,
  erased,
  // Raft groups were added, placed, split or merged.
  groups
};
constexpr AuditWhat max_value(AuditWhat) {
  return AuditWhat::groups;
}
const char* name_of(AuditWhat what);

struct AuditRecord {
  std::string name;  // empty: it is about the cluster
  AuditWhat what = AuditWhat::granted;
  Token token;  // of a key the revision that created it
  base::Bytes who;
  std::string why;
  LogTime at;
  base::Bytes by = {};  // the account whose request did it
  Refused refusal = {};  // takes the place of `why` in an entry of a refusal
  FIELDS(
      name, what, token, who, [&] { what == AuditWhat::refused ? archive(refusal) : archive(why); }, at,
      SINCE(2, by));
};
inline std::string why_of(const AuditRecord& record) {
  return record.what == AuditWhat::refused ? released_text(record.refusal) : record.why;
}

// Entries have rising numbers; the oldest go. An entry knows the one before it whose name falls into the same
// bucket, so that neither a new one nor the loss of an old one costs a search by name.
class Audit {
 public:
  struct Entry {
    std::shared_ptr<const AuditRecord> record;
    std::uint64_t before = 0;
  };
  using Entries = base::CowMap<std::uint64_t, Entry>;

  // Keeps `max` entries; where there are more, fewer with every new one.
  void add(std::uint64_t number, AuditRecord record, std::size_t max);
  // The newest of that name whose number is below `number`; 0: none.
  std::uint64_t last_before(const std::string& name, std::uint64_t number) const;
  // The one of that name before entry `number`, which is there; 0: none.
  std::uint64_t next_before(const std::string& name, std::uint64_t number) const;

  const Entries& entries() const { return entries_; }
  const AuditRecord& at(std::uint64_t number) const { return *entries_.at(number).record; }

  const char* restore(std::uint64_t number, AuditRecord record, const Validator& validator);
  // `last` is the last number that was issued. Only the newest few entries are hashed.
  void digest(Hasher& hasher, std::uint64_t last) const;
  void check(const Validator& validator) const;
  // As base::CowMap::shed.
  bool shed(std::size_t& budget) { return entries_.shed(budget); }

 private:
  std::uint64_t find_from(const std::string& name, std::uint64_t at, std::uint64_t end) const;

  Entries entries_;
  std::vector<std::uint64_t> newest_;  // by bucket; none before the first entry
};

}  // namespace lock
