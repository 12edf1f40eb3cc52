#include "cli/lockctl/run/time_zone.hpp"

#include <cstdlib>
#include <gtest/gtest.h>
#include <optional>

namespace lockctl {
namespace {

// Berlin's clocks go forward at 2026-03-29T01:00:00Z.
constexpr client::WallSeconds kBerlinSpring = 1'774'746'000;

TEST(TimeZone, ChangesItsOffsetAtTheTransition) {
  for (const char* name : {"Europe/Berlin", "./Europe//Berlin", "CET"}) {
    const auto zone = find_zone(name).value();
    EXPECT_EQ(zone.name, name);
    EXPECT_EQ(iso_time(kBerlinSpring - 1, zone), "2026-03-29T01:59:59+01:00");
    EXPECT_EQ(iso_time(kBerlinSpring, zone), "2026-03-29T03:00:00+02:00");
  }
  EXPECT_EQ(iso_time(kBerlinSpring, find_zone("America/St_Johns").value()), "2026-03-28T22:30:00-02:30");
  EXPECT_EQ(iso_time(kBerlinSpring, find_zone("Etc/UTC").value()), "2026-03-29T01:00:00+00:00");
}

TEST(TimeZone, IgnoresTheLeapSecondsOfARightZone) {
  const auto zone = find_zone("right/Europe/Berlin").value();
  EXPECT_EQ(zone.offset(kBerlinSpring), 7'200);
  EXPECT_EQ(zone.offset(kBerlinSpring + 10 * 365 * 86'400 + 90 * 86'400), 7'200);
}

TEST(TimeZone, IsAZoneFileInTheSystemsDirectory) {
  for (const char* name :
       {"Europe", "zone.tab", "../zoneinfo/CET", "/etc/localtime", "CET-1CEST,M3.5.0,M10.5.0/3"})
    EXPECT_FALSE(find_zone(name).ok()) << name;
}

TEST(TimeZone, ComesFromTzAndFallsBackToUtc) {
  const char* set = std::getenv("TZ");
  const auto before = set ? std::optional<std::string>(set) : std::nullopt;
  for (const auto& [tz, name] :
       {std::pair(":Asia/Tokyo", "Asia/Tokyo"), std::pair("/usr/share/zoneinfo/CET", "CET"),
        std::pair("JST-9", "UTC"), std::pair("", "UTC")}) {
    ::setenv("TZ", tz, 1);
    EXPECT_EQ(find_zone("").value().name, name);
  }
  before ? ::setenv("TZ", before->c_str(), 1) : ::unsetenv("TZ");
}

}  // namespace
}  // namespace lockctl
