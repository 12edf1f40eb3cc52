// tests/rules/check_skips.sh, on reports that GoogleTest writes during the test.
#include <cstdlib>
#include <gmock/gmock.h>

#include "tests/rules/shell.hpp"

namespace rules {
namespace {

using testing::HasSubstr;

// A copy of the script and of its list in `tree/`, so that a test decides whether ../shared exists.
class SkipCheck : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(shell_
                  .run("mkdir -p tree/tests/rules && cp \"$SOURCE\"/tests/skips.txt tree/tests && "
                       "cp \"$SOURCE\"/tests/rules/check_skips.sh tree/tests/rules")
                  .status,
              0);
  }

  // Runs one test of this program again, and writes report.xml, in which its suite has this name.
  void write_report(const std::string& suite, const std::string& environment) {
    const auto program = std::filesystem::read_symlink("/proc/self/exe").string();
    const auto written = shell_.run("unset ${!GTEST_*}; " + environment + " '" + program +
                                    "' --gtest_filter=SkipCheck.NeedsAReport --gtest_output=xml:report.xml "
                                    "&& sed -i 's|\"SkipCheck\"|\"" +
                                    suite + "\"|' report.xml");
    ASSERT_EQ(written.status, 0) << written.output;
  }
  Shell::Result check(const std::string& reports) const {
    return shell_.run("tree/tests/rules/check_skips.sh " + reports);
  }

  Shell shell_;
};

// This test is also the sample that `write_report` runs, and skips if SKIP_SAMPLE asks for it.
TEST_F(SkipCheck, NeedsAReport) {
  if (const char* message = std::getenv("SKIP_SAMPLE")) GTEST_SKIP() << message;
  const auto [status, output] = check("");
  EXPECT_EQ(status, 2);
  EXPECT_THAT(output, HasSubstr("usage:"));
}

TEST_F(SkipCheck, SaysNothingIfEveryTestRan) {
  write_report("Some", "");
  const auto [status, output] = check("report.xml");
  EXPECT_EQ(status, 0);
  EXPECT_EQ(output, "");
}

TEST_F(SkipCheck, FailsOnAnUnlistedSkipAndPrintsItsMessage) {
  write_report("Some", "SKIP_SAMPLE='no <a> & \"b\"'");
  const auto [status, output] = check("report.xml");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("NOT LISTED  Some.NeedsAReport: "));
  EXPECT_THAT(output, HasSubstr("no <a> & \"b\"\n"));
}

TEST_F(SkipCheck, AcceptsAListedSkipAndPrintsIt) {
  write_report("SmallDisk", "SKIP_SAMPLE=why");
  const auto [status, output] = check("report.xml");
  EXPECT_EQ(status, 0);
  EXPECT_THAT(output, testing::ContainsRegex("SmallDisk.NeedsAReport: .*why .listed: no right to mount"));
  std::filesystem::rename(shell_.folder() / "report.xml", shell_.folder() / "listed.xml");
  write_report("Some", "SKIP_SAMPLE=why");
  EXPECT_EQ(check("report.xml listed.xml").status, 1);
}

TEST_F(SkipCheck, AcceptsExitCode77OnlyOfAListedSubcommand) {
  EXPECT_EQ(check("--subcommand full-disk").status, 0);
  const auto [status, output] = check("--subcommand kill");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("NOT LISTED  dev:kill"));
}

TEST_F(SkipCheck, CountsADisabledTestAsSkipped) {
  shell_.write("disabled.xml",
               R"(<testsuites><testsuite name="Some"><testcase name="DISABLED_Test" status="notrun" )"
               R"(result="suppressed" classname="Some" /></testsuite></testsuites>)");
  const auto [status, output] = check("disabled.xml");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("Some.DISABLED_Test: disabled"));
}

TEST_F(SkipCheck, AcceptsMissingHistoriesOnlyWithoutTheSharedFolder) {
  write_report("Recorded", "SKIP_SAMPLE=why");
  EXPECT_EQ(check("report.xml").status, 0);
  std::filesystem::create_directory(shell_.folder() / "shared");
  EXPECT_EQ(check("report.xml").status, 1);
}

TEST_F(SkipCheck, NeverAcceptsASkippedUpgradeTest) {
  for (const char* name : {"Upgrade", "UpgradeOfGroups", "Second/ReleasedFolder"}) {
    write_report(name, "SKIP_SAMPLE=why");
    EXPECT_EQ(check("report.xml").status, 1) << name;
  }
}

TEST_F(SkipCheck, RefusesAReportThatIsMissingEmptyOrIncomplete) {
  shell_.write("empty.xml", "<testsuite tests=\"0\"></testsuite>");
  shell_.write("cut.xml", "<testsuite><testcase name=\"a\" status=\"run\">");
  for (const auto& [report, error] :
       {std::pair("none.xml", "cannot read none.xml"), std::pair("empty.xml", "empty.xml holds no test"),
        std::pair("cut.xml", "cut.xml is incomplete")}) {
    const auto [status, output] = check(report);
    EXPECT_EQ(status, 2) << report;
    EXPECT_THAT(output, HasSubstr(error));
  }
}

TEST_F(SkipCheck, RefusesAnEntryWithoutAReason) {
  write_report("Some", "SKIP_SAMPLE=why");
  shell_.write("tree/tests/skips.txt", "Some.* -\n");
  const auto [status, output] = check("report.xml");
  EXPECT_EQ(status, 2);
  EXPECT_THAT(output, HasSubstr("'Some.*' needs a path or -, and a reason"));
}

}  // namespace
}  // namespace rules
