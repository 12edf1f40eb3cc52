// HTTP requests and responses as values.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace http {

struct Request {
  std::string method;                                       // any method, such as LOCK
  std::string target;                                       // the path and the query, still encoded
  std::map<std::string, std::string, std::less<>> headers;  // by lower-case name; repeats are joined by ", "
  std::string body;
  bool keeps_alive = true;
  bool operator==(const Request&) const = default;

  // Returns an empty string if the header is absent.
  const std::string& header(std::string_view name) const;
};

std::size_t memory_of(const Request& request);

struct Target {
  std::string path;                               // decoded; begins with '/'
  std::map<std::string, std::string> query = {};  // decoded; a name alone has an empty value
  bool operator==(const Target&) const = default;
};

struct Response {
  unsigned status = 200;
  std::string type = "application/json";
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};  // in addition to the automatic ones
  // A stream has no length. More data follows the body until the connection ends.
  bool is_stream = false;
};

}  // namespace http
