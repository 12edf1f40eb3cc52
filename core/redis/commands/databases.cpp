#include "core/redis/commands/databases.hpp"

#include <utility>

#include "core/redis/commands/commands.hpp"

namespace redis {

std::string prefix_of_database(int number) {
  return number == 0 ? std::string() : std::string(kDatabasePrefix) + std::to_string(number) + "/";
}

base::Variant<std::string, Reply> parse_database(const std::string& number) {
  const auto database = integer_of(number);
  if (!database) return not_an_integer();
  if (!std::in_range<std::int32_t>(*database))
    return error("value is out of range, value must between -2147483648 and 2147483647");
  if (*database < 0 || *database >= kDatabases) return error("DB index is out of range");
  return prefix_of_database(static_cast<int>(*database));
}

Reply select_database(TransactionBuffer& buffer, const Arguments& args) {
  if (args.size() != 2) return wrong_arity("select");
  const auto database = parse_database(args[1]);
  if (const auto* invalid = base::get_if<Reply>(&database)) return *invalid;
  buffer.select(base::get<std::string>(database));
  return ok();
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
