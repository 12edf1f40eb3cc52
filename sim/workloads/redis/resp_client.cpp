#include "sim/workloads/redis/resp_client.hpp"

#include "core/base/check.hpp"
#include "core/base/parse_integer.hpp"

namespace sim {

std::string encode_redis_command(const observed::Arguments& command) {
  auto bytes = "*" + std::to_string(command.size()) + "\r\n";
  for (const auto& argument : command)
    bytes += "$" + std::to_string(argument.size()) + "\r\n" + argument + "\r\n";
  return bytes;
}

observed::Reply take_redis_reply(std::string_view& bytes) {
  using Kind = observed::Reply::Kind;
  const auto end = bytes.find("\r\n");
  CHECK(end != bytes.npos && end > 0);
  const char type = bytes.front();
  const std::string line(bytes.substr(1, end - 1));
  bytes.remove_prefix(end + 2);
  if (type == '+') return {Kind::status, line};
  if (type == '-') return {Kind::error, line};
  if (type == ':') return {Kind::integer, line};
  if (line == "-1") return {};
  const auto size = base::parse_integer<std::size_t>(line);
  CHECK(size && (type == '*' || type == '$'));
  if (type == '*') {
    auto array = observed::array({});
    while (array.items.size() < *size) array.items.push_back(take_redis_reply(bytes));
    return array;
  }
  CHECK(bytes.size() >= *size && bytes.substr(*size).starts_with("\r\n"));
  auto text = observed::bulk(std::string(bytes.substr(0, *size)));
  bytes.remove_prefix(*size + 2);
  return text;
}

}  // namespace sim
