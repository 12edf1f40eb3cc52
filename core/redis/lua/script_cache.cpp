#include "core/redis/lua/script_cache.hpp"

#include <algorithm>

#include "core/redis/lua/script.hpp"

namespace redis {
namespace {

// Counts the digests and the entries in the tables too.
std::size_t memory_of(const std::string& source) {
  constexpr std::size_t kEntryBytes = 384;
  return source.size() + kEntryBytes;
}

}  // namespace

std::string ScriptCache::add(const std::string& account, const std::string& source) {
  auto digest = digest_of_script(source);
  if (const auto known = scripts_.find(digest); known != scripts_.end()) {
    if (known->second.accounts.contains(account)) return digest;
  } else {
    while (bytes_ + memory_of(source) > kBytesMax && !accounts_.empty())
      evict_oldest(std::ranges::max_element(accounts_, {}, [](const auto& one) { return one.second.bytes; }));
    scripts_.emplace(digest, Script{source});
    bytes_ += memory_of(source);
  }
  scripts_.at(digest).accounts.insert(account);
  auto& loaded = accounts_[account];
  loaded.digests.push_back(digest);
  loaded.bytes += memory_of(source);
  return digest;
}

const std::string* ScriptCache::find(const std::string& digest) const {
  const auto at = scripts_.find(to_lower(digest));
  return at == scripts_.end() ? nullptr : &at->second.source;
}

void ScriptCache::flush(const std::string& account) {
  while (accounts_.contains(account)) evict_oldest(accounts_.find(account));
}

void ScriptCache::evict_oldest(Accounts::iterator account) {
  auto& loaded = account->second;
  const auto script = scripts_.find(loaded.digests.front());
  const auto size = memory_of(script->second.source);
  script->second.accounts.erase(account->first);
  if (script->second.accounts.empty()) {
    bytes_ -= size;
    scripts_.erase(script);
  }
  loaded.bytes -= size;
  loaded.digests.pop_front();
  if (loaded.digests.empty()) accounts_.erase(account);
}

}  // namespace redis
