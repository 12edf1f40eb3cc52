#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <regex>

#include "cli/lockctl/bench/page.hpp"

namespace lockctl {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using namespace std::chrono_literals;

constexpr auto kKnown = LeaderView::Kind::known;

base::Instant at(base::Duration time) {
  return base::Instant{time};
}

TEST(BenchPage, ShowsTheLeadersAndPeriodsWithoutOne) {
  Course course;
  course.begin(at(10s), 10s);
  for (auto time = 0ms; time < 10s; time += 10ms) course.add(at(10s + time), 2ms);
  course.add(at(30s), 1s);  // too late to be shown
  const auto page = bench_page("a <b>", {{"7", "x & y"}}, {{"<host>", "Servers"}}, course,
                               {{at(9s), {kKnown, "127.0.0.1:1", 1}},
                                {at(14s), {}},
                                {at(15s), {LeaderView::Kind::none}},
                                {at(16s), {kKnown, "<i>", 2}}});
  EXPECT_THAT(page, HasSubstr("a &lt;b&gt;"));
  EXPECT_THAT(page, HasSubstr("x &amp; y"));
  EXPECT_THAT(page, HasSubstr("<th>Servers</th><td>&lt;host&gt;</td>"));
  EXPECT_THAT(page, HasSubstr("leader 127.0.0.1:1, term 1"));
  EXPECT_THAT(page, HasSubstr("leader &lt;i&gt;, term 2"));
  // The rectangle covers a tenth of the width in each of the two charts.
  EXPECT_THAT(page, HasSubstr("<rect class=\"leaderless\" x=\"506\" y=\"20\" width=\"90\""));
  EXPECT_THAT(page, HasSubstr("<rect class=\"unknown\" x=\"416\" y=\"20\" width=\"90\""));
  EXPECT_THAT(page, HasSubstr("<line class=\"change\" x1=\"596\""));
  EXPECT_THAT(page, HasSubstr(">100</text>"));  // operations per second
  for (const auto* foreign : {"http://", "https://", "<script", "<link", "url("})
    EXPECT_THAT(page, Not(HasSubstr(foreign)));
}

TEST(BenchPage, TakesTheLeaderFromAFollower) {
  const ServerView follower{"b", true, 2, 7, 1, 3};
  EXPECT_EQ(leader_of({follower}), (LeaderView{kKnown, "server 1", 7}));
  EXPECT_EQ(leader_of({follower, {"a", true, 1, 7, 1, 3}}), (LeaderView{kKnown, "a", 7}));
  EXPECT_EQ(leader_of({{"deposed", true, 3, 6, 3, 3}, follower}), (LeaderView{kKnown, "server 1", 7}));
  EXPECT_EQ(leader_of({follower, {"silent", false, 1, 7, 1, 3}}), LeaderView{});
}

TEST(BenchPage, ShowsNoLeaderOnlyIfAMajoritySaysSo) {
  const ServerView candidate{"b", true, 2, 8, 0, 3};
  EXPECT_EQ(leader_of({candidate}), LeaderView{});
  EXPECT_EQ(leader_of({candidate, candidate}), LeaderView{}) << "one server with two addresses";
  EXPECT_EQ(leader_of({candidate, {"c", true, 3, 8, 0, 3}}), LeaderView{LeaderView::Kind::none});
}

// Returns the first group of each match in the latency chart.
std::vector<std::string> in_latency_chart(Course& course, const std::string& pattern) {
  auto page = bench_page("", {}, {}, course, {});
  page.erase(0, page.find("latency over time"));
  const std::regex regex(pattern);
  return {std::sregex_token_iterator(page.begin(), page.end(), regex, 1), {}};
}

constexpr const char* kStall = "no operation finished for ([^<]*)";

TEST(BenchPage, ShadesAStallThatIsShorterThanASlotAndOneAtTheEnd) {
  Course course;
  course.begin(at(0s), 100s);
  for (auto time = 0ms; time <= 98s; time += 50ms) {
    if (time <= 200ms || time >= 600ms) course.add(at(time), 2ms);
  }
  EXPECT_THAT(in_latency_chart(course, kStall), ElementsAre("400 ms", "2000 ms"));
}

TEST(BenchPage, DoesNotShadeTheUsualLatencyOfADistantCluster) {
  Course course;
  course.begin(at(0s), 3s);
  for (auto time = 200ms; time < 3s; time += 200ms) course.add(at(time), 200ms);
  EXPECT_THAT(in_latency_chart(course, kStall), ElementsAre());
}

TEST(BenchPage, HasRoundTicks) {
  Course course;
  course.begin(at(0s), 3s);
  course.add(at(1s), 730us);
  EXPECT_THAT(in_latency_chart(course, "class=\"value\"[^>]*>([^<]*)"),
              ElementsAre("0", "0.2", "0.4", "0.6", "0.8"));
  EXPECT_THAT(in_latency_chart(course, "class=\"time\"[^>]*>([^<]*)"),
              ElementsAre("0 s", "0.5 s", "1 s", "1.5 s", "2 s", "2.5 s", "3 s"));
}

TEST(BenchPage, LeavesAGapInTheLatencyDuringAStall) {
  Course course;
  course.begin(at(0s), 100s);
  const std::string p99 = "<polyline class=\"high\" points=\"([^\"]*)";
  EXPECT_THAT(in_latency_chart(course, p99), ElementsAre());
  for (const auto time : {0s, 1s, 50s}) course.add(at(time), 2ms);
  EXPECT_THAT(in_latency_chart(course, p99), ElementsAre("60,20 69,20", "510,20 510,20"));
}

}  // namespace
}  // namespace lockctl
