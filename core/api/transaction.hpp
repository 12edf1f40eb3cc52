// A store of keys, beside the names of locks and records: what is asked of it and answered.
//
// A transaction is optimistic: beside what he writes its caller names what he has read, or what is to be
// there. It happens wholly, and only where all of that is so.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/api/types.hpp"
#include "core/base/bytes.hpp"
#include "core/base/fields.hpp"
#include "core/base/result.hpp"
#include "core/base/variant.hpp"

namespace lock {

// Keys and values are any bytes.
inline constexpr std::size_t kKeyBytesMax = 1'024;
// Of one transaction: reads and writes; the bytes of all its keys and values.
inline constexpr std::size_t kTransactionPartsMax = 256;
inline constexpr std::size_t kTransactionBytesMax = 510 * 1'024;
// Longer is for ever: then there is no time.
inline constexpr Millis kKeyTtlMax = std::chrono::hours(24 * 36'500);
// Of the ranges that one transaction has read.
inline constexpr std::uint64_t kKeysReadMax = 10'000;

// In rules, quotas, watches and the audit trail a key stands behind this: no name has a colon.
inline constexpr std::string_view kKeyScope = "kv:";
std::string scoped(std::string_view key);
bool is_scoped(std::string_view name);

// From `first` on and before `end`; an empty `end`: all that follow.
struct KeyRange {
  std::string first;
  std::string end;
  bool operator==(const KeyRange&) const = default;
  FIELDS(first, end);
};
KeyRange only(const std::string& key);
KeyRange beginning_with(std::string prefix);
// The names that these keys have behind kKeyScope.
KeyRange scoped(const KeyRange& keys);
KeyRange key_scope();
bool contains(const KeyRange& range, std::string_view key);
bool overlap(const KeyRange& one, const KeyRange& other);
// Neither end is longer than the first key behind the longest one. To be asked before anything else is made
// of a range that came from a client.
Checked<> check(const KeyRange& range);
// The narrowest pattern of rights that covers the range.
std::string pattern_of(const KeyRange& range);

// What a watch of that name is about: a key, or with a slash at its end those below it.
KeyRange watched_keys(std::string_view name);

struct KeyRead {
  std::string key;
  Revision revision;  // 0: there was none
  bool operator==(const KeyRead&) const = default;
  FIELDS(key, revision);
};
struct KeyIs {
  std::string key;
  std::optional<base::Bytes> value;  // nothing: any
  bool operator==(const KeyIs&) const = default;
  FIELDS(key, value);
};
// Where nothing has changed there are as many keys as before, and none that was written later.
struct RangeRead {
  KeyRange range;
  std::uint64_t keys = 0;
  Revision newest;  // of them; 0: there was none
  bool operator==(const RangeRead&) const = default;
  FIELDS(range, keys, newest);
};

struct PutKey {
  std::string key;
  base::Bytes value;
  std::optional<Millis> ttl;  // nothing: until somebody erases it
  SessionId session;          // the key goes with it; 0: with none
  bool keeps_end = false;     // it ends as the value before would have; `ttl` and `session` are for a new key
  bool operator==(const PutKey&) const = default;
  static constexpr base::Tag kTag{1, "put_key"};
  FIELDS(key, value, ttl, session, keeps_end);
};
struct EraseKey {
  std::string key;
  bool operator==(const EraseKey&) const = default;
  static constexpr base::Tag kTag{2, "erase_key"};
  FIELDS(key);
};
// To a whole number in decimal digits; where there is no key, to 0. It ends as before.
struct AddToKey {
  std::string key;
  std::int64_t by = 1;
  bool operator==(const AddToKey&) const = default;
  static constexpr base::Tag kTag{3, "add_to_key"};
  FIELDS(key, by);
};
using KeyWrite = base::Variant<PutKey, EraseKey, AddToKey>;
const std::string& key_of(const KeyWrite& write);

// Answered Committed, Conflict or Refused.
struct Transaction {
  std::vector<KeyRead> keys;
  std::vector<RangeRead> ranges;
  std::vector<KeyWrite> writes;  // each key once
  std::vector<KeyIs> values = {};
  bool operator==(const Transaction&) const = default;
  static constexpr base::Tag kTag{12, "transaction", base::kLevelSecond};
  FIELDS(keys, ranges, writes, values);
};
// Its bounds, but that of a single value.
Checked<> check(const Transaction& transaction);
struct Committed {
  Revision revision;               // of the last key that was written; 0: none was
  std::uint64_t erased = 0;        // keys that were there
  std::vector<std::int64_t> sums;  // of each AddToKey, in their order
  bool operator==(const Committed&) const = default;
  static constexpr base::Tag kTag{45, "committed", base::kLevelSecond};
  FIELDS(revision, erased, sums);
};
// Something is not, or no longer, as the transaction says.
struct Conflict {
  std::string key;  // of a range its first
  Revision actual;  // of a range that of its newest key; 0: there is none
  bool operator==(const Conflict&) const = default;
  static constexpr base::Tag kTag{46, "conflict", base::kLevelSecond};
  FIELDS(key, actual);
};

// In the order of their bytes. Answered Keys.
struct GetKeys {
  KeyRange range;
  std::uint32_t limit = 0;  // at most so many; 0: as many as an answer carries
  bool without_values = false;
  bool operator==(const GetKeys&) const = default;
  static constexpr base::Tag kTag{11, "get_keys", base::kLevelSecond};
  FIELDS(range, limit, without_values);
};
struct KeyView {
  std::string key;
  base::Bytes value;
  Revision revision;         // of its last write
  Revision created;          // of the first since it was last absent: a fencing token of whoever made the key
  std::uint64_t writes = 0;  // since then
  std::optional<Millis> left;
  SessionId session;
  bool operator==(const KeyView&) const = default;
  FIELDS(key, value, revision, created, writes, left, session);
};
struct Keys {
  std::vector<KeyView> keys;
  bool more = false;
  bool operator==(const Keys&) const = default;
  static constexpr base::Tag kTag{47, "keys", base::kLevelSecond};
  FIELDS(keys, more);
};

}  // namespace lock
