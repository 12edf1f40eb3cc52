// The keys that a command, a script or a MULTI works on: as they were read, and as they are to be. What comes
// of it becomes one transaction, which happens only where all that was read is still so.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/transaction.hpp"
#include "net/redis/commands/value.hpp"
#include "net/redis/protocol/resp.hpp"

namespace net::redis {

// Of the answers that one command, a script or a MULTI gives.
inline constexpr std::size_t kReplyBytesMax = 8u << 20;

// Thrown where a limit of lockd is reached that Redis does not have. It ends the whole command, script or
// MULTI: the client receives `reply`, and nothing is written. An error that Redis has too is an ordinary
// Answer.
struct LimitExceeded {
  Reply reply;
};

// The reply to a request that does not fit into one transaction.
Reply transaction_too_large();

class TransactionBuffer {
 public:
  // Thrown by whatever asks for what has not been read: read it, and begin anew.
  struct Missing {
    std::string key;
    bool is_prefix = false;  // of all keys that begin so the names are needed
  };
  struct Key {
    std::optional<Value> value;  // nothing: there is none
    std::optional<lock::Millis> left = {};
    lock::Revision created = {};
    // From here on for this class alone.
    lock::Revision revision = {};
    bool is_assumed = false;  // nobody has read it lately: the transaction shows whether it is so
    bool has_changed = false;
    bool keeps_expiry = true;
  };

  // `database_prefix`: of the names of all keys here; whoever uses the workspace leaves it out.
  explicit TransactionBuffer(std::string database_prefix = {})
      : database_prefix_(std::move(database_prefix)) {}
  const std::string& database_prefix() const { return database_prefix_; }

  void load(const std::string& key, const lock::KeyView* view);
  // What keys there are that begin so.
  struct Listing {
    std::vector<std::string> names;  // in order, all that are there
    lock::Revision newest;
  };
  void load(const std::string& prefix, Listing listing) { listings_[prefix] = std::move(listing); }
  // As this client left it, or none where it hopes for none: `left` and `created` are not known.
  void assume(const std::string& key, std::optional<Value> value, lock::Revision revision);
  bool has(const std::string& key) const { return keys_.contains(key); }
  void forget(const std::string& key) { keys_.erase(key); }
  void clear() {
    restore({});
    listings_.clear();
    expected_.clear();
  }

  const Key& read(const std::string& key);
  // In order, as they are to be; without messages and what other databases have.
  std::vector<std::string> keys_with_prefix(const std::string& prefix) const;
  // The same as read(), with how long it has left and since when it is there.
  const Key& read_with_metadata(const std::string& key);
  // Ends as before.
  void change(const std::string& key, Value value);
  // Nothing: it stays until it is erased.
  void set(const std::string& key, Value value, std::optional<lock::Millis> ttl);
  void erase(const std::string& key);

  // To whoever has subscribed to the channel, once the transaction has happened.
  void publish(const std::string& channel, const std::string& message);

  // How it was before changes were made.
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
  // The transaction happens only where that key, in whichever database, has the revision still.
  void expect(const std::string& full_name, lock::Revision revision) { expected_[full_name] = revision; }

  bool has_changes() const;
  // How often anything was to be changed.
  std::uint64_t changes() const { return changes_; }
  // Whether what was found out rests on what nobody has read, or on several reads at different moments.
  bool needs_validation() const;
  lock::Transaction transaction() const;
  // What a client knows of its keys behind that transaction.
  struct Known {
    std::string key;
    Value value;
    lock::Revision revision;
  };
  std::vector<Known> known_after(const lock::Committed& committed) const;
  // Those that nobody has read lately.
  std::vector<std::string> assumed() const;
  // Every key that was asked for, in order.
  std::vector<std::string> names() const;

 private:
  Key& at(const std::string& key);
  static void check_size(const Value& value);

  std::string database_prefix_;
  std::map<std::string, Key> keys_;
  std::map<std::string, Listing> listings_;
  std::map<std::string, lock::Revision> expected_;  // by full names
  std::vector<std::pair<std::string, std::string>> messages_;
  std::uint64_t changes_ = 0;
};

// A message is a key that is gone at once: whoever watches it is told. The key begins with this and the
// channel, with a slash and a number behind it.
inline constexpr std::string_view kMessagePrefix = "__message__/";
// Nothing: the key is no message.
std::optional<std::string> channel_of(std::string_view key);

}  // namespace net::redis
