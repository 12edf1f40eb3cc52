// The status records, indexed by expiry and, once they are finished, by their last use.
#pragma once

#include <optional>
#include <string>

#include "core/state/parts/lock_table.hpp"

namespace lock {

void shift_times(RecordState& record, const ClockShift& shift);

class RecordStore {
 public:
  using Rows = base::CowMap<std::string, RecordState, 16>;
  using ByLastUse = base::CowMap<std::uint64_t, base::Bytes>;

  const Rows& rows() const { return rows_; }
  // The finished records, least recently used first.
  const ByLastUse& finished() const { return finished_; }
  const ExpiryQueue& expiries() const { return expiries_; }
  const UsageCounter& usage() const { return usage_; }
  // The size of all names and values.
  std::uint64_t bytes() const { return bytes_; }
  const RecordState* find(const std::string& name) const;

  // Adds the record or replaces the one of that name.
  void put(const std::string& name, RecordState record);
  RecordState take(const std::string& name);
  // Calls `change` with the record, which exists.
  void update(const std::string& name, auto change) {
    RecordState& record = rows_.edit(name);
    index(name, record, -1);
    change(record);
    index(name, record, 1);
  }
  void count_usage(const QuotaScopes& scopes) { usage_ = counted(scopes, usage_); }

  // The records in `selection.copied` stay here as copies, unless their names have locks.
  void export_names(const Selection& selection, const LockTable& locks, ExportedState& to);
  // Exports copies of the records that do not depend on a lock.
  void copy_range(const KeyRange& names, ExportedState& to) const;
  // Erases up to `max` records, and returns their number.
  std::size_t erase_range(const KeyRange& names, std::size_t max);
  // Imported records count as just used.
  void import_names(const ExportedState& from, const ClockShift& shift, std::uint64_t& last_touch);

  Invalid restore(const std::string& name, RecordState record, const LockTable& locks, Validator& validator);
  void digest(Hasher& hasher) const;
  void check(const LockTable& locks, Validator& validator) const;
  bool shed(std::size_t& budget);

 private:
  // `sign` is 1 to add the record to the indexes and -1 to remove it.
  void index(const std::string& name, const RecordState& record, int sign);
  UsageCounter counted(const QuotaScopes& scopes, const UsageCounter& earlier) const;

  Rows rows_;
  ByLastUse finished_;
  ExpiryQueue expiries_;
  UsageCounter usage_;
  std::uint64_t bytes_ = 0;
};

}  // namespace lock

extern template class base::CowMap<std::string, lock::RecordState, 16>;
extern template class base::CowMap<std::uint64_t, base::Bytes>;
