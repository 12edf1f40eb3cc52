#include "net/dns/endpoint.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace net {
namespace {

using testing::HasSubstr;

TEST(Endpoint, ReadsAddressesAndNames) {
  EXPECT_EQ(parse_endpoint("127.0.0.1:7101").value(), (Endpoint{"127.0.0.1", 7101}));
  EXPECT_EQ(parse_endpoint("[::1]:7101").value(), (Endpoint{"::1", 7101}));
  EXPECT_EQ(parse_endpoint("lock1.example:1").value(), (Endpoint{"lock1.example", 1}));
  EXPECT_EQ(parse_endpoint("localhost:65535").value(), (Endpoint{"localhost", 65535}));
}

// Searching from the start again for each blank would take hours.
TEST(Endpoint, SkipsMillionsOfUnicodeBlanks) {
  std::string blanks = "\u00a0\u200b\ufeff";
  while (blanks.size() < (8u << 20)) blanks += blanks;
  EXPECT_EQ(parse_endpoint(blanks + "a:1").value(), (Endpoint{"a", 1}));
}

TEST(Endpoint, NormalisesSoThatEqualPlacesAreEqualTexts) {
  EXPECT_EQ(to_string(parse_endpoint("LockHost.Example:7101").value()), "lockhost.example:7101");
  EXPECT_EQ(to_string(parse_endpoint("[0:0:0:0:0:0:0:1]:7101").value()), "[::1]:7101");
  EXPECT_EQ(to_string(parse_endpoint("127.0.0.1:07101").value()), "127.0.0.1:7101");
}

TEST(Endpoint, SaysWhatIsWrongAndWhatWouldBeRight) {
  const std::pair<const char*, const char*> cases[] = {
      {"", "has no port"},
      {"localhost", "has no port"},
      {"localhost:", "no port from 1 to 65535"},
      {"localhost:0", "no port from 1 to 65535"},
      {"localhost:65536", "no port from 1 to 65535"},
      {"localhost:-1", "no port from 1 to 65535"},
      {"localhost:7101x", "no port from 1 to 65535"},
      {":7101", "has no host"},
      {"::1:7101", "needs brackets"},
      {"[::1", "closing ]"},
      {"[::1]", "has no port"},
      {"[::1]7101", "has no port"},
      {"[localhost]:7101", "no valid host"},
      {"[127.0.0.1]:7101", "no valid host"},
      {"300.1.1.1:7101", "no valid host"},
      {"a b:7101", "no valid host"},
      {"-a:7101", "no valid host"},
  };
  for (const auto& [text, what] : cases) {
    const auto endpoint = parse_endpoint(text);
    ASSERT_FALSE(endpoint.ok()) << text;
    EXPECT_THAT(endpoint.error(), HasSubstr(what)) << text;
    EXPECT_THAT(endpoint.error(), HasSubstr("127.0.0.1:7101")) << text;
  }
}

TEST(Endpoint, IsReadAsFilesAndVariablesHaveIt) {
  for (const char* text :
       {" a:1", "a:1\r", "a:1\n", "\"a:1\"", "http://a:1", "HTTP://a:1/", "tcp://a:1", "\ufeffa:1"}) {
    const auto endpoint = parse_endpoint(text);
    ASSERT_TRUE(endpoint.ok()) << text << ": " << endpoint.error();
    EXPECT_EQ(endpoint.value(), (Endpoint{"a", 1})) << text;
  }
}

TEST(Endpoint, SaysWhatIsWrongWithOneThatOtherProgramsTake) {
  const std::pair<const char*, const char*> cases[] = {
      {"https://a:1", "begins with https://, but TLS is turned on with --ca"},
      {"redis://a:1", "the port of --listen is needed"},
      {"http://a:1/v1/lock", "has a path"},
      {"http://a", "has no port"},
      {"lock1:7101:7102", "has more than one ':'"},
      {"a:1;b:2", "has a ';' instead of a comma"},
  };
  for (const auto& [text, what] : cases) {
    ASSERT_FALSE(parse_endpoint(text).ok()) << text;
    EXPECT_THAT(parse_endpoint(text).error(), HasSubstr(what)) << text;
  }
}

TEST(Endpoint, OfAClientGetsTheDefaultPort) {
  EXPECT_THAT(
      normalize_client_endpoints("Lock1,10.0.0.1,[::1],fe80::1,http://a/,b:1").value(),
      testing::ElementsAre("lock1:7101", "10.0.0.1:7101", "[::1]:7101", "[fe80::1]:7101", "a:7101", "b:1"));
  EXPECT_THAT(normalize_client_endpoints("[::1]").value(), testing::ElementsAre("[::1]:7101"));
}

TEST(Endpoint, OfAClientGetsNoDefaultPortIfItIsAmbiguousOrMayBeASecret) {
  for (const char* text : {"", "7101", "a:", "::1:7101", "[::1]7101", "qL8vZt3RkW1nYb6HcJ0xMd5G"})
    EXPECT_FALSE(parse_client_endpoint(text).ok()) << text;
}

TEST(Endpoint, ReadsAListSeparatedByCommas) {
  const auto endpoints = parse_endpoints("a:1,[::1]:2,127.0.0.1:3");
  ASSERT_TRUE(endpoints.ok());
  EXPECT_EQ(endpoints.value(), (std::vector<Endpoint>{{"a", 1}, {"::1", 2}, {"127.0.0.1", 3}}));
}

TEST(Endpoint, ReadsAListAsFilesAndVariablesHaveIt) {
  for (const char* text :
       {"a:1, [::1]:2", "a:1,[::1]:2,", "a:1,[::1]:2\r", "a:1\r\n[::1]:2\r\n", "a:1 [::1]:2",
        "\"a:1,[::1]:2\"", "http://a:1/,http://[::1]:2/", "[\"a:1\", \"[::1]:2\"]", "['a:1','[::1]:2']"}) {
    const auto endpoints = parse_endpoints(text);
    ASSERT_TRUE(endpoints.ok()) << text << ": " << endpoints.error();
    EXPECT_EQ(endpoints.value(), (std::vector<Endpoint>{{"a", 1}, {"::1", 2}})) << text;
  }
}

TEST(Endpoint, RefusesAListThatLacksAServer) {
  for (const char* text : {"", " ", ",", "a:1,,b:2", ",a:1"}) {
    ASSERT_FALSE(parse_endpoints(text).ok()) << text;
    EXPECT_THAT(parse_endpoints(text).error(),
                testing::AnyOf(HasSubstr("names no server"), HasSubstr("has an empty entry before a comma")))
        << text;
  }
}

}  // namespace
}  // namespace net
