#include "cli/lockctl/cert/server_host.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace server_host_test {
namespace {

using testing::HasSubstr;

std::string host_of(const std::string& text) {
  const auto host = lockctl::parse_server_host(text);
  return host ? host->host : host.error();
}

TEST(ServerHost, IsExtractedFromEndpointsAndUrls) {
  EXPECT_EQ(host_of("10.0.0.1"), "10.0.0.1");
  EXPECT_EQ(host_of("10.0.0.1:7101"), "10.0.0.1");
  EXPECT_EQ(host_of(" http://Lock1.Example:7101/"), "lock1.example");
  EXPECT_EQ(host_of("lock1.example."), "lock1.example");
  EXPECT_EQ(host_of("[::1]:7101"), "::1");
  EXPECT_EQ(host_of("[fd00::0001]"), "fd00::1");
  EXPECT_EQ(host_of("FD00::1"), "fd00::1");
  EXPECT_EQ(host_of("*.lockd.example"), "*.lockd.example");
  EXPECT_EQ(lockctl::parse_server_host("a:7102")->port, 7102);
  EXPECT_EQ(lockctl::parse_server_host("a")->port, 0);
}

TEST(ServerHost, IsRefusedWithAReason) {
  EXPECT_THAT(host_of(""),
              HasSubstr("invalid host '': not a DNS name or IP address; use a host that clients connect to"));
  EXPECT_THAT(host_of("bücher.example"), HasSubstr("xn--"));
  EXPECT_THAT(host_of("10.0.0.300"), HasSubstr("not a DNS name or IP address"));
  EXPECT_THAT(host_of("0.0.0.0:7101"), HasSubstr("the unspecified address"));
  EXPECT_THAT(host_of("[::]:7101"), HasSubstr("the unspecified address"));
  EXPECT_THAT(host_of("a b"), HasSubstr("not a DNS name or IP address"));
  EXPECT_THAT(host_of("a/b"), HasSubstr("not a DNS name or IP address"));
  EXPECT_THAT(host_of("a..b"), HasSubstr("not a valid DNS name"));
  EXPECT_THAT(host_of("a-.example"), HasSubstr("not a valid DNS name"));
  EXPECT_THAT(host_of(std::string(64, 'a') + ".example"), HasSubstr("not a valid DNS name"));
  EXPECT_THAT(host_of("*"), HasSubstr("not a DNS name or IP address"));
  EXPECT_THAT(host_of("*.com"), HasSubstr("wildcard for a top-level domain"));
  EXPECT_THAT(host_of("*.10.0.0.1"), HasSubstr("an IP address cannot have a wildcard"));
  EXPECT_THAT(host_of("a*.lockd.example"), HasSubstr("not a DNS name or IP address"));
  EXPECT_THAT(host_of("a,DNS:b"), HasSubstr("not a DNS name or IP address"));
}

}  // namespace
}  // namespace server_host_test
