#include "sim/real/wall_alignment.hpp"

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "sim/workloads/scripts/script.hpp"

namespace real {
namespace {

constexpr client::WallSeconds kSecondsPerMinute = 60, kSecondsPerDay = 24 * 3600;

// Its name is a value of TZ, which counts the offset westwards.
client::Zone zone_with_offset(client::WallSeconds east) {
  const auto offset = (east % kSecondsPerDay + kSecondsPerDay * 3 / 2) % kSecondsPerDay - kSecondsPerDay / 2;
  const auto minutes = std::abs(offset) / kSecondsPerMinute;
  return {std::string("RAFTSIM") + (offset > 0 ? "-" : "+") + std::to_string(minutes / 60) + ":" +
              std::to_string(100 + minutes % 60).substr(1),
          [offset](client::WallSeconds) { return offset; }};
}

bool has_same_periods(const holder::Once& job, client::WallSeconds start, client::WallSeconds end,
                      client::WallSeconds shift, const client::Zone& zone) {
  constexpr int kPeriodsCompared = 1000;
  const auto& here = job.schedule.value();
  const auto there = job.typed.zone.empty() ? client::Schedule::parse(job.typed.every, zone).value() : here;
  auto time = start;
  for (int compared = 0; compared < kPeriodsCompared && time <= end; ++compared) {
    const auto wanted = here.period_at(time), real = there.period_at(time + shift);
    if (real.begins != wanted.begins + shift * 1000 || real.ends != wanted.ends + shift * 1000) return false;
    time = wanted.ends / 1000;
  }
  return true;
}

}  // namespace

std::optional<WallAlignment> align_wall_clock(const sim::Scenario& scenario, client::WallSeconds now) {
  std::vector<const holder::Once*> jobs;
  sim::Calendar calendar;
  for (const auto& load : scenario.workload) {
    if (!load.tuning.script) continue;
    calendar = load.tuning.script->calendar;
    for (const auto* call : load.tuning.script->calls()) {
      if (call->job() != nullptr && call->job()->schedule) jobs.push_back(call->job());
    }
  }
  if (jobs.empty()) return WallAlignment{std::nullopt, 0, calendar.zone.name};
  const auto end = calendar.start + std::chrono::ceil<std::chrono::seconds>(scenario.timeline_ends()).count();
  for (auto start = now + 1; start <= now + kSecondsPerMinute; ++start) {
    const auto shift = start - calendar.start;
    std::vector<client::Zone> zones{calendar.zone};
    if (shift % kSecondsPerMinute == 0)
      zones.push_back(zone_with_offset(calendar.zone.offset(calendar.start) - shift));
    for (const auto& zone : zones) {
      const auto fits = [&](const holder::Once* job) {
        return has_same_periods(*job, calendar.start, end, shift, zone);
      };
      if (std::ranges::all_of(jobs, fits)) return WallAlignment{start, shift, zone.name};
    }
  }
  return std::nullopt;
}

}  // namespace real
