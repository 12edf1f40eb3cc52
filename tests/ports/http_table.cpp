#include "tests/ports/table.hpp"

namespace ports_test {
namespace {

std::string repeated(const std::string& item, std::size_t count) {
  std::string all = "[" + item;
  while (--count > 0) all.append(",").append(item);
  return all + "]";
}

}  // namespace

std::string http_request(const std::string& method, const std::string& target, const std::string& body) {
  return method + " " + target + " HTTP/1.1\r\nHost: a\r\nContent-Length: " + std::to_string(body.size()) +
         "\r\n\r\n" + body;
}

std::vector<Row> http_rows() {
  const std::string padding(1'000'000, ' '), empties = repeated(R"("")", 90'000);
  const std::string value = '"' + std::string(60'000, 'v') + '"';
  std::vector<Row> rows;
  // `rest` replaces the `*` of the path, or follows it.
  const auto add = [&](const std::string& method, const std::string& path, const std::string& rest = "",
                       const std::string& body = "") {
    const auto request = http_request(method, path.substr(0, path.find('*')) + rest, body);
    rows.push_back(
        {Port::http, method + " " + path, [request](lock::SessionId) { return pipeline_of(request); }});
  };
  for (const char* path : {"/", "/openapi.json", "/metrics", "/health", "/ready", "/v1/members",
                           "/v1/cluster", "/v1/caller", "/v1/groups", "/v1/metrics", "/v1/jobs", "/v1/pools"})
    add("GET", path);
  add("GET", "/health", "", padding);
  add("GET", "/v1/audit", "?name=red/held&limit=1000");
  add("GET", "/v1/search", "?prefix=red/&limit=1000");
  add("GET", "/v1/search", "?prefix=red/&contains=absent");
  add("GET", "/v1/locks", "?prefix=red/");
  add("POST", "/v1/locks", "", R"({"names": )" + empties + "}");
  add("GET", "/v1/locks/*", "red/held");
  add("POST", "/v1/locks/*", "red/held", R"({"wait": "1h"})" + padding);
  add("PUT", "/v1/locks/*", "red/held?token=1", "{}" + padding);
  add("DELETE", "/v1/locks/*", "red/held?token=1", R"({"reason": )" + value + "}");
  add("GET", "/v1/holds/*", "red/held?token=1");
  add("GET", "/v1/records/*", "red/records/1");
  add("GET", "/v1/records/*", "red/absent?wait=1h", "{}" + padding);
  add("PUT", "/v1/records/*", "red/written", R"({"state": "done", "value": )" + value + "}");
  add("DELETE", "/v1/records/*", "red/written", "{}" + padding);
  add("GET", "/v1/keys", "?prefix=red/big/");
  add("GET", "/v1/keys/*", "red/big/0");
  add("PUT", "/v1/keys/*", "red/written", R"({"value": ")" + std::string(kLargeBytes, 'v') + R"("})");
  add("DELETE", "/v1/keys/*", "red/written", "{}" + padding);
  add("POST", "/v1/transactions", "", R"({"then": )" + repeated(R"({"del": "red/a"})", 30'000) + "}");
  add("POST", "/v1/sessions", "?lease=1s");
  add("PUT", "/v1/sessions/*", "1", "{}" + padding);
  add("DELETE", "/v1/sessions/*", "999999999", "{}" + padding);
  add("GET", "/v1/changes", "?name=red/");
  add("GET", "/v1/changes", "?name=kv:red/big/");
  add("POST", "/v1/once/*", "red/held",
      R"({"wait": "1h", "every": "* * * * *", "catch_up": true})" + padding);
  add("PUT", "/v1/once/*", "red/held?token=1", R"({"output": )" + value + "}");
  add("GET", "/v1/jobs/*", "red/records/1");
  add("DELETE", "/v1/jobs/*", "red/written", "{}" + padding);
  add("PUT", "/v1/pauses/*", "red/records/1", R"({"reason": )" + value + "}");
  add("DELETE", "/v1/pauses/*", "red/records/1", "{}" + padding);
  add("GET", "/v1/pools/*", "red/pool");
  add("POST", "/v1/pools/*", "red/pool", R"({"wait": "1h"})" + padding);
  add("PATCH", "/v1/pools/*", "red/pool", R"({"action": "add", "members": )" + empties + "}");
  for (const char* method : {"LOCK", "UNLOCK", "GET", "POST", "DELETE"})
    add(method, "/v1/terraform/*", "red/held",
        R"({"ID": "a", "Info": )" + value + "}" + padding.substr(100'000));
  return rows;
}

}  // namespace ports_test
