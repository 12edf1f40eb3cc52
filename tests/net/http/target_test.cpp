#include "net/http/target.hpp"

#include <gtest/gtest.h>

namespace net::http {
namespace {

TEST(HttpTarget, AcceptsCharactersThatClientsLeaveUnescaped) {
  EXPECT_EQ(parse_target("/a[1]|{\"ü\"}?x[]=^<`\\>").value(), (Target{"/a[1]|{\"ü\"}", {{"x[]", "^<`\\>"}}}));
}

TEST(HttpTarget, DecodesOnceAndReadsPlusAsASpaceOnlyInTheQuery) {
  EXPECT_EQ(parse_target("/a+b%2Fc%2541?d+e=f+%2B%26=").value(), (Target{"/a+b/c%41", {{"d e", "f +&="}}}));
}

TEST(HttpTarget, KeepsEmptyAndDotSegmentsAndSkipsEmptyParameters) {
  EXPECT_EQ(parse_target("//a/./..//?&now&&x=#y").value(), (Target{"//a/./..//", {{"now", ""}, {"x", ""}}}));
}

TEST(HttpTarget, RefusesBadEscapesRepeatedParametersAndRelativePaths) {
  for (const char* text : {"/%", "/%4", "/?a=%zz", "/?a=1&%61=2", "a", "", "*", "http://host/a"})
    EXPECT_FALSE(parse_target(text).ok()) << text;
}

}  // namespace
}  // namespace net::http
