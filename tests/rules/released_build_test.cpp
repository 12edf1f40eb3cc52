// tests/released/build.sh, in a tree of its own. No test here compiles a release, which takes minutes.
#include <gmock/gmock.h>

#include "tests/rules/shell.hpp"

namespace rules {
namespace {

using testing::HasSubstr;

class ReleasedBuild : public testing::Test {
 protected:
  void SetUp() override {
    prepare("mkdir -p tree/tests/released && cp \"$SOURCE/tests/released/build.sh\" tree/tests/released");
  }

  void prepare(const std::string& script) const {
    const auto [status, output] = shell_.run("set -e; unset ${!GIT_*}; " + script);
    ASSERT_EQ(status, 0) << output;
  }
  // Creates an archive of 0.1.0 with these programs.
  void pack(const std::string& programs) const {
    prepare("mkdir -p shared/released 83c91c0/bin; (cd 83c91c0/bin; touch " + programs +
            "; chmod +x *); tar -cJf shared/released/83c91c0.tar.xz 83c91c0");
  }
  Shell::Result build(const std::string& arguments) const {
    return shell_.run("unset ${!GIT_*}; tree/tests/released/build.sh " + arguments);
  }
  bool has(const std::string& path) const {
    return std::filesystem::exists(shell_.folder() / "tree/build/released" / path);
  }

  Shell shell_;
};

TEST_F(ReleasedBuild, RefusesAnythingButOneReleasedVersion) {
  for (const char* arguments : {"", "''", "0.9.0", "83c91c0", "'*'", "0.1.0 0.2.0"}) {
    const auto [status, output] = build(arguments);
    EXPECT_EQ(status, 64) << arguments;
    EXPECT_THAT(output,
                testing::StartsWith(
                    "released: expected one released version (0.1.0 0.2.0 0.3.0 0.4.0 0.5.0 0.6.0 0.7.0)"));
  }
  EXPECT_FALSE(has(""));
}

TEST_F(ReleasedBuild, UnpacksAnArchiveOnlyOnce) {
  pack("lockd lockctl raftsim");
  EXPECT_EQ(build("0.1.0").status, 0);
  EXPECT_TRUE(has("0.1.0/bin/lockd"));
  prepare("rm -r shared");
  const auto [status, output] = build("0.1.0");
  EXPECT_EQ(status, 0);
  EXPECT_EQ(output, "");
}

TEST_F(ReleasedBuild, UnpackLeavesOutAReleaseWithoutAnArchive) {
  pack("lockd lockctl raftsim");
  EXPECT_EQ(build("--unpack").status, 0);
  EXPECT_TRUE(has("0.1.0/bin/lockd"));
  EXPECT_FALSE(has("0.2.0"));
  EXPECT_FALSE(has("0.3.0"));
}

TEST_F(ReleasedBuild, InstallsNothingFromAnIncompleteOrDamagedArchive) {
  pack("lockd");
  EXPECT_THAT(build("0.1.0").output, HasSubstr("83c91c0.tar.xz lacks one of"));
  prepare("truncate -s 40 shared/released/83c91c0.tar.xz");
  const auto [status, output] = build("0.1.0");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("cannot unpack"));
  EXPECT_FALSE(has("0.1.0/bin"));
}

TEST_F(ReleasedBuild, SaysWhatToDoWithoutTheHistory) {
  EXPECT_THAT(build("0.1.0").output, HasSubstr("this tree is not a clone"));
  prepare("git init -q tree");
  const auto [status, output] = build("0.1.0");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("git fetch REMOTE 83c91c08dc668fde391d824d70da02be90de4e81"));
  EXPECT_THAT(build("0.3.0").output, HasSubstr("git fetch REMOTE c1d0e16128a1638ae0b3f5ef6ea51a830a74711a"));
}

}  // namespace
}  // namespace rules
