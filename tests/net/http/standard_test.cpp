// Message framing by RFC 9112, browsers of other sites, and reverse proxies.
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>

#include "net/http/authorization.hpp"
#include "net/http/request_reader.hpp"
#include "net/http/target.hpp"
#include "tests/net/http/fixture.hpp"

namespace http_test {
namespace {

using net::http::RequestReader;

const std::string kChunked = "PUT /a HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n";

// Returns the bodies of the requests, and the status of a refusal, each followed by a bar.
std::string read_in_parts(const std::vector<std::string>& parts) {
  RequestReader reader({.header_bytes = 128, .body_bytes = 32});
  std::string seen;
  for (const auto& part : parts) {
    reader.feed(part);
    for (auto next = reader.next(); !base::holds_alternative<RequestReader::Incomplete>(next);
         next = reader.next()) {
      if (const auto* refused = base::get_if<RequestReader::Malformed>(&next))
        return seen + std::to_string(refused->status) + "|";
      seen += base::get<net::http::Request>(next).body + "|";
    }
  }
  return seen;
}

void expect_at_every_split(const std::string& text, const std::string& expected) {
  std::vector<std::string> bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    ASSERT_EQ(read_in_parts({text.substr(0, at), text.substr(at)}), expected) << at << ": " << text;
    bytes.push_back(text.substr(at, 1));
  }
  EXPECT_EQ(read_in_parts(bytes), expected) << text;
}

TEST(HttpFraming, DecodesChunksAtEverySplit) {
  expect_at_every_split(
      kChunked + "0\r\n\r\n" + kChunked + "02 ;a=\"b\"\r\n\r\n\r\nA\r\n0123456789\r\n0;c\r\nT: u\r\n\r\n",
      "|\r\n0123456789|");
}

TEST(HttpFraming, RefusesBadChunksAtEverySplit) {
  for (const char* body : {"\r\n", "-1\r\n", "0x1\r\n", "1 1\r\n", "1\na", "1\ra", "1;a\nb", "1\r\nab",
                           "1\r\na\n", "0\r\nT: u\n", "0\r\n\n", "00000000000000001\r\n"})
    expect_at_every_split(kChunked + body, "400|");
}

TEST(HttpFraming, LimitsChunksExtensionsAndTrailers) {
  const std::string half(16, 'a'), two = kChunked + "10\r\n" + half + "\r\n10\r\n" + half + "\r\n";
  expect_at_every_split(two + "0\r\n\r\n", half + half + "|");
  expect_at_every_split(two + "1\r\n", "413|");
  expect_at_every_split(kChunked + "ffffffffffffffff\r\n", "413|");
  const auto metadata = kChunked + "0;" + std::string(63, 'e') + "\r\nT:" + std::string(62, 't');
  expect_at_every_split(metadata + "\r\n\r\n", "|");
  expect_at_every_split(metadata + "t\r\n\r\n", "431|");
}

TEST(HttpFraming, RefusesAmbiguousHeads) {
  const std::string line = "PUT /a HTTP/1.1\r\n", host = line + "Host: h\r\n";
  for (const auto& head :
       {line, host + "Host: h\r\n", line + "Host: a b\r\n", host + "A: b\n",
        host + "Transfer-Encoding: gzip\r\n", host + "Transfer-Encoding: chunked, gzip\r\n",
        host + "Transfer-Encoding: chunked\r\nContent-Length: 1\r\n",
        host + "Content-Length: 1\r\nContent-Length: 2\r\n", std::string("GET http://u@h/ HTTP/1.0\r\n"),
        std::string("PUT /a HTTP/1.0\r\nTransfer-Encoding: chunked\r\n")})
    expect_at_every_split(head + "\r\n", "400|");
  expect_at_every_split(host + "Transfer-Encoding: gzip, chunked\r\n\r\n", "501|");
  expect_at_every_split("GET /" + std::string(128, 'a'), "414|");
}

TEST(HttpFraming, ReportsTheHeadOnceWithTheHostOfAnAbsoluteTarget) {
  RequestReader reader;
  reader.feed("PUT HTTP://a:1?b HTTP/1.1\r\nHost: h\r\nContent-Length: 2\r\n\r\nx");
  const auto head = base::get<RequestReader::Incomplete>(reader.next()).head;
  EXPECT_EQ(head, (net::http::Request{"PUT", "/?b", {{"host", "a:1"}, {"content-length", "2"}}, "", true}));
  EXPECT_FALSE(base::get<RequestReader::Incomplete>(reader.next()).head);
}

TEST(HttpFraming, SendsOnlyTheHeadersOfAStreamForHead) {
  Wire wire(server().http_port());
  wire.send(request("HEAD", "/v1/changes"));
  auto response = wire.response(false);
  EXPECT_EQ(response.headers["x-accel-buffering"], "no");
  ASSERT_THAT(response.headers["date"], testing::MatchesRegex("..., .. ... .... ..:..:.. GMT"));
  EXPECT_EQ(wire.rest(), "");
}

TEST(HttpFraming, AnnouncesKeepAliveToHttp10) {
  Wire wire(server().http_port());
  wire.send("GET /health HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
  EXPECT_EQ(wire.response().headers["connection"], "keep-alive");
}

TEST(HttpLimits, NameTheLimitOfAValueThatExceedsAFrame) {
  const auto response =
      server().call("PUT", "/v1/keys/a", R"({"value": ")" + std::string(700'000, 'a') + "\"}");
  EXPECT_EQ(response.json()["refusal"], "key_value_too_long");
}

TEST(WebPages, OfOtherSitesAreRefusedButOtherClientsUseAnyHost) {
  const net::http::Site site{"own.example",
                             net::http::parse_public_url("HTTPS://Ops.example:443/a/").value()};
  const auto allows = [&](Headers headers, const std::string& host, bool is_tls = false) {
    net::http::Request sent;
    sent.headers.merge(headers);
    sent.headers["host"] = host;
    return net::http::check_origin(sent, is_tls, site).ok();
  };
  const Headers get = {{"accept-language", "en"}, {"connection", "keep-alive"}};
  for (const char* host : {"192.0.2.1:1", "[::1]:1", "localhost", "own.example:1", "ops.example"})
    EXPECT_TRUE(allows(get, host)) << host;
  EXPECT_FALSE(allows(get, "other.example"));
  EXPECT_TRUE(allows({}, "other.example"));
  EXPECT_FALSE(allows({{"origin", "http://other.example"}}, "other.example"));
  EXPECT_TRUE(allows({{"origin", "https://other.example"}}, "other.example", true));
  EXPECT_TRUE(allows({{"origin", "https://ops.example"}}, "upstream"));
  EXPECT_FALSE(allows({{"sec-fetch-site", "cross-site"}, {"sec-fetch-dest", "image"}}, "localhost", true));
  EXPECT_TRUE(allows({{"sec-fetch-site", "cross-site"}, {"sec-fetch-dest", "document"}}, "localhost"));
}

TEST(ConsoleUrl, IsOneThatABrowserOnAnotherMachineCanUse) {
  using net::http::console_url;
  const auto proxy = net::http::parse_public_url("https://ops.example/a/").value();
  EXPECT_EQ(console_url(proxy, {"127.0.0.1", 80}, "10.0.0.1", false), "https://ops.example/a");
  EXPECT_EQ(console_url({}, {"10.1.0.1", 80}, "10.0.0.1", false), "http://10.1.0.1:80");
  EXPECT_EQ(console_url({}, {"::", 80}, "fd00::1", false), "http://[fd00::1]:80");
  EXPECT_EQ(console_url({}, {"0.0.0.0", 80}, "a.example", true), "https://a.example:80");
  EXPECT_EQ(console_url({}, {"0.0.0.0", 80}, "a.example", false), "");
  EXPECT_EQ(console_url({}, {"localhost", 80}, "10.0.0.1", false), "");
}

TEST(PublicUrl, HasAPrefixThatARequestMayOmit) {
  for (const auto& [sent, path] : Headers{{"/a/v1", "/v1"}, {"/v1", "/v1"}, {"/a", "/"}, {"/ab", "/ab"}})
    EXPECT_EQ(net::http::parse_target(sent, "/a")->path, path);
  for (const char* url :
       {"h", "ftp://h", "http://", "http://h:99999", "http://u@h", "http://h?a", "http://h/v1/a"})
    EXPECT_FALSE(net::http::parse_public_url(url).ok()) << url;
}

TEST(OpenApi, GivesEveryOperationItsOwnId) {
  const auto document = server().call("GET", "/openapi.json").json();
  std::set<std::string> ids = {""};
  for (const auto& item : document.at("paths")) {
    for (const auto& operation : item) EXPECT_TRUE(ids.insert(operation.value("operationId", "")).second);
  }
}

// tests/clients/run.sh records a migration, an apply that is killed, and force-unlock.
TEST(Terraform, AndOpenTofuSucceedWithTheirRecordedRequests) {
  for (const std::string tool : {"terraform", "tofu"}) {
    std::ifstream file(LOCKD_SOURCE_DIR "/tests/clients/" + tool + ".tsv");
    const auto name = fresh_name();
    std::string method, coding, body;
    int count = 0;
    while (std::getline(file, method, '\t') && std::getline(file, coding, '\t') && std::getline(file, body)) {
      Wire wire(server().http_port());
      const auto path = "/v1/terraform/" + name;
      wire.send(coding == "chunked" ? request(method, path, "", {{"Transfer-Encoding", coding}}) + "0\r\n\r\n"
                                    : request(method, path, body));
      EXPECT_EQ(wire.response().status, 200u) << tool << " " << method << " " << body;
      ++count;
    }
    EXPECT_EQ(count, 4) << tool;
    EXPECT_EQ(server().call("POST", "/v1/locks/" + name).status, 200u) << tool;
  }
}

}  // namespace
}  // namespace http_test
