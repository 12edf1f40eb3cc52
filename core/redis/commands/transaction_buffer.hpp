// The keys that a command, a script or a MULTI has read, with its changes. The buffer becomes one
// transaction, which commits only if nothing that was read has changed.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/keys.hpp"
#include "core/redis/commands/value.hpp"
#include "core/redis/protocol/resp.hpp"

namespace redis {

// The limit on the reply of one command, script or MULTI.
inline constexpr std::size_t kReplyBytesMax = 8u << 20;

// The limit on the memory of the values that one command, script or MULTI reads and writes.
inline constexpr std::size_t kValueMemoryMax = 32u << 20;

// The keyspace events that one script or MULTI reports for one key.
inline constexpr std::size_t kEventsPerKeyMax = 256;

// Thrown at a limit that lockd has and Redis does not. It ends the whole command, script or MULTI: the client
// receives `reply`, and nothing is written. An error that Redis has too is an ordinary Reply.
struct LimitExceeded {
  Reply reply;
};

// The reply to a request that does not fit into one transaction.
Reply transaction_too_large();
// The reply at kValueMemoryMax.
Reply values_too_large();

class TransactionBuffer {
 public:
  // Thrown on access to a key that has not been read. The caller reads it and runs the command again.
  struct Missing {
    std::string key;
    bool is_prefix = false;                // the names of all keys with this prefix are needed
    std::vector<std::string> others = {};  // further keys to read with `key`
    bool needs_types = false;              // of the keys with the prefix
  };
  struct Key {
    std::shared_ptr<const Value> value;  // null if the key is absent; saved() shares it
    std::optional<lock::Millis> left = {};
    lock::Revision created = {};
    std::vector<const char*> events = {};  // the keyspace events of the changes
    // Only the buffer uses the remaining members.
    lock::Revision revision = {};
    bool is_assumed = false;             // it was not read, so the transaction must validate it
    std::uint64_t changed_at = 0;        // changes() after the last change; 0: the key is unchanged
    std::uint64_t first_changed_at = 0;  // likewise, after the first change since it was loaded or erased
    bool keeps_expiry = true;
  };

  // Commands name keys without the prefix of the selected database. load(), assume(), forget() and the
  // functions for the commit use full names.
  explicit TransactionBuffer(std::string database_prefix = {})
      : database_prefix_(std::move(database_prefix)) {}
  const std::string& database_prefix() const { return database_prefix_; }
  void select(std::string database_prefix) { database_prefix_ = std::move(database_prefix); }

  // `check` throws LimitExceeded if the command has run too long. Every access to a key calls it.
  void limit_time(std::function<void()> check) { check_time_ = std::move(check); }
  // A command calls this in a slow loop that accesses no key.
  void check_time() const {
    if (check_time_) check_time_();
  }
  // Returns the memory of the values, listings and messages.
  std::size_t memory() const;

  // Like change() and set(), this throws LimitExceeded at kValueMemoryMax.
  void load(const std::string& key, const lock::KeyView* view);
  // Loads a key with the view's value already decoded. The buffer copies a shared value before it changes it.
  void load(const std::string& key, const lock::KeyView& view, std::shared_ptr<const Value> value);
  // The keys that have some prefix.
  struct Listing {
    std::vector<std::string> names;  // complete and sorted
    lock::Revision newest;
    std::size_t memory = 0;
    std::vector<const char*> types = {};  // of each name's value, or empty

    // `view` must have its value if `with_type` is true.
    void add(const lock::KeyView& view, bool with_type);
  };
  void load(const std::string& prefix, Listing listing) { listings_[prefix] = std::move(listing); }
  // Assumes what this client wrote last, or that the key is absent. `left` and `created` are unknown.
  void assume(const std::string& key, std::optional<Value> value, lock::Revision revision);
  bool has(const std::string& key) const { return keys_.contains(database_prefix_ + key); }
  void forget(const std::string& key) { keys_.erase(key); }
  void clear() {
    restore({});
    listings_.clear();
    expected_.clear();
  }

  const Key& read(const std::string& key);
  // Returns sorted names that reflect the changes, without messages and keys of other databases. With a
  // `type`, it returns only the keys of that type.
  std::vector<std::string> keys_with_prefix(const std::string& prefix,
                                            const std::optional<std::string>& type = {}) const;
  // Like read(), but `left` and `created` are valid.
  const Key& read_with_metadata(const std::string& key);
  // Keeps the key's expiry.
  void change(const std::string& key, Value value);
  // Like change(), but `apply` changes the value in place, or `if_absent` if the key has none. It returns
  // false if it has changed nothing, and so does this function. Pointers to the value become invalid.
  bool edit(const std::string& key, Value if_absent, const std::function<bool(Value&)>& apply);
  // The key does not expire if `ttl` is nullopt.
  void set(const std::string& key, Value value, std::optional<lock::Millis> ttl);
  // Like set(), but keeps the value. Requires a key that exists.
  void set_expiry(const std::string& key, std::optional<lock::Millis> ttl);
  void erase(const std::string& key);

  // From now on, the changes so far are those of earlier commands of a pipeline. Two things must not depend
  // on such a change before its commit: a key's fencing token, and its creation after it was erased, which
  // gives it a new token. Both throw LimitExceeded.
  void begin_command() { earlier_changes_ = changes_; }
  // Must be called before a reply waits for the token of a key that is not committed.
  void check_own_change(const Key& key) const;
  // Returns true if the changes are certain to fit into one transaction with all their events.
  bool fits_with_events() const;

  // Adds a keyspace event to a change of the key. `event` is a string literal.
  void notify(const std::string& key, const char* event) { at(key).events.push_back(event); }
  // Subscribers receive the message when the transaction commits.
  void publish(const std::string& channel, const std::string& message);

  // A state to which the buffer can be rolled back.
  struct Saved {
    std::map<std::string, Key> keys;
    std::vector<std::pair<std::string, std::string>> messages;
    std::uint64_t changes = 0;
  };
  Saved saved() const { return {keys_, messages_, changes_}; }
  void restore(Saved saved) {
    keys_ = std::move(saved.keys);
    messages_ = std::move(saved.messages);
    changes_ = saved.changes;
  }
  // Adds a condition on a key of any database, by its full name.
  void expect(lock::KeyRead condition) { expected_.push_back(std::move(condition)); }

  bool has_changes() const;
  // Counts the attempted writes.
  std::uint64_t changes() const { return changes_; }
  // Returns true if the result depends on an assumption or a condition.
  bool needs_validation() const;
  // Makes this key the last that the transaction writes, so that the cluster reports its revision.
  void write_last(std::optional<std::string> key) { written_last_ = std::move(key); }
  lock::Transaction transaction() const;
  // A key's state after the commit.
  struct Known {
    std::string key;
    std::shared_ptr<const Value> value;
    lock::Revision revision;
  };
  std::vector<Known> known_after(const lock::Committed& committed) const;
  // Returns the keys that were assumed and not read.
  std::vector<std::string> assumed() const;
  // Returns all keys in the buffer, sorted.
  std::vector<std::string> names() const;

 private:
  Key& at(const std::string& key);
  // Returns the changed keys in the order of the transaction's writes.
  std::vector<const std::pair<const std::string, Key>*> changed_keys() const;
  bool is_last_key_put() const;
  Key& begin_write(const std::string& key);
  void write(const std::string& key, std::shared_ptr<const Value> value);
  void check_memory() const;

  std::string database_prefix_;
  std::map<std::string, Key> keys_;
  std::map<std::string, Listing> listings_;
  std::vector<lock::KeyRead> expected_;
  std::vector<std::pair<std::string, std::string>> messages_;
  std::uint64_t changes_ = 0;
  std::uint64_t earlier_changes_ = 0;
  std::optional<std::string> written_last_;
  std::function<void()> check_time_;
};

// The key of a message consists of lock::kMessageKeys, the channel, a slash and a number. Returns nullopt for
// other keys.
std::optional<std::string> channel_of(std::string_view key);

}  // namespace redis
