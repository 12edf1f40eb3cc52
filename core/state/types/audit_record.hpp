// One entry of the audit trail.
#pragma once

#include <cstdint>
#include <string>

#include "core/api/types.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/shared_string.hpp"

namespace lock {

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
  // These concern keys. Their values are not recorded.
  created,
  erased,
  // Raft groups were added, placed, split or merged.
  groups,
  // From the third level on: a pool member was changed; a job was removed or run again.
  pool,
  job
};
constexpr AuditWhat max_value(AuditWhat) {
  return AuditWhat::job;
}

struct AuditRecord {
  base::SharedString name;  // empty for an entry about the cluster
  AuditWhat what = AuditWhat::granted;
  Token token;  // of a key the revision that created it
  base::Bytes who;
  std::string why;
  LogTime at;
  base::Bytes by = {};          // the account whose request did it
  Refused refusal = {};         // takes the place of `why` in an entry of a refusal
  bool is_unannounced = false;  // See AuditEntry.
  std::int64_t wall_at = 0;     // See Header::wall_time().
  FIELDS(
      name, what, token, who, [&] { what == AuditWhat::refused ? archive(refusal) : archive(why); }, at,
      SINCE(2, by), IGNORABLE_SINCE(5, is_unannounced), IGNORABLE_SINCE(7, wall_at));
};
inline std::string why_of(const AuditRecord& record) {
  return record.what == AuditWhat::refused ? released_text(record.refusal) : record.why;
}

}  // namespace lock
