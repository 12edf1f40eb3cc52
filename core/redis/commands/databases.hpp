// The numbered databases share one keyspace. Except in database 0, a key's prefix names its database.
#pragma once

#include <string>
#include <string_view>

#include "core/redis/commands/transaction_buffer.hpp"

namespace redis {

inline constexpr int kDatabases = 16;
// The number and a slash follow this prefix.
inline constexpr std::string_view kDatabasePrefix = "__db__/";

// Returns an empty prefix for database 0.
std::string prefix_of_database(int number);

// Returns the prefix of the database that an argument names, or Redis's error.
base::Variant<std::string, Reply> parse_database(const std::string& number);
// Handles SELECT.
Reply select_database(TransactionBuffer& buffer, const Arguments& args);

struct DatabaseKey {
  int database = 0;
  std::string key;  // without the prefix
};
DatabaseKey split_database(std::string_view name);

}  // namespace redis
