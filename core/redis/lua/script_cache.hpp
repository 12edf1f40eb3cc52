// The sources of scripts by their digests. All clients of a server find every script, but an account can
// displace or flush only its own.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>

namespace redis {

class ScriptCache {
 public:
  // Returns the digest. A full cache evicts the oldest scripts of the account that has the most bytes.
  std::string add(const std::string& account, const std::string& source);
  // The digest may be in either case.
  const std::string* find(const std::string& digest) const;
  // Scripts that another account has loaded too are kept.
  void flush(const std::string& account);

 private:
  static constexpr std::size_t kBytesMax = 8u << 20;

  struct Script {
    std::string source;
    std::set<std::string> accounts = {};
  };
  struct Loaded {
    std::deque<std::string> digests;  // the oldest first
    std::size_t bytes = 0;
  };
  using Accounts = std::map<std::string, Loaded>;

  void evict_oldest(Accounts::iterator account);

  std::map<std::string, Script> scripts_;
  Accounts accounts_;
  std::size_t bytes_ = 0;
};

}  // namespace redis
