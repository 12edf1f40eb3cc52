#include "core/api/keys.hpp"

#include <algorithm>
#include <set>

namespace lock {

std::string scoped(std::string_view key) {
  return std::string(kKeyScope) + std::string(key);
}

bool is_scoped(std::string_view name) {
  return name.starts_with(kKeyScope);
}

KeyRange only(const std::string& key) {
  return {key, key + '\0'};
}

// The range ends at the prefix with its last byte incremented. Trailing 0xFF bytes are dropped first.
KeyRange beginning_with(std::string prefix) {
  std::string end = prefix;
  while (!end.empty() && end.back() == '\xFF') end.pop_back();
  if (!end.empty()) end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
  return {std::move(prefix), std::move(end)};
}

KeyRange scoped(const KeyRange& keys) {
  return {scoped(keys.first), keys.end.empty() ? key_scope().end : scoped(keys.end)};
}

KeyRange key_scope() {
  return beginning_with(std::string(kKeyScope));
}

bool overlap(const KeyRange& one, const KeyRange& other) {
  return contains(one, other.first) || contains(other, one.first);
}

bool contains(const KeyRange& range, std::string_view key) {
  return key >= range.first && (range.end.empty() || key < range.end);
}

std::string pattern_of(const KeyRange& range) {
  if (range == only(range.first)) return scoped(range.first);
  std::string prefix = range.first;
  const auto reaches_beyond = [&] {
    const auto end = beginning_with(prefix).end;
    return !end.empty() && (range.end.empty() || range.end > end);
  };
  while (!prefix.empty() && reaches_beyond()) prefix.pop_back();
  return scoped(prefix) + "*";
}

KeyRange watched_keys(std::string_view name) {
  std::string key(name.substr(kKeyScope.size()));
  return key.empty() || key.ends_with('/') ? beginning_with(std::move(key)) : only(key);
}

Checked<> check(const KeyRange& range) {
  if (range.first.size() <= kKeyBytesMax + 1 && range.end.size() <= kKeyBytesMax + 1) return base::Done{};
  return refusal(Code::key_too_long, kKeyBytesMax);
}

namespace {

// The highest possible setting of the limit on a record's value (limits.cpp).
constexpr std::size_t kValueBytesMax = 508 * 1024;

Checked<> check_key(const std::string& key) {
  if (!key.empty() && key.size() <= kKeyBytesMax) return base::Done{};
  return refusal(Code::bad_key_size, kKeyBytesMax, key.size());
}

}  // namespace

Checked<> check(const Transaction& transaction) {
  std::size_t bytes = 0;
  for (const KeyRead& read : transaction.keys) {
    if (auto status = check_key(read.key); !status) return status;
    bytes += read.key.size();
  }
  for (const KeyIs& wanted : transaction.values) {
    if (auto status = check_key(wanted.key); !status) return status;
    bytes += wanted.key.size() + (wanted.value ? wanted.value->size() : 0);
  }
  std::uint64_t read = 0;
  for (const RangeRead& range : transaction.ranges) {
    if (auto status = check(range.range); !status) return status;
    bytes += range.range.first.size() + range.range.end.size();
    read += std::min(range.keys, kKeysReadMax + 1);
  }
  if (read > kKeysReadMax) {
    return refusal(Code::too_many_keys_read, kKeysReadMax);
  }
  std::set<std::string_view> written;
  for (const KeyWrite& write : transaction.writes) {
    const auto& key = key_of(write);
    if (auto status = check_key(key); !status) return status;
    if (!written.insert(key).second) return refusal(Code::key_written_twice);
    const auto* put = base::get_if<PutKey>(&write);
    if (put != nullptr && put->value.size() > kValueBytesMax) {
      return refusal(Code::key_value_too_long, kValueBytesMax, put->value.size());
    }
    bytes += key.size() + (put == nullptr ? 0 : put->value.size() + put->events.size());
    if (const auto* erase = base::get_if<EraseKey>(&write)) bytes += erase->events.size();
  }
  const auto parts = transaction.keys.size() + transaction.values.size() + transaction.ranges.size() +
                     transaction.writes.size();
  if (parts <= 2 * kTransactionPartsMax && transaction.writes.size() <= kTransactionPartsMax &&
      bytes <= kTransactionBytesMax)
    return base::Done{};
  return refusal(Code::transaction_too_large, kTransactionPartsMax, kTransactionBytesMax / 1'024);
}

const std::string& key_of(const KeyWrite& write) {
  return base::visit([](const auto& one) -> const std::string& { return one.key; }, write);
}

}  // namespace lock
