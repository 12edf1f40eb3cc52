#include "core/redis/commands/databases.hpp"

#include "core/redis/protocol/resp.hpp"

namespace redis {

std::string prefix_of_database(int number) {
  return number == 0 ? std::string() : std::string(kDatabasePrefix) + std::to_string(number) + "/";
}

DatabaseKey split_database(std::string_view name) {
  if (name.starts_with(kDatabasePrefix)) {
    const auto rest = name.substr(kDatabasePrefix.size());
    const auto slash = rest.find('/');
    const auto number = slash == std::string_view::npos ? std::nullopt : integer_of(rest.substr(0, slash));
    if (number && *number > 0 && *number < kDatabases)
      return {static_cast<int>(*number), std::string(rest.substr(slash + 1))};
  }
  return {0, std::string(name)};
}

}  // namespace redis
