// Every route and command of every port, each in its most expensive well-formed shape. The requests are those
// of the account `red`, and use the data that Server::fill() creates.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/api/request.hpp"

namespace ports_test {

enum class Port { native, http, redis };

inline const char* name_of(Port port) {
  return port == Port::native ? "native" : port == Port::http ? "HTTP" : "Redis";
}

struct Row {
  Port port;
  // The name of the command, or the method and the path of the route. Several rows may have the same.
  std::string name;
  // Returns what one connection sends without reading a reply. Only the native port has a `session`.
  std::function<std::string(lock::SessionId session)> input;
};

// A connection repeats its request until it has sent this many, or this much.
inline constexpr std::size_t kPipelineDepth = 200, kPipelineBytes = 1u << 20;
// The keys red/big/0 and so on have values of this size.
inline constexpr std::size_t kLargeKeys = 60, kLargeBytes = 500'000;

std::vector<Row> native_rows();
std::vector<Row> http_rows();
std::vector<Row> redis_rows();

std::string redis_command(const std::vector<std::string>& arguments);
std::string http_request(const std::string& method, const std::string& target, const std::string& body = "");
std::string native_frame(std::uint64_t call, const lock::Request& request);

inline std::string pipeline_of(const std::string& request) {
  std::string all = request;
  for (std::size_t count = 1; count < kPipelineDepth && all.size() < kPipelineBytes; ++count) all += request;
  return all;
}

}  // namespace ports_test
