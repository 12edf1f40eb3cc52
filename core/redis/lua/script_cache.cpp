#include "core/redis/lua/script_cache.hpp"

#include <algorithm>

#include "core/redis/lua/script.hpp"
#include "core/redis/lua/script_calls.hpp"

namespace redis {
namespace {

// Counts the digests and the entries in the tables too.
std::size_t memory_of(const std::string& source) {
  constexpr std::size_t kEntryBytes = 512;
  return source.size() + kEntryBytes;
}

}  // namespace

std::string ScriptCache::add(const std::string& account, const std::string& source) {
  auto known = by_source_.find(source);
  if (known == by_source_.end()) {
    while (bytes_ + memory_of(source) > kBytesMax && !accounts_.empty())
      evict_oldest(std::ranges::max_element(accounts_, {}, [](const auto& one) { return one.second.bytes; }));
    const auto digest = digest_of_script(source);
    const auto [at, is_new] = scripts_.emplace(digest, Entry{{source, digest, renews_or_releases(source)}});
    if (is_new) bytes_ += memory_of(source);
    known = by_source_.emplace(at->second.script.source, &at->second).first;
  }
  auto& [script, accounts] = *known->second;
  if (!accounts.insert(account).second) return script.digest;
  auto& loaded = accounts_[account];
  loaded.digests.push_back(script.digest);
  loaded.bytes += memory_of(script.source);
  return script.digest;
}

const ScriptCache::Script* ScriptCache::find(const std::string& digest) const {
  const auto at = scripts_.find(to_lower(digest));
  return at == scripts_.end() ? nullptr : &at->second.script;
}

const ScriptCache::Script* ScriptCache::find_source(std::string_view source) const {
  const auto at = by_source_.find(source);
  return at == by_source_.end() ? nullptr : &at->second->script;
}

void ScriptCache::flush(const std::string& account) {
  while (accounts_.contains(account)) evict_oldest(accounts_.find(account));
}

void ScriptCache::evict_oldest(Accounts::iterator account) {
  auto& loaded = account->second;
  const auto entry = scripts_.find(loaded.digests.front());
  const auto size = memory_of(entry->second.script.source);
  entry->second.accounts.erase(account->first);
  if (entry->second.accounts.empty()) {
    bytes_ -= size;
    by_source_.erase(entry->second.script.source);
    scripts_.erase(entry);
  }
  loaded.bytes -= size;
  loaded.digests.pop_front();
  if (loaded.digests.empty()) accounts_.erase(account);
}

}  // namespace redis
