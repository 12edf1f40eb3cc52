#include "core/state/parts/audit.hpp"

#include "core/base/check.hpp"
#include "core/base/fnv1a.hpp"
#include "core/state/parts/validator.hpp"
#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

constexpr std::size_t kBuckets = 1024;
constexpr std::size_t kChunkRecords = 32;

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

std::shared_ptr<const AuditRecord> Audit::store(AuditRecord&& record) {
  if (!chunk_ || chunk_->size() == kChunkRecords) {
    chunk_ = std::make_shared<std::vector<AuditRecord>>();
    chunk_->reserve(kChunkRecords);
  }
  return {chunk_, &chunk_->emplace_back(std::move(record))};
}

void Audit::add(std::uint64_t number, AuditRecord&& record, std::size_t max) {
  // Two at most: a bound that was lowered by very much is reached by and by.
  for (int i = 0; i < 2 && !entries_.empty() && entries_.size() >= max; ++i) erase_oldest();
  if (max == 0) return;
  if (newest_.empty()) newest_.resize(kBuckets);
  auto& newest = newest_[bucket_of(record.name)];
  entries_.try_emplace(number, Entry{store(std::move(record)), newest});
  newest = number;
}

void Audit::erase_oldest() {
  const auto oldest = entries_.begin();
  if (oldest->second.is_merged) merged_.erase({bucket_of(oldest->second.record->name), ~oldest->first});
  entries_.erase(oldest);
}

void Audit::merge(std::map<std::uint64_t, AuditRecord> records, std::size_t max) {
  if (records.empty()) return;
  for (auto& [number, record] : records) {
    const std::size_t bucket = bucket_of(record.name);
    if (entries_.try_emplace(number, Entry{store(std::move(record)), 0, true}).second)
      merged_.try_emplace({bucket, ~number});
  }
  while (entries_.size() > max) erase_oldest();
}

void Audit::for_each_of(const std::string& name, std::uint64_t end,
                        const std::function<bool(std::uint64_t)>& see) const {
  const std::size_t bucket = bucket_of(name);
  // A chain ends at the first entry that has been erased.
  auto chained = entries_.find(newest_.empty() ? 0 : newest_[bucket]);
  auto merged = merged_.upper_bound({bucket, ~end});
  for (;;) {
    const bool has_merged = merged != merged_.end() && merged->first.first == bucket;
    std::uint64_t number = has_merged ? ~merged->first.second : 0;
    if (chained != entries_.end() && chained->first > number) {
      number = chained->first;
      chained = entries_.find(chained->second.before);
    } else if (has_merged) {
      ++merged;
    } else {
      return;
    }
    if (number < end && at(number).name == name && !see(number)) return;
  }
}

static Invalid validate(std::uint64_t number, const AuditRecord& record, const Validator& validator) {
  const Header& head = validator.head;
  const std::string& name = record.name;
  const bool is_of_key = is_scoped(name);
  const bool has_valid_name =
      is_of_key ? name.size() <= kKeyScope.size() + kKeyBytesMax : name.empty() || check_pattern(name).ok();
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
  std::size_t merged = 0;
  for (const auto& [number, entry] : entries_) {
    merged += entry.is_merged ? 1 : 0;
    CHECK(!entry.is_merged || merged_.contains({bucket_of(entry.record->name), ~number}));
    check_valid(validate(number, *entry.record, validator));
    CHECK(entry.before < number);
  }
  CHECK(merged == merged_.size());
  entries_.check();
}

}  // namespace lock
