#include "core/state/parts/audit.hpp"

#include "core/base/check.hpp"
#include "core/base/fnv1a.hpp"
#include "core/state/parts/validator.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

constexpr std::size_t kBuckets = 1024;

std::size_t bucket_of(const std::string& name) {
  const auto hash = base::fnv1a<std::uint32_t>(name);
  return (hash ^ hash >> 16) % kBuckets;
}

}  // namespace

const char* name_of(AuditWhat what) {
  switch (what) {
    case AuditWhat::granted:
      return "granted";
    case AuditWhat::reentered:
      return "re-entered";
    case AuditWhat::downgraded:
      return "downgraded";
    case AuditWhat::released:
      return "released";
    case AuditWhat::closed:
      return "closed";
    case AuditWhat::expired:
      return "expired";
    case AuditWhat::over_max:
      return "over-max";
    case AuditWhat::broken:
      return "broken";
    case AuditWhat::superseded:
      return "superseded";
    case AuditWhat::refused:
      return "refused";
    case AuditWhat::policy:
      return "policy";
    case AuditWhat::limits:
      return "limits";
    case AuditWhat::created:
      return "created";
    case AuditWhat::erased:
      return "erased";
    case AuditWhat::groups:
      return "groups";
    case AuditWhat::pool:
      return "pool";
    case AuditWhat::job:
      return "job";
  }
  CHECK(!"unknown kind of audit entry");
  return "";
}

void Audit::add(std::uint64_t number, AuditRecord&& record, std::size_t max) {
  // Two at most: a bound that was lowered by very much is reached by and by.
  for (int i = 0; i < 2 && !entries_.empty() && entries_.size() >= max; ++i) entries_.erase(entries_.begin());
  if (max > 0) append(number, std::make_shared<const AuditRecord>(std::move(record)));
}

void Audit::append(std::uint64_t number, std::shared_ptr<const AuditRecord> record) {
  if (newest_.empty()) newest_.resize(kBuckets);
  auto& newest = newest_[bucket_of(record->name)];
  entries_.try_emplace(number, Entry{std::move(record), newest});
  newest = number;
}

void Audit::merge(std::map<std::uint64_t, AuditRecord> records, std::size_t max) {
  if (records.empty()) return;
  std::map<std::uint64_t, std::shared_ptr<const AuditRecord>> all;
  for (const auto& [number, entry] : entries_) all.emplace_hint(all.end(), number, entry.record);
  for (auto& [number, record] : records)
    all.emplace(number, std::make_shared<const AuditRecord>(std::move(record)));
  while (all.size() > max) all.erase(all.begin());
  *this = {};
  for (auto& [number, record] : all) append(number, std::move(record));
}

std::uint64_t Audit::last_before(const std::string& name, std::uint64_t number) const {
  return newest_.empty() ? 0 : find_from(name, newest_[bucket_of(name)], number);
}

std::uint64_t Audit::next_before(const std::string& name, std::uint64_t number) const {
  return find_from(name, entries_.at(number).before, number);
}

std::uint64_t Audit::find_from(const std::string& name, std::uint64_t at, std::uint64_t end) const {
  for (;;) {
    const auto entry = entries_.find(at);
    // What came before the oldest that is kept has gone.
    if (entry == entries_.end()) return 0;
    if (at < end && entry->second.record->name == name) return at;
    at = entry->second.before;
  }
}

static Invalid validate(std::uint64_t number, const AuditRecord& record, const Validator& validator) {
  const Header& head = validator.head;
  const bool is_of_key = is_scoped(record.name);
  const bool has_valid_name = is_of_key ? record.name.size() <= kKeyScope.size() + kKeyBytesMax
                                        : record.name.empty() || check_pattern(record.name).ok();
  if (!has_valid_name) return "an audit entry has an invalid name";
  if (number > head.last.audit || record.at > head.stamp ||
      record.token.value > (is_of_key ? head.last.revision.value : head.last.token.value))
    return "an audit entry has a time in the future";
  if (!validator.fits(record.who.size()) || why_of(record).size() > 3 * validator.widest.text_bytes)
    return "an audit entry is too long";
  return nullptr;
}

const char* Audit::restore(std::uint64_t number, AuditRecord record, const Validator& validator) {
  if (const Invalid invalid = validate(number, record, validator)) return invalid;
  add(number, std::move(record), validator.widest.audit_entries + 1);
  return nullptr;
}

void Audit::digest(Hasher& hasher, std::uint64_t last) const {
  constexpr std::uint64_t kHashed = 8;  // One log entry rarely adds more.
  for (auto at = entries_.upper_bound(last - std::min(last, kHashed)); at != entries_.end(); ++at)
    hasher(*at->second.record);
}

void Audit::check(const Validator& validator) const {
  for (const auto& [number, entry] : entries_) {
    check_valid(validate(number, *entry.record, validator));
    CHECK(entry.before < number);
  }
  entries_.check();
}

}  // namespace lock
