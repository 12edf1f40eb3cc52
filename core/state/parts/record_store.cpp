#include "core/state/parts/record_store.hpp"

#include <utility>

#include "core/state/parts/lock_validation.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

Expiry expiry_of(const RecordState& record) {
  return {*record.end, Expiry::Kind::record, record.revision.value};
}

// The record of a Once has no expiry while it runs or is waited for.
Invalid validate_once(const std::string& name, const RecordState& record, const LockTable& locks,
                      const Validator& validator) {
  const bool has_stray_expiry =
      record.end && (!record.once || record.state == "pending") && allows_waiters_without_record(validator);
  const bool is_waited_for = locks.has_once_waiters(name) && !has_stray_expiry;
  if (!record.once)
    return !record.end || is_waited_for ? "a plain record is used as that of a once" : nullptr;
  if (name == kRecoveryRecord) return "a once has a reserved name";
  if (!validator.is_valid(*record.once) || record.attempt > record.once->attempts)
    return "a once has invalid terms";
  if (record.state == "running") {
    const Hold* hold = record.token ? locks.find_hold(name, *record.token) : nullptr;
    return hold == nullptr || !hold->once || record.end ? "a running once has no holder" : nullptr;
  }
  if (!is_finished(record.state) && record.state != "pending") return "a once has an invalid state";
  if (record.end.has_value() == is_waited_for) return "a once has an invalid expiry";
  if (record.state != "pending") return is_waited_for ? "a finished once has waiters" : nullptr;
  return record.attempt < record.once->attempts ? nullptr : "a pending once has no attempts left";
}

Invalid validate_record(const std::string& name, const RecordState& record, const LockTable& locks,
                        Validator& validator) {
  const Header& head = validator.head;
  if (!check_name(name)) return "a record has an invalid name";
  if (!is_state(record.state)) return "a record has an invalid state";
  if (record.value.size() > validator.widest.value_bytes || !validator.fits(record.writer.size()) ||
      record.warning.size() > kRemarkBytes)
    return "a record is too large";
  if (!validator.was_issued(record.revision) || !validator.revisions.insert(record.revision.value))
    return "a revision was never issued, or issued twice";
  if (record.touched == 0 || record.touched > head.last.touch || !validator.touches.insert(record.touched))
    return "a record has an invalid time of last use";
  if (record.written > head.stamp) return "a record was written in the future";
  if (!validator.is_deadline(record.end, validator.widest.record_ttl_max))
    return "a record's expiry is out of range";
  if (record.attempt_token > head.last.token || (record.attempt == 0) != !record.attempt_token ||
      record.attempt > head.last.revision.value)
    return "a record has an invalid attempt";
  if (record.token && (!*record.token || *record.token != record.attempt_token))
    return "a record has an invalid token";
  if (record.orphaned_at &&
      (record.state != "running" || record.once || record.orphaned_at > head.last.token))
    return "a record cannot be orphaned";
  if (record.late.size() > Tuning{}.late_results) return "a record has too many late results";
  for (const LateState& late : record.late) {
    if (late.at > head.stamp || !validator.fits(late.who.size()))
      return "a record has an invalid late result";
  }
  return validate_once(name, record, locks, validator);
}

}  // namespace

void shift_times(RecordState& record, const ClockShift& shift) {
  shift(record.written, record.end, record.begun);
  for (LateState& late : record.late) shift(late.at);
}

const RecordState* RecordStore::find(const std::string& name) const {
  const auto at = rows_.find(name);
  return at == rows_.end() ? nullptr : &at->second;
}

void RecordStore::index(const std::string& name, const RecordState& record, int sign) {
  const auto bytes = sign * static_cast<std::int64_t>(name.size() + record.value.size());
  bytes_ += static_cast<std::uint64_t>(bytes);
  usage_.add(name, &Usage::records, sign);
  usage_.add(name, &Usage::bytes, bytes);
  if (sign > 0) {
    const base::Bytes shared_name(name);
    if (record.end) expiries_.add(expiry_of(record), shared_name);
    if (is_finished(record.state)) finished_.try_emplace(record.touched, shared_name);
  } else {
    if (record.end) expiries_.remove(expiry_of(record));
    if (is_finished(record.state)) finished_.erase(record.touched);
  }
}

void RecordStore::put(const std::string& name, RecordState record) {
  auto [at, is_new] = rows_.try_emplace(name);
  if (!is_new) index(name, at->second, -1);
  index(name, record, 1);
  rows_.edit(at) = std::move(record);
}

RecordState RecordStore::take(const std::string& name) {
  RecordState record = std::move(rows_.edit(name));
  index(name, record, -1);
  rows_.erase(name);
  return record;
}

UsageCounter RecordStore::counted(const QuotaScopes& scopes, const UsageCounter& earlier) const {
  UsageCounter counter(scopes, earlier);
  counter.add_rows(earlier, rows_, "", [](Usage& usage, const std::string& name, const RecordState& record) {
    ++usage.records;
    usage.bytes += name.size() + record.value.size();
  });
  return counter;
}

void RecordStore::export_names(const Selection& selection, const LockTable& locks, ExportedState& to) {
  auto names = selection.names_for(locks.names());
  for (const KeyRange& range : gaps(selection.range, selection.copied)) {
    for (auto at = rows_.lower_bound(range.first); at != rows_.end() && contains(range, at->first); ++at)
      names.push_back(at->first);
  }
  for (const auto& name : names) {
    if (rows_.contains(name)) to.records.emplace(name, take(name));
  }
}

void RecordStore::copy_range(const KeyRange& names, ExportedState& to) const {
  for (auto at = rows_.lower_bound(names.first); at != rows_.end() && contains(names, at->first); ++at) {
    if (at->second.end) to.records.emplace(*at);
  }
}

std::size_t RecordStore::erase_range(const KeyRange& names, std::size_t max) {
  std::size_t erased = 0;
  for (; erased < max; ++erased) {
    const auto at = rows_.lower_bound(names.first);
    if (at == rows_.end() || !contains(names, at->first)) break;
    take(std::string(at->first));
  }
  return erased;
}

void RecordStore::import_names(const ExportedState& from, const ClockShift& shift,
                               std::uint64_t& last_touch) {
  for (const auto& [name, exported] : from.records) {
    RecordState record = exported;
    shift_times(record, shift);
    record.touched = ++last_touch;
    put(name, std::move(record));
  }
}

Invalid RecordStore::restore(const std::string& name, RecordState record, const LockTable& locks,
                             Validator& validator) {
  if (const Invalid invalid = validate_record(name, record, locks, validator)) return invalid;
  put(name, std::move(record));
  return nullptr;
}

void RecordStore::digest(Hasher& hasher) const {
  hasher(rows_);
}

void RecordStore::check(const LockTable& locks, Validator& validator) const {
  std::uint64_t bytes = 0, finished = 0, expiring = 0;
  for (const auto& [name, record] : rows_) {
    check_valid(validate_record(name, record, locks, validator));
    if (record.end) CHECK(expiries_.entries().at(expiry_of(record)).view() == name);
    if (is_finished(record.state)) CHECK(finished_.at(record.touched).view() == name);
    bytes += name.size() + record.value.size();
    expiring += record.end ? 1 : 0;
    finished += is_finished(record.state) ? 1 : 0;
  }
  CHECK(bytes == bytes_ && finished == finished_.size() && expiring == expiries_.entries().size());
  CHECK(usage_ == counted(usage_.scopes(), {}));
  for (const auto& [token, hold] : locks.holds()) {
    if (!hold.once) continue;
    const RecordState& record = rows_.at(hold.locks.front().name);
    CHECK(record.state == "running" && record.token == token);
  }
  // A snapshot of level 4 may have inherited such waiters, but that level must not produce any.
  if (validator.head.rules().keeps_records_of_waiters || !allows_waiters_without_record(validator)) {
    for (const auto& [name, lock] : locks.names()) CHECK(lock.queue.onces() == 0 || !rows_.at(name).end);
  }
  rows_.check();
  finished_.check();
  expiries_.entries().check();
}

bool RecordStore::shed(std::size_t& budget) {
  return rows_.shed(budget) && finished_.shed(budget) && expiries_.shed(budget);
}

}  // namespace lock
