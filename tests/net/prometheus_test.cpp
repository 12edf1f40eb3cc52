#include "net/render/prometheus.hpp"

#include <gtest/gtest.h>

#include "core/base/histogram.hpp"

namespace {

std::string text_of(const lock::Metrics& metrics) {
  return net::prometheus(metrics, net::TimeUnits::seconds);
}

lock::Metric row(std::string name, lock::MetricKind kind, std::uint64_t value) {
  return {std::move(name), "What it counts.", kind, value, {}};
}

TEST(Prometheus, GivesANumberItsHelpAndItsType) {
  EXPECT_EQ(text_of({{row("lockd_term", lock::MetricKind::gauge, 7)}}),
            "# HELP lockd_term What it counts.\n# TYPE lockd_term gauge\nlockd_term 7\n");
  EXPECT_EQ(text_of({}), "");
}

TEST(Prometheus, KeepsAFamilyTogetherAndNamesItOnce) {
  using enum lock::MetricKind;
  EXPECT_EQ(
      text_of({{row("a_total{to=\"2\"}", counter, 1), row("b_bytes", gauge, 2),
                        row("a_total{to=\"3\"}", counter, 3)}}),
      "# HELP a_total What it counts.\n# TYPE a_total counter\na_total{to=\"2\"} 1\na_total{to=\"3\"} 3\n"
      "# HELP b_bytes What it counts.\n# TYPE b_bytes gauge\nb_bytes 2\n");
}

// Bucket 0 holds zeros, bucket 1 ones, bucket 2 twos and threes.
TEST(Prometheus, AddsUpTheBucketsOfAHistogram) {
  auto metric = row("batch_entries", lock::MetricKind::histogram, 9);
  metric.buckets = {1, 0, 3};
  EXPECT_EQ(text_of({{metric}}),
            "# HELP batch_entries What it counts.\n# TYPE batch_entries histogram\n"
            "batch_entries_bucket{le=\"0\"} 1\nbatch_entries_bucket{le=\"1\"} 1\n"
            "batch_entries_bucket{le=\"3\"} 4\nbatch_entries_bucket{le=\"+Inf\"} 4\n"
            "batch_entries_sum 9\nbatch_entries_count 4\n");
}

TEST(Prometheus, CountsEveryValueBelowTheBoundItIsUnder) {
  for (const std::uint64_t value : {0u, 1u, 2u, 3u, 4u, 1023u, 1024u}) {
    base::Histogram histogram;
    histogram.add(value);
    auto metric = row("x", lock::MetricKind::histogram, value);
    metric.buckets.assign(histogram.buckets().begin(), histogram.buckets().end());
    const auto text = text_of({{metric}});
    const auto at_most = [&](std::uint64_t bound) { return "le=\"" + std::to_string(bound) + "\"} "; };
    std::uint64_t bound = 0;
    while (bound < value) bound = 2 * bound + 1;
    EXPECT_NE(text.find(at_most(bound) + "1"), std::string::npos) << value;
    if (bound == 0) continue;
    EXPECT_NE(text.find(at_most(bound / 2) + "0"), std::string::npos) << value;
  }
}

TEST(Prometheus, GivesTheLastBucketNoBound) {
  base::Histogram histogram;
  histogram.add(~std::uint64_t{0});
  auto metric = row("x", lock::MetricKind::histogram, 1);
  metric.buckets.assign(histogram.buckets().begin(), histogram.buckets().end());
  const auto text = text_of({{metric}});
  EXPECT_NE(text.find("le=\"1099511627775\"} 0\nx_bucket{le=\"+Inf\"} 1\n"), std::string::npos) << text;
}

TEST(Prometheus, PutsLabelsBesideTheBound) {
  auto metric = row("x{kind=\"peer\"}", lock::MetricKind::histogram, 0);
  metric.buckets = {2};
  EXPECT_NE(text_of({{metric}}).find("x_bucket{kind=\"peer\",le=\"0\"} 2\n"), std::string::npos);
}

TEST(Prometheus, KeepsAHelpOnItsLine) {
  auto metric = row("x", lock::MetricKind::gauge, 0);
  metric.help = "a\\b\nc";
  EXPECT_NE(text_of({{metric}}).find("# HELP x a\\\\b\\nc\n"), std::string::npos);
}

// Prometheus expects base units. With TimeUnits::both, the metric names of version 0.1.0 are exported too.
TEST(Prometheus, ReportsNanosecondsInSeconds) {
  auto metric = row("sync_nanoseconds{disk=\"1\"}", lock::MetricKind::histogram, 1'500'000'000);
  metric.buckets = {0, 1};
  const std::string in_seconds =
      "# HELP sync_seconds What it counts.\n# TYPE sync_seconds histogram\n"
      "sync_seconds_bucket{disk=\"1\",le=\"0\"} 0\nsync_seconds_bucket{disk=\"1\",le=\"0.000000001\"} 1\n"
      "sync_seconds_bucket{disk=\"1\",le=\"+Inf\"} 1\nsync_seconds_sum{disk=\"1\"} 1.5\n"
      "sync_seconds_count{disk=\"1\"} 1\n";
  EXPECT_EQ(text_of({{metric}}), in_seconds);
  const auto both = net::prometheus({{metric}}, net::TimeUnits::both);
  EXPECT_TRUE(both.starts_with("# HELP sync_nanoseconds What")) << both;
  EXPECT_NE(both.find("sync_nanoseconds_sum{disk=\"1\"} 1500000000\n"), std::string::npos) << both;
  EXPECT_TRUE(both.ends_with(in_seconds)) << both;
}

}  // namespace
