// The sources of scripts by their digests. All clients of a server find every script, but an account can
// displace or flush only its own.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace redis {

class ScriptCache {
 public:
  // What each call of a script would otherwise compute again.
  struct Script {
    std::string source, digest;
    bool renews_or_releases = false;
  };

  // Returns the digest. A full cache evicts the oldest scripts of the account that has the most bytes.
  std::string add(const std::string& account, const std::string& source);
  // The digest may be in either case.
  const Script* find(const std::string& digest) const;
  const Script* find_source(std::string_view source) const;
  // Scripts that another account has loaded too are kept.
  void flush(const std::string& account);

 private:
  static constexpr std::size_t kBytesMax = 8u << 20;

  struct Entry {
    Script script;
    std::set<std::string> accounts = {};
  };
  struct Loaded {
    std::deque<std::string> digests;  // the oldest first
    std::size_t bytes = 0;
  };
  using Accounts = std::map<std::string, Loaded>;

  void evict_oldest(Accounts::iterator account);

  std::map<std::string, Entry> scripts_;
  std::map<std::string_view, Entry*> by_source_;
  Accounts accounts_;
  std::size_t bytes_ = 0;
};

}  // namespace redis
