#include "core/state/parts/erased_keys.hpp"

#include "core/state/types/hasher.hpp"

namespace lock {
namespace {

constexpr std::uint64_t kAnyKey = 0;

std::uint64_t hash_of(const std::string& key) {
  Hasher hasher(base::kLevelThird);
  hasher(key);
  return hasher.value();
}

}  // namespace

void ErasedKeys::add(const std::string& key, Revision last_write, std::size_t max) {
  rows_.try_emplace(last_write, hash_of(key));
  if (rows_.size() <= max) return;
  rows_.erase(Revision(rows_.begin()->first));
  auto lowest = rows_.begin();
  rows_.edit(lowest) = kAnyKey;
}

void ErasedKeys::forget_through(Revision revision) {
  rows_ = {};
  rows_.try_emplace(revision, kAnyKey);
}

bool ErasedKeys::may_have(const std::string& key, Revision revision) const {
  const auto hash = hash_of(key);
  for (auto at = rows_.upper_bound(revision); at != rows_.end(); ++at) {
    if (at->second == hash || at->second == kAnyKey) return true;
  }
  return false;
}

ErasedKeys::Rows ErasedKeys::rows() const {
  Rows rows;
  for (const auto& [revision, hash] : rows_) rows.emplace_hint(rows.end(), revision, hash);
  return rows;
}

void ErasedKeys::restore(const Rows& rows) {
  for (const auto& [revision, hash] : rows) rows_.try_emplace(revision, hash);
}

}  // namespace lock
