// The sources of scripts by their digests, shared by all clients of a server.
#pragma once

#include <deque>
#include <map>
#include <string>

namespace redis {

class ScriptCache {
 public:
  // Returns the digest. Evicts the oldest scripts when the cache exceeds its size.
  std::string add(const std::string& source);
  const std::string* find(const std::string& digest) const;

 private:
  static constexpr std::size_t kBytesMax = 8u << 20;

  std::map<std::string, std::string> sources_;
  std::deque<std::string> order_;
  std::size_t bytes_ = 0;
};

}  // namespace redis
