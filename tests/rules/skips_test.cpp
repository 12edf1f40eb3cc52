// tests/rules/check_skips.sh, on reports that ctest and GoogleTest write during the test.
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

  // Runs one test of this program again. Writes gtest.xml, and ctest.xml in which it has this name and these
  // properties.
  void write_reports(const std::string& name, const std::string& environment,
                     const std::string& properties = "") {
    const auto program = std::filesystem::read_symlink("/proc/self/exe").string();
    const std::string sample = "'" + program + "' --gtest_filter=SkipCheck.NeedsAReport";
    shell_.write("CTestTestfile.cmake", "add_test(passes true)\nadd_test(" + name + " sh -c \"" + sample +
                                            "\")\nset_tests_properties(" + name +
                                            " PROPERTIES SKIP_REGULAR_EXPRESSION SKIPPED " + properties +
                                            ")\n");
    const auto written =
        shell_.run("unset ${!GTEST_*}; " + environment + " ctest --output-junit ctest.xml && " + environment +
                   " " + sample + " --gtest_output=xml:gtest.xml");
    ASSERT_EQ(written.status, 0) << written.output;
  }
  Shell::Result check(const std::string& reports) const {
    return shell_.run("tree/tests/rules/check_skips.sh " + reports);
  }

  Shell shell_;
};

// This test is also the sample that `write_reports` runs, and skips if SKIP_SAMPLE asks for it.
TEST_F(SkipCheck, NeedsAReport) {
  if (const char* message = std::getenv("SKIP_SAMPLE")) GTEST_SKIP() << message;
  const auto [status, output] = check("");
  EXPECT_EQ(status, 2);
  EXPECT_THAT(output, HasSubstr("usage:"));
}

TEST_F(SkipCheck, SaysNothingIfEveryTestRan) {
  write_reports("Some.Test", "");
  const auto [status, output] = check("ctest.xml gtest.xml");
  EXPECT_EQ(status, 0);
  EXPECT_EQ(output, "");
}

TEST_F(SkipCheck, FailsOnAnUnlistedSkipAndPrintsItsMessage) {
  write_reports("Some.Test", "SKIP_SAMPLE='no <a> & \"b\"'");
  for (const auto& [report, name] :
       {std::pair("ctest.xml", "Some.Test"), std::pair("gtest.xml", "SkipCheck.NeedsAReport")}) {
    const auto [status, output] = check(report);
    EXPECT_EQ(status, 1) << report;
    EXPECT_THAT(output, HasSubstr(std::string("NOT LISTED  ") + name + ": "));
    EXPECT_THAT(output, HasSubstr("no <a> & \"b\"\n"));
  }
}

TEST_F(SkipCheck, AcceptsAListedSkipAndPrintsIt) {
  write_reports("SmallDisk.Test", "SKIP_SAMPLE=why");
  const auto [status, output] = check("ctest.xml");
  EXPECT_EQ(status, 0);
  EXPECT_THAT(output, HasSubstr("SmallDisk.Test: why (listed: no right to mount)"));
  EXPECT_EQ(check("gtest.xml ctest.xml").status, 1);
}

TEST_F(SkipCheck, AcceptsExitCode77OnlyOfAListedSubcommand) {
  EXPECT_EQ(check("--subcommand full-disk").status, 0);
  const auto [status, output] = check("--subcommand kill");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("NOT LISTED  dev:kill"));
}

TEST_F(SkipCheck, CountsADisabledTestAsSkipped) {
  write_reports("Some.Test", "", "DISABLED TRUE");
  shell_.write("disabled.xml",
               R"(<testsuites><testsuite name="Some"><testcase name="DISABLED_Test" status="notrun" )"
               R"(result="suppressed" classname="Some" /></testsuite></testsuites>)");
  const auto [status, output] = check("ctest.xml disabled.xml");
  EXPECT_EQ(status, 1);
  EXPECT_THAT(output, HasSubstr("Some.Test: disabled"));
  EXPECT_THAT(output, HasSubstr("Some.DISABLED_Test: disabled"));
}

TEST_F(SkipCheck, AcceptsMissingHistoriesOnlyWithoutTheSharedFolder) {
  write_reports("Recorded.Test", "SKIP_SAMPLE=why");
  EXPECT_EQ(check("ctest.xml").status, 0);
  std::filesystem::create_directory(shell_.folder() / "shared");
  EXPECT_EQ(check("ctest.xml").status, 1);
}

TEST_F(SkipCheck, NeverAcceptsASkippedUpgradeTest) {
  for (const char* name : {"Upgrade.Test", "UpgradeOfGroups.Test", "Second/ReleasedFolder.Test"}) {
    write_reports(name, "SKIP_SAMPLE=why");
    EXPECT_EQ(check("ctest.xml").status, 1) << name;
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
  write_reports("Some.Test", "SKIP_SAMPLE=why");
  shell_.write("tree/tests/skips.txt", "Some.* -\n");
  const auto [status, output] = check("ctest.xml");
  EXPECT_EQ(status, 2);
  EXPECT_THAT(output, HasSubstr("'Some.*' needs a path or -, and a reason"));
}

}  // namespace
}  // namespace rules
