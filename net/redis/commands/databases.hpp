// The numbered databases: one keyspace, in which the keys of all but the first begin with their number.
#pragma once

#include <string>
#include <string_view>

namespace net::redis {

inline constexpr int kDatabases = 16;
// Then come the number and a slash.
inline constexpr std::string_view kDatabasePrefix = "__db__/";

// What the names of its keys begin with; of database 0 nothing.
std::string prefix_of_database(int number);

struct DatabaseKey {
  int database = 0;
  std::string key;  // as clients of that database call it
};
DatabaseKey split_database(std::string_view name);

}  // namespace net::redis
