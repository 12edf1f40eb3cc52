// The manual pages: made of what the programs say, whole, and without a complaint of those who read roff.
#include <cstdlib>
#include <gtest/gtest.h>

#include "lockctl_world.hpp"

namespace {

std::string page(const std::string& program) {
  const auto path = world::folder() + "/" + program + ".1";
  const auto command = std::string("sh " LOCKD_SOURCE_DIR "/cli/man/make_man.sh ") + LOCKD_BINARY_DIR "/" +
                       program + " > " + path;
  const auto end = world::Running({"sh", "-c", command}, {}, world::folder()).wait();
  EXPECT_EQ(end.code, 0) << end.err;
  return path;
}

class Manual : public testing::TestWithParam<const char*> {};

TEST_P(Manual, IsReadWithoutAComplaint) {
  const auto path = page(GetParam());
  for (const std::string reader :
       {"mandoc -T lint -W warning", "man --warnings -E UTF-8 -l -Tutf8 -Z >/dev/null"}) {
    if (!world::installed_or_skip(reader.substr(0, reader.find(' ')))) continue;
    const auto end = world::Running({"sh", "-c", reader + " " + path}, {}, world::folder()).wait();
    EXPECT_EQ(end.code, 0) << reader;
    EXPECT_EQ(end.out + end.err, "") << reader;
  }
}

INSTANTIATE_TEST_SUITE_P(All, Manual, testing::Values("lockctl", "lockd", "raftsim"));

TEST(ManualOfLockctl, TellsEveryVerb) {
  const auto text = world::read_file(page("lockctl"));
  for (const char* verb : {"run",     "once",   "acquire", "release", "renew", "check", "downgrade",
                           "break",   "status", "ls",      "watch",   "audit", "elect", "fence",
                           "members", "limits", "groups",  "bench",   "cert",  "dev",   "completion",
                           "kv get",  "dev up", "members remove"}) {
    EXPECT_NE(text.find(std::string(".SS \"lockctl ") + verb + "\""), std::string::npos) << verb;
  }
  EXPECT_NE(text.find(".TP\n\\fB\\-w, \\-\\-wait"), std::string::npos) << "options are not a tagged list";
}

}  // namespace
