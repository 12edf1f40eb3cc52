// Writes the operation `txn` of a history (history.hpp). lockctl and the simulator both use it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace client {

class TransactionLine {
 public:
  // Keys and values may be any bytes. nullopt means that the key does not exist.
  using Value = std::optional<std::string_view>;

  TransactionLine(std::uint64_t client, std::int64_t start_ns) : client_(client), start_ns_(start_ns) {}

  // Each of these appends a step. `found` and `sum` appear only in the line of a committed transaction.
  void read(std::string_view key, Value found);
  // The transaction is applied only if the key has this value.
  void require(std::string_view key, Value value);
  void require_existing(std::string_view key);
  // No key from `first` to `end`, which is excluded, exists, except those that earlier steps name. An empty
  // `end` means that the range has none.
  void require_no_others(std::string_view first, std::string_view end);
  // The key may vanish from `ttl_ms` after the start on. With `keeps_expiry`, that applies only to a new key.
  void write(std::string_view key, Value value, std::optional<std::int64_t> ttl_ms = {},
             bool keeps_expiry = false);
  void add(std::string_view key, std::int64_t amount, std::int64_t sum);
  bool empty() const { return requested_.empty(); }

  // Each of these returns the line for one outcome, without a newline.
  std::string committed(std::int64_t end_ns) const;
  // Nothing was applied, because the key did not have this value.
  std::string conflicted(std::int64_t end_ns, std::string_view key, Value value) const;
  std::string unknown() const;

 private:
  // The arguments are JSON. An empty `requested` or `result` is omitted.
  void append(const char* kind, std::string_view key, const std::string& requested,
              const std::string& result);
  std::string line(std::optional<std::int64_t> end_ns, std::string_view ret) const;

  std::uint64_t client_;
  std::int64_t start_ns_;
  std::string requested_;  // JSON arrays, separated by commas
  std::string results_;
};

}  // namespace client
