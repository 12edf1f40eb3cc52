// Requests and replies of the key-value store, whose keys are separate from the names of locks and records.
//
// Transactions are optimistic. The caller lists its writes, and also what it has read or expects to find. If
// all those conditions hold, all writes are applied atomically; otherwise none is.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/traits.hpp"
#include "core/api/types.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/result.hpp"
#include "core/base/variant.hpp"

namespace lock {

// Keys and values may contain any bytes.
inline constexpr std::size_t kKeyBytesMax = 1'024;
// These limit one transaction: its reads and writes, and the bytes of all its keys and values.
inline constexpr std::size_t kTransactionPartsMax = 256;
inline constexpr std::size_t kTransactionBytesMax = 510 * 1'024;
// A key that is to live longer than this has no ttl.
inline constexpr Millis kKeyTtlMax = std::chrono::hours(24 * 36'500);
// This limits the keys in all ranges that one transaction has read.
inline constexpr std::uint64_t kKeysReadMax = 10'000;

// Rules, quotas, watches and the audit trail put this prefix before a key. No name contains a colon.
inline constexpr std::string_view kKeyScope = "kv:";
std::string scoped(std::string_view key);
bool is_scoped(std::string_view name);

// A pub/sub message is a key with this prefix that expires at once. These keys stay in one group, whose log
// orders the messages.
inline constexpr std::string_view kMessageKeys = "__message__/";

// The half-open range from `first` to `end`. An empty `end` means that it has no upper bound.
struct KeyRange {
  std::string first;
  std::string end;
  bool operator==(const KeyRange&) const = default;
  FIELDS(first, end);
};
KeyRange only(const std::string& key);
KeyRange beginning_with(std::string prefix);
// Returns the range with kKeyScope before both bounds.
KeyRange scoped(const KeyRange& keys);
KeyRange key_scope();
bool contains(const KeyRange& range, std::string_view key);
bool overlap(const KeyRange& one, const KeyRange& other);
// Refuses a bound that is longer than the successor of the longest key. A range from a client must pass this
// check before any other use.
Checked<> check(const KeyRange& range);
// Returns the narrowest pattern of rights that covers the range.
std::string pattern_of(const KeyRange& range);

// Returns what a watch of that name covers: one key, or the keys below it if the name ends in a slash.
KeyRange watched_keys(std::string_view name);

struct KeyRead {
  std::string key;
  Revision revision;  // 0: the key did not exist
  // A Keys::revision. The condition also fails if the key may have been created and erased since then.
  std::optional<Revision> absent_since = {};
  bool operator==(const KeyRead&) const = default;
  FIELDS(key, revision, IGNORABLE_SINCE(3, absent_since));
};
struct KeyIs {
  std::string key;
  std::optional<base::Bytes> value;  // nullopt: any value
  bool operator==(const KeyIs&) const = default;
  FIELDS(key, value);
};
// The range is unchanged if it has as many keys as before and none of them has a later revision.
struct RangeRead {
  KeyRange range;
  std::uint64_t keys = 0;
  Revision newest;  // the highest revision in the range; 0: it was empty
  bool operator==(const RangeRead&) const = default;
  FIELDS(range, keys, newest);
};

struct PutKey {
  std::string key;
  base::Bytes value;
  std::optional<Millis> ttl;  // nullopt: the key stays until it is erased
  SessionId session;          // the key is erased when this session ends; 0: no session
  bool keeps_end = false;     // an existing key keeps its expiry; `ttl` and `session` are for a new key
  std::string events = {};    // the names of Redis keyspace events, separated by spaces
  bool operator==(const PutKey&) const = default;
  static constexpr base::Tag kTag{1, "put_key"};
  FIELDS(key, value, ttl, session, keeps_end, IGNORABLE_SINCE(3, events));
};
struct EraseKey {
  std::string key;
  // As in PutKey. With events, an absent key counts as created and erased again.
  std::string events = {};
  bool operator==(const EraseKey&) const = default;
  static constexpr base::Tag kTag{2, "erase_key"};
  FIELDS(key, IGNORABLE_SINCE(3, events));
};
// Adds to a decimal integer. A missing key counts as 0. The key keeps its expiry.
struct AddToKey {
  std::string key;
  std::int64_t by = 1;
  bool operator==(const AddToKey&) const = default;
  static constexpr base::Tag kTag{3, "add_to_key"};
  FIELDS(key, by);
};
using KeyWrite = base::Variant<PutKey, EraseKey, AddToKey>;
const std::string& key_of(const KeyWrite& write);

// A conditional, atomic write of several keys.
struct Transaction {
  std::vector<KeyRead> keys;
  std::vector<RangeRead> ranges;
  std::vector<KeyWrite> writes;  // each key once
  std::vector<KeyIs> values = {};
  // After a conflict, the leader postpones other sessions' writes to `keys` for up to this long, or until the
  // next transaction of this session.
  Millis reserve_for{0};
  // It probably renews or releases a lock. It may then use the sessions that are kept for releases, and a
  // separate allowance of the quota `requests`.
  bool is_urgent = false;
  bool operator==(const Transaction&) const = default;
  using Replies = OneOf<struct Committed, struct Conflict>;
  static constexpr Traits kTraits{.needs_leader = true};
  static constexpr base::Tag kTag{12, "transaction", base::kLevelSecond};
  FIELDS(keys, ranges, writes, values, IGNORABLE_SINCE(3, reserve_for), IGNORABLE_SINCE(4, is_urgent));
};
// Checks the transaction's limits, except the configurable limit on a single value.
Checked<> check(const Transaction& transaction);
struct Committed {
  Revision revision;               // of the last key that was written; 0: none was
  std::uint64_t erased = 0;        // keys that existed
  std::vector<std::int64_t> sums;  // the result of each AddToKey, in order
  std::uint64_t skipped = 0;       // the unused numbers between the revisions of two consecutive writes
  bool operator==(const Committed&) const = default;
  static constexpr base::Tag kTag{45, "committed", base::kLevelSecond};
  FIELDS(revision, erased, sums, IGNORABLE_SINCE(3, skipped));
};
// A condition of the transaction does not hold.
struct Conflict {
  std::string key;  // for a range, its first key
  Revision actual;  // for a range, the revision of its newest key; 0: there is no key
  bool operator==(const Conflict&) const = default;
  static constexpr base::Tag kTag{46, "conflict", base::kLevelSecond};
  FIELDS(key, actual);
};

// Reads keys in byte order.
struct GetKeys {
  KeyRange range;
  std::uint32_t limit = 0;  // 0: as many as fit into a reply
  bool without_values = false;
  // Further keys to read at the same moment. The reply says how many of them it covers.
  std::vector<std::string> also = {};
  bool is_urgent = false;  // as that of the Transaction that may follow
  bool operator==(const GetKeys&) const = default;
  using Replies = OneOf<struct Keys>;
  static constexpr Traits kTraits{};
  static constexpr base::Tag kTag{11, "get_keys", base::kLevelSecond};
  FIELDS(range, limit, without_values, IGNORABLE_SINCE(3, also), IGNORABLE_SINCE(4, is_urgent));
};
struct KeyView {
  std::string key;
  base::Bytes value;
  Revision revision;         // of its last write
  Revision created;          // of the write that created the key, which can serve as a fencing token
  std::uint64_t writes = 0;  // since the key was created
  std::optional<Millis> left;
  SessionId session;
  bool operator==(const KeyView&) const = default;
  FIELDS(key, value, revision, created, writes, left, session);
};
struct Keys {
  std::vector<KeyView> keys;
  bool more = false;
  // Covers this many of the first keys of GetKeys::also. The next one did not fit, belongs to another group,
  // or would be refused.
  std::uint32_t also_read = 0;
  std::optional<Revision> revision = {};  // the group's latest
  bool operator==(const Keys&) const = default;
  static constexpr base::Tag kTag{47, "keys", base::kLevelSecond};
  FIELDS(keys, more, IGNORABLE_SINCE(3, also_read, revision));
};

}  // namespace lock
