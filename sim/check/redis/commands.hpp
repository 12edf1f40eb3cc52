// A model of the data commands of Redis 7, written from their documentation. It knows the forms that the
// simulator's clients send, and scores that are integers.
#pragma once

#include <map>
#include <set>

#include "sim/check/redis/history.hpp"

namespace check::redis {

struct Entry {
  enum class Type : std::uint8_t { string, list, hash, set, zset };
  struct Ttl {
    std::int64_t ms = 0;
    std::int64_t earliest_end = 0;
    bool operator==(const Ttl&) const = default;
  };

  Type type = Type::string;
  std::string text = {};
  std::vector<std::string> items = {};
  std::map<std::string, std::string> fields = {};  // also members, with their scores
  std::optional<Ttl> ttl = {};
  bool operator==(const Entry&) const = default;
};

// The keys by database and name.
using Key = std::pair<int, std::string>;
using Keys = std::map<Key, Entry>;

// Runs the commands of one operation.
class Commands {
 public:
  // Unless `clocks_are_bounded`, a key with a TTL may expire at any time.
  Commands(Keys& keys, const Operation& operation, bool clocks_are_bounded)
      : keys_(keys), operation_(operation), clocks_are_bounded_(clocks_are_bounded) {}

  Reply run(const Arguments& args);
  // Returns the keys that were written, even if with the value that they had.
  const std::set<Key>& written() const { return written_; }

 private:
  using Type = Entry::Type;

  // Each returns nullopt for a command of another family.
  std::optional<Reply> run_on_any_type(const Arguments& args);
  std::optional<Reply> run_on_expiry(const Arguments& args);
  std::optional<Reply> run_on_strings(const Arguments& args);
  std::optional<Reply> run_on_lists(const Arguments& args);
  std::optional<Reply> run_on_hashes(const Arguments& args);
  std::optional<Reply> run_on_sets(const Arguments& args);
  std::optional<Reply> run_on_sorted_sets(const Arguments& args);
  Reply set(const Arguments& args);
  Reply copy(const Arguments& args);
  Reply move_item(const Arguments& args);
  Reply pop_first(const Arguments& args, Type type, const char* pop);

  const Entry* find(const std::string& name) const;
  // Returns a copy of the entry, or an empty one. Throws if the key has another type.
  Entry read(const std::string& name, Type type) const;
  // An empty collection deletes the key.
  void write(const std::string& name, Entry entry);
  void erase(const std::string& name);
  Entry::Ttl ttl_of(std::int64_t ms) const;

  Keys& keys_;
  const Operation& operation_;
  bool clocks_are_bounded_;
  std::set<Key> written_;
};

}  // namespace check::redis
