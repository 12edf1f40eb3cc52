// How much of what a quota bounds there is, and refusing what would be too much.
#include <algorithm>

#include "core/state/machine.hpp"

namespace lock {

void Machine::count(std::string_view name, std::uint64_t Usage::*what, std::uint64_t more) {
  if (usage_.empty()) return;
  std::size_t quota = 0;
  for (const auto& [pattern, bounds] : policy_->state().quotas) {
    if (covers(pattern, name)) usage_[quota].*what += more;
    ++quota;
  }
}

void Machine::count_usage() {
  usage_.clear();
  for (const auto& [pattern, bounds] : policy_->state().quotas) usage_.push_back(usage_of(pattern));
}

Usage Machine::usage_of(const std::string& pattern) const {
  Usage usage;
  const std::string first = pattern.ends_with('*') ? pattern.substr(0, pattern.size() - 1) : pattern;
  for (auto at = locks_.lower_bound(first); at != locks_.end() && covers(pattern, at->first); ++at) {
    ++usage.locks;
    usage.waiters += at->second.queue.size();
  }
  for (auto at = records_.lower_bound(first); at != records_.end() && covers(pattern, at->first); ++at) {
    ++usage.records;
    usage.bytes += at->first.size() + at->second.value.size();
  }
  const bool of_all = pattern == "*";
  if (!of_all && !is_scoped(pattern)) return usage;
  for (auto at = keys_.lower_bound(of_all ? "" : first.substr(kKeyScope.size()));
       at != keys_.end() && covers(pattern, scoped(at->first)); ++at) {
    ++usage.records;
    usage.bytes += at->first.size() + at->second.value.size();
  }
  return usage;
}

// A name that is in use already is counted: who waits for it takes it over.
std::optional<Refused> Machine::refuse_over_quota(const Waiting& wish) const {
  std::size_t quota = 0;
  for (const auto& [pattern, bounds] : policy_->state().quotas) {
    const Usage& usage = usage_[quota++];
    if (!bounds.locks) continue;
    const auto is_new = [&, &names = pattern](const Wanted& wanted) {
      return covers(names, wanted.name) && find_lock(wanted.name) == nullptr;
    };
    auto more = static_cast<std::uint64_t>(std::ranges::count_if(wish.locks, is_new));
    if (wish.any > 0) more = std::min<std::uint64_t>(more, wish.any);
    if (more > 0 && usage.locks + more > *bounds.locks)
      return refusal(Code::quota_locks, pattern, *bounds.locks);
  }
  return std::nullopt;
}

std::optional<Refused> Machine::refuse_line_over_quota(const Waiting& wish) const {
  std::size_t quota = 0;
  for (const auto& [pattern, bounds] : policy_->state().quotas) {
    const Usage& usage = usage_[quota++];
    if (!bounds.waiters) continue;
    const auto more = static_cast<std::uint64_t>(std::ranges::count_if(
        wish.locks, [&, &names = pattern](const Wanted& wanted) { return covers(names, wanted.name); }));
    if (more > 0 && usage.waiters + more > *bounds.waiters)
      return refusal(Code::quota_waiters, pattern, *bounds.waiters);
  }
  return std::nullopt;
}

// What makes it no more is let through: a quota may have been lowered below what is there.
std::optional<Refused> Machine::refuse_record_over_quota(const std::string& name,
                                                         std::size_t value_bytes) const {
  if (policy_->state().quotas.empty()) return std::nullopt;
  const RecordState* old = find_record(name);
  const std::uint64_t bytes = name.size() + value_bytes;
  const std::uint64_t freed = old == nullptr ? 0 : name.size() + old->value.size();
  std::size_t quota = 0;
  for (const auto& [pattern, bounds] : policy_->state().quotas) {
    const Usage& usage = usage_[quota++];
    if (!covers(pattern, name)) continue;
    if (bounds.records && old == nullptr && usage.records + 1 > *bounds.records)
      return refusal(Code::quota_records, pattern, *bounds.records);
    if (bounds.bytes && bytes > freed && usage.bytes - freed + bytes > *bounds.bytes)
      return refusal(Code::quota_record_bytes, pattern, *bounds.bytes);
  }
  return std::nullopt;
}

std::optional<Refused> Machine::refuse_keys_over_quota(const std::vector<PlannedKey>& plan) const {
  std::size_t quota = 0;
  for (const auto& [pattern, bounds] : policy_->state().quotas) {
    const Usage& usage = usage_[quota++];
    Usage after = usage;
    for (const auto& [key, state] : plan) {
      if (!covers(pattern, scoped(*key))) continue;
      if (const KeyState* old = find_key(*key)) {
        --after.records;
        after.bytes -= key->size() + old->value.size();
      }
      if (!state) continue;
      ++after.records;
      after.bytes += key->size() + state->value.size();
    }
    if (bounds.records && after.records > usage.records && after.records > *bounds.records)
      return refusal(Code::quota_keys, pattern, *bounds.records);
    if (bounds.bytes && after.bytes > usage.bytes && after.bytes > *bounds.bytes)
      return refusal(Code::quota_key_bytes, pattern, *bounds.bytes);
  }
  return std::nullopt;
}

}  // namespace lock
