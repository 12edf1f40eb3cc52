#include "core/redis/lua/script_cache.hpp"

#include "core/redis/lua/script.hpp"

namespace redis {

std::string ScriptCache::add(const std::string& source) {
  auto digest = digest_of_script(source);
  if (!sources_.emplace(digest, source).second) return digest;
  order_.push_back(digest);
  bytes_ += source.size();
  while (bytes_ > kBytesMax && order_.size() > 1) {
    const auto oldest = sources_.find(order_.front());
    bytes_ -= oldest->second.size();
    sources_.erase(oldest);
    order_.pop_front();
  }
  return digest;
}

const std::string* ScriptCache::find(const std::string& digest) const {
  const auto at = sources_.find(digest);
  return at == sources_.end() ? nullptr : &at->second;
}

}  // namespace redis
