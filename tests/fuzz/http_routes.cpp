// Requests to every HTTP route, served as lockd serves them, and the header values that have a syntax.
//
// An input of http_routes is requests with a form feed between them. Each is `METHOD TARGET`, header lines,
// an empty line and the body. The version, Host and Content-Length are added, so that any body is read.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/json/parse.hpp"
#include "net/client/event_loop.hpp"
#include "net/http/authorization.hpp"
#include "net/http/connection.hpp"
#include "net/http/routes.hpp"
#include "net/http/target.hpp"
#include "tests/fuzz/local_server.hpp"
#include "tests/fuzz/targets.hpp"

namespace fuzz {
namespace {

namespace http = net::http;

std::string http_text(const std::string& request) {
  const auto end = request.find("\n\n");
  const auto body = end == request.npos ? "" : request.substr(end + 2);
  std::string text;
  for (const auto& line : split(request.substr(0, end), '\n'))
    text += line + (text.empty() ? " HTTP/1.1\r\nHost: localhost\r\n" : "\r\n");
  return text + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
}

// Returns the response, which is empty if the request still waits. The client then hangs up.
std::string response_to(LocalServer& server, const std::string& text) {
  SocketEnd client;
  const auto connection = std::make_shared<http::Connection>(
      net::Socket(server.io(), net::Socket::protocol_type(AF_UNIX, 0), client.other_end()), net::Plain{},
      http::ConnectionLimits{});
  net::EventLoop loop(server.io());
  ::http::SessionPool sessions(loop, {});
  std::vector<http::ExchangePtr> exchanges;
  const auto serve = [&](http::Request request) {
    const auto target = http::parse_target(request.target);
    if (!target) return connection->respond({.status = 400, .type = "text/plain"});
    exchanges.push_back(std::make_shared<::http::Exchange>(
        loop, sessions, http::drivers_for(server.io(), server.admission(), {}), connection,
        std::move(request), target.value(), ::http::Caller{{}, "a"}));
    ::http::serve(exchanges.back(), http::all_routes());
  };
  const net::Log log("lockd", net::Verbosity::errors);
  net::Gate gate(server.io(), log, {}, {1, 1});
  connection->start(gate, "a", {.request = serve, .closed = {}});
  client.send(text);
  std::string response;
  do server.settle();
  while (client.transfer(response));
  connection->abandon();
  for (const auto& exchange : exchanges) exchange->on_disconnect();
  server.settle();
  for (const auto& exchange : exchanges) exchange->abandon();
  server.settle();
  return response;
}

// Returns false if the response says that the request is malformed or too large, or has no route.
bool check_response(const std::string& request, const std::string& response) {
  if (response.empty()) return true;
  CHECK(response.starts_with("HTTP/1.1 "));
  const auto status = std::stoi(response.substr(9, 3));
  CHECK(status != 500);
  const auto end = response.find("\r\n\r\n");
  CHECK(end != response.npos);
  // A mutation can turn one request into two.
  const auto body = response.substr(end + 4, response.find("HTTP/1.1 ", end) - end - 4);
  const bool is_whole = end + 4 + body.size() == response.size();
  if (response.find("application/json") < end && is_whole && request.find("HEAD") == request.npos)
    CHECK(bounded_json::parse(body, bounded_json::kOwnValuesMax).ok());
  return status != 400 && status != 404 && status != 405 && status != 413 && status != 422 && status != 431;
}

bool http_routes(std::string_view bytes) {
  constexpr std::size_t kRequestsMax = 16;
  LocalServer server;
  auto requests = split(bytes, '\f');
  requests.resize(std::min(requests.size(), kRequestsMax));
  bool is_accepted = true;
  for (const auto& request : requests)
    is_accepted &= check_response(request, response_to(server, http_text(request)));
  return is_accepted;
}

Inputs route_samples() {
  const Inputs samples = {
      "GET /metrics\fGET /health\fGET /ready\fGET /v1/members",
      "HEAD /\fGET /?\fGET /openapi.json",
      "POST /v1/once/a?every=day\fPUT /v1/once/a?token=1\fGET /v1/jobs\fGET /v1/jobs/a\fGET /metrics"
      "\fPUT /v1/pauses/a?for=1h&reason=b\fPOST /v1/once/a?every=1m&catch_up=true\fDELETE /v1/pauses/a"
      "\fDELETE /v1/jobs/a\fGET /v1/locks?only=jobs",
      "GET /v1/cluster\fGET /v1/caller\fGET /v1/groups\fGET /v1/metrics",
      "POST /v1/locks/a\fGET /v1/holds/a?token=1\fGET /v1/audit?name=a\fGET /v1/search?only=locks",
      "PATCH /v1/pools/p\n\n"
      R"({"action":"add","members":["a","b"],"labels":["k=v","l"],"note":"n"})"
      "\fPOST /v1/pools/p\n\n"
      R"({"count":2,"labels":["k"],"even":true})"
      "\fGET /v1/pools\fGET /v1/pools/p",
      "POST /v1/locks/a\n\n"
      R"({"lease":"5s","note":"n","max_hold":"1h","lock_delay":"1s","mode":"shared"})"
      "\fGET /v1/locks/a?token=1\fPUT /v1/locks/a?token=1&lease=9s\fDELETE /v1/locks/a?token=1",
      "POST /v1/locks\n\n"
      R"({"names":["a","b/c"],"any":1,"limit":2,"wait":"1s"})"
      "\fGET /v1/locks?prefix=a&after=a\fGET /v1/locks/a",
      "POST /v1/locks/a\fPOST /v1/locks/a?wait=5s\fDELETE /v1/locks/a?token=1&reason=r+s&now=true",
      "PUT /v1/records/a\n\n"
      R"({"state":"done","code":-3,"value":"v","keep":"1h","if_index":0})"
      "\fGET /v1/records/a?wait=1s\fDELETE /v1/records/a?if_index=1",
      "PUT /v1/keys/k%20l\n\n"
      R"({"value_base64":"/wA=","ttl":"1m","if_index":0})"
      "\fGET /v1/keys/k%20l\fGET /v1/keys?prefix=k&after=k\fDELETE /v1/keys/k%20l?if_index=1",
      "POST /v1/transactions\n\n"
      R"({"if":[{"key":"a","exists":false}],"then":[{"put":"a","value":"7"},{"add":"n","by":1},{"rm":"b"}]})"
      "\fPOST /v1/transactions\n\n"
      R"({"if":[{"key":"a","is":"7"}],"then":[{"add":"a","by":-2}]})",
      "POST /v1/sessions?lease=9s\fPUT /v1/keys/k?value=v\nLockd-Session: 1\nIdempotency-Key: i"
      "\fPUT /v1/sessions/1\fDELETE /v1/sessions/1",
      "PUT /v1/records/a?state=s\fPUT /v1/keys/k?value=v\fGET /v1/changes?name=a&since=0\nLast-Event-ID: 1"
      "\fGET /v1/changes?name=kv:k",
      "POST /v1/once/j\n\n"
      R"({"keep":"1h","retries":2,"on_fail":"next","input":"i","note":"n","lease":"9s"})"
      "\fPUT /v1/once/j\n\n"
      R"({"token":1,"code":0,"output":"o","cut":false})"
      "\fPOST /v1/once/j?input=i",
      "POST /v1/once/j?every=15+3+*+*+1-5\fPOST /v1/once/k?every=1h&wait=1s",
      "LOCK /v1/terraform/s\n\n"
      R"({"ID":"1-a","Operation":"Apply","Who":"w@h"})"
      "\fLOCK /v1/terraform/s\n\n{\"ID\":\"2\"}\fUNLOCK /v1/terraform/s\n\n{\"ID\":\"1-a\"}",
      "GET /v1/terraform/s\fPOST /v1/terraform/s\fDELETE /v1/terraform/s"};
  std::string all;
  for (const auto& sample : samples) all += "\f" + sample;
  for (const auto& routes : http::all_routes()) {
    for (const auto& route : routes) {
      const auto request = "\f" + std::string(route.method) + " " + split(route.path, '*').front();
      if (all.find(request) == all.npos) throw std::logic_error("no sample for" + request);
    }
  }
  return samples;
}

// The Terraform route ignores fields that it does not know.
std::string with_unknown_field(const std::string& field) {
  return "LOCK /v1/terraform/s\n\n{\"ID\":\"1\",\"Who\":\"w\",\"x\":" + field + "}";
}

std::string with_head_of(std::size_t bytes) {
  const std::string head = "GET /health\nX: ";
  return head + repeat("x", bytes - http_text(head).size());
}

std::vector<Limit> route_limits() {
  const http::RequestLimits limits;
  return {
      {"header bytes", limits.header_bytes, with_head_of},
      {"headers", limits.headers, [](std::size_t n) { return "GET /health" + repeat("\nX: x", n - 2); }},
      {"body bytes", limits.body_bytes,
       [](std::size_t n) { return "PUT /v1/keys/k\n\n" + padded(R"({"value":"v")", ' ', "}", n); }},
      {"depth", bounded_json::kDepthMax,
       [](std::size_t n) { return with_unknown_field(repeat("[", n - 1) + repeat("]", n - 1)); }},
      {"key bytes", lock::kKeyBytesMax,
       [](std::size_t n) { return "PUT /v1/keys/" + repeat("%ff", n) + "?value=v"; }},
      {"name bytes", lock::Limits().name_bytes,
       [](std::size_t n) { return "POST /v1/locks/" + repeat("n", n); }},
      {"record bytes", lock::Limits().value_bytes,
       [](std::size_t n) { return "PUT /v1/records/a?state=s\n\n{\"value\":\"" + repeat("v", n) + "\"}"; }},
      {"writes", lock::kTransactionPartsMax, [](std::size_t n) {
         std::string writes;
         for (std::size_t i = 0; i < n; ++i) writes += R"(,{"rm":")" + std::to_string(i) + "\"}";
         return "POST /v1/transactions\n\n{\"then\":[" + writes.substr(1) + "]}";
       }}};
}

bool http_target(std::string_view bytes) {
  const auto target = http::parse_target(bytes);
  if (target) CHECK(target->path.starts_with('/') && target->path.size() <= bytes.size());
  return target.ok();
}

// The first line is Authorization or Origin, and the last line is Host.
bool http_credentials(std::string_view bytes) {
  const auto lines = split(bytes, '\n');
  http::Request request;
  request.headers = {{"origin", lines.front()}, {"host", lines.back()}};
  const bool is_own = http::check_origin(request, false, {}).ok();
  if (is_own) CHECK(http::check_origin(request, true, {}).ok());
  return http::access_key_of(lines.front()).ok() || is_own;
}

const Registration kRouteTargets({
    {.name = "http_routes",
     .run = http_routes,
     .samples = route_samples,
     .bytes_max = http::RequestLimits().body_bytes,
     .limits = route_limits(),
     .cost = 10},
    {.name = "http_target",
     .run = http_target,
     .samples =
         [] {
           return Inputs{"/v1/locks/a%2Fb?token=7&now&note=a+b%20c", "http://host:1/a?b=c"};
         },
     .bytes_max = http::RequestLimits().header_bytes},
    {.name = "http_credentials",
     .run = http_credentials,
     .samples =
         [] {
           return Inputs{"Bearer lockd_abc",
                         "Basic dXNlcjpsb2NrZF9hYmM=", "http://localhost:7180\nlocalhost:7180",
                         "https://[::1]\n[::1]", "\n127.0.0.1:1"};
         },
     .bytes_max = http::RequestLimits().header_bytes},
});

}  // namespace
}  // namespace fuzz
