#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cli/lockctl/bench/page.hpp"

namespace lockctl {
namespace {

using testing::HasSubstr;
using testing::Not;
using namespace std::chrono_literals;

base::Instant at(base::Duration time) {
  return base::Instant{time};
}

TEST(BenchPage, ShowsTheLeadersAndPeriodsWithoutOne) {
  Course course;
  course.begin(at(10s), 10s);
  for (auto time = 0ms; time < 10s; time += 10ms) course.add(at(10s + time), 2ms);
  course.add(at(30s), 1s);  // too late to be shown
  const auto page = bench_page("a <b>", {{"7", "x & y"}}, course,
                               {{at(9s), "127.0.0.1:1", 1}, {at(15s), "", 0}, {at(16s), "<i>", 2}});
  EXPECT_THAT(page, HasSubstr("a &lt;b&gt;"));
  EXPECT_THAT(page, HasSubstr("x &amp; y"));
  EXPECT_THAT(page, HasSubstr("leader 127.0.0.1:1, term 1"));
  EXPECT_THAT(page, HasSubstr("leader &lt;i&gt;, term 2"));
  // The rectangle covers a tenth of the width in each of the two charts.
  EXPECT_THAT(page, HasSubstr("<rect class=\"leaderless\" x=\"506\" y=\"20\" width=\"90\""));
  EXPECT_THAT(page, HasSubstr(">100</text>"));  // operations per second
  for (const auto* foreign : {"http://", "https://", "<script", "<link", "url("})
    EXPECT_THAT(page, Not(HasSubstr(foreign)));
}

}  // namespace
}  // namespace lockctl
