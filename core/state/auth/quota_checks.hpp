// Refuses what would exceed a quota. Only growth is refused, because a quota may be lowered below its usage.
#pragma once

#include "core/state/parts/state.hpp"

namespace lock {

// A name that is already in use costs nothing more.
std::optional<Refused> refuse_locks_over_quota(const State& state, const Waiting& request);
// A name counts once as a lock. Its further holders have the limit of waiters, or its default if that is
// higher, but are counted separately. Names whose holders exceed their quota of waiters get only a Share of
// it.
std::optional<Refused> refuse_further_holder(const State& state, const Waiting& request);
std::optional<Refused> refuse_waiter_over_quota(const State& state, const Waiting& request);
std::optional<Refused> refuse_record_over_quota(const State& state, const std::string& name,
                                                std::size_t value_bytes);

// How a write changes the number and the size of records, keys or pool members.
struct RecordGrowth {
  const std::string* name;
  std::int64_t count;
  std::int64_t bytes;
};
std::optional<Refused> refuse_records_over_quota(const State& state, const std::vector<RecordGrowth>& writes);
std::optional<Refused> refuse_keys_over_quota(const State& state, const std::vector<RecordGrowth>& writes);
// Returns whether one more job would exceed a quota of records. Jobs are counted apart from the records.
bool is_job_over_quota(const State& state, const std::string& name);

inline bool exceeds(std::uint64_t used, std::int64_t growth, const std::optional<std::uint64_t>& limit) {
  return limit && growth > 0 && used + static_cast<std::uint64_t>(growth) > *limit;
}

}  // namespace lock
