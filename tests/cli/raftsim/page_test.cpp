// Tests the HTML report of a run. browser_test.cpp tests its script.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "cli/common/short_names.hpp"
#include "cli/common/svg.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "cli/raftsim/verbs.hpp"
#include "sim/check/history/read_text.hpp"
#include "tests/cli/raftsim/tags.hpp"

namespace raftsim {
namespace {

using testing::HasSubstr;
using testing::Not;
using namespace std::chrono_literals;

// A client with a slow clock relies on a lock that the servers have granted to the next client.
constexpr const char* kSlowClocks = R"({"raftsim": 1, "name": "slow-clocks",
 "about": "<script>document.title = 'broken'</script> & <b>more</b>",
 "schedule": {"plain": true}, "cluster": {"servers": 3, "clients": 2},
 "network": {"latency": "1ms"}, "disk": {"latency": "1ms"}, "clock": {"client_drift_ppm": -300000},
 "workload": [{"program": "locks", "keys": 1, "ttl": "1s", "hold": {"uniform": ["10ms", "2s"]}},
  {"clients": [1], "program": "idle"}],
 "timeline": [{"at": "2.4s", "do": "partition", "shape": "isolate", "select": "client:2", "for": "0.7s"},
  {"at": "4s", "do": "heal"}],
 "checks": [{"linearizable": "*"}], "limits": {"sim": "20s"}})";

class PageOfAFailure : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    folder() = std::filesystem::temp_directory_path() / ("raftsim-page-" + std::to_string(getpid()));
    std::filesystem::create_directories(folder());
    std::ofstream(folder() / "s.json") << kSlowClocks;
    RunAsked options;
    options.files = {folder() / "s.json"};
    options.jobs = 2;
    options.outlets.report = folder() / "report";
    code() = run(options);
    text() = ::check::read_text(folder() / "report/index.html", "a page").value();
  }
  static void TearDownTestSuite() { std::filesystem::remove_all(folder()); }

  static std::filesystem::path& folder() {
    static std::filesystem::path folder;
    return folder;
  }
  static int& code() {
    static int code = 0;
    return code;
  }
  static std::string& text() {
    static std::string text;
    return text;
  }
};

TEST_F(PageOfAFailure, SaysWhyItWentWrongAndHowToSeeIt) {
  EXPECT_EQ(code(), kViolation);
  EXPECT_THAT(text(), HasSubstr("still relied on lock/0"));
  EXPECT_THAT(text(), HasSubstr("isolate client "));
  EXPECT_THAT(text(), HasSubstr("report/failure-1.json"));
  EXPECT_THAT(text(), HasSubstr("The same run passes"));
  EXPECT_TRUE(std::filesystem::exists(folder() / "report/failure-1.json"));
}

TEST_F(PageOfAFailure, KeepsTextAsText) {
  EXPECT_THAT(text(), HasSubstr("&lt;script&gt;document.title"));
  EXPECT_THAT(text(), Not(HasSubstr("<script>document.title")));
  for (const auto* foreign : {"http://", "https://", "<link", "<img", "@import", "url("})
    EXPECT_THAT(text(), Not(HasSubstr(foreign)));
  const auto style = text().find("<style>");
  const auto body = text().find("</style>") + 8;
  const auto script = text().rfind("<script>");
  const auto end = text().rfind("</script>") + 9;
  auto data = text().substr(body, script - body);
  for (std::size_t at; (at = data.find("<script type")) != data.npos;)
    data.erase(at, data.find("</script>", at) + 9 - at);
  EXPECT_EQ(wrong_tags(text().substr(0, style) + data + text().substr(end), {"meta"}), "");
}

// The holder is cut off at 5 s and loses its lease soon after. The run continues until 60 s.
std::string page_of_a_lost_lease(const std::string& expect) {
  const auto folder = std::filesystem::temp_directory_path() / ("raftsim-lease-" + std::to_string(getpid()));
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "s.json") << R"({"raftsim": 1, "name": "lease", "cluster": {"clients": 1},
    "workload": [{"program": "locks", "keys": 1, "ttl": "2s", "hold": "20s"}],
    "timeline": [{"at": "5s", "do": "partition", "shape": "isolate", "select": "client:1", "for": "9s"},
      {"at": "60s", "do": "heal"}], "expect": )" +
                                          expect + "}";
  RunAsked options;
  options.files = {folder / "s.json"};
  options.outlets.report = folder / "report";
  run(options);
  auto page = ::check::read_text(folder / "report/index.html", "a page").value();
  std::filesystem::remove_all(folder);
  return page;
}

TEST(PageOfAPassingRun, DrawsTheFaultsTheLeaderTheHoldsAndTheLatency) {
  const auto page = page_of_a_lost_lease(R"("pass")");
  for (const auto* part : {"leases lost 1", "partition isolate client 1 from 5.000000s",
                           ": leader, term 1 from ", " votes for server ", "client 1 holds lock/0",
                           "the lease of client 1 on lock/0 expired", ">latency<"})
    EXPECT_THAT(page, HasSubstr(part));
}

TEST(PageOfAPassingRun, OmitsWhatConcernsOnlyASearch) {
  const auto page = page_of_a_lost_lease(R"("pass")");
  for (const auto* part : {"ops_done", "node-hours", "abstract state", "Faults by"})
    EXPECT_THAT(page, Not(HasSubstr(part)));
}

TEST(PageOfAMissedLimit, ShowsWhenItWasMissed) {
  const auto page = page_of_a_lost_lease(R"({"leases_lost": 0})");
  EXPECT_THAT(page, Not(HasSubstr("already ended")));
  EXPECT_THAT(page, Not(HasSubstr("Smallest run")));
  EXPECT_THAT(page, HasSubstr(">server 3<"));
  EXPECT_THAT(page, testing::ContainsRegex("which fails at [0-9]\\."));
}

TEST(TimeAxis, KeepsTheOrderAndMakesRoom) {
  TimeAxis axis(1s, 100s);
  axis.add(2s, 3s, 200);
  axis.add(2500ms);
  axis.add(200s);
  axis.lay(0);
  EXPECT_EQ(axis.x(0s), 0);
  EXPECT_EQ(axis.x(200s), axis.width());
  EXPECT_GE(axis.x(3s) - axis.x(2s), 200);
  int last = -1;
  for (auto time = 1s; time <= 100s; time += 1s) {
    EXPECT_GE(axis.x(time), last);
    last = axis.x(time);
  }
}

TEST(TimeAxis, StretchesToTheWidthThatThereIs) {
  TimeAxis axis(0s, 1s);
  axis.lay(700);
  EXPECT_EQ(axis.width(), 700);
  EXPECT_NEAR(axis.x(500ms), 350, 1);
  EXPECT_EQ(time_text(4019714290ns), "4.019714s");
}

TEST(ShortNames, KeepWhereTheNamesDiffer) {
  const std::set<std::string> all{"production/east/database-ä/backup", "production/east/database-ö/backup",
                                  "production/west/database-ä/backup", "production/west/database-ö/backup",
                                  "production"};
  const cli::ShortNames names(all);
  EXPECT_EQ(names.fit("production", 10), "production");
  EXPECT_EQ(names.fit("production/east/database-ä/backup", 16), "pr…on/ea…e-ä/…up");
  for (const std::size_t letters : {1, 8, 16, 40}) {
    std::set<std::string> labels;
    for (const auto& name : all) labels.insert(names.fit(name, letters));
    EXPECT_EQ(labels.size(), all.size()) << letters;
  }
}

TEST(PageOfAPassingRun, LabelsLocksWithACommonPrefixDifferently) {
  const auto folder = std::filesystem::temp_directory_path() / ("raftsim-names-" + std::to_string(getpid()));
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "s.json")
      << R"({"raftsim": 1, "name": "names", "seeds": [1], "cluster": {"servers": 1},
    "workload": [{"command": "lockctl run production/eastern-zone/database/one -- sleep 2", "clients": 1},
      {"command": "lockctl run production/eastern-zone/database/two -- sleep 2", "clients": 1}],
    "timeline": [{"at": "15s", "do": "heal"}]})";
  RunAsked options;
  options.files = {folder / "s.json"};
  options.outlets.report = folder;
  run(options);
  const auto page = ::check::read_text(folder / "index.html", "a page").value();
  std::filesystem::remove_all(folder);
  for (const auto* label : {"/one</text>", "/two</text>"}) EXPECT_THAT(page, HasSubstr(label));
}

TEST(Svg, CutsLabelsBetweenCharacters) {
  const auto bar = cli::svg::bar({0, 0, 50, 18}, "a", "äöüäöüäöüäöü", "<b>");
  EXPECT_THAT(bar, HasSubstr("<title>&lt;b&gt;</title>"));
  EXPECT_THAT(bar, HasSubstr("äöüäö…</text>"));
}

}  // namespace
}  // namespace raftsim
