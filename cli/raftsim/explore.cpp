#include <algorithm>
#include <chrono>
#include <cstdio>
#include <string>
#include <unistd.h>

#include "cli/raftsim/interruption.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "core/base/parse_integer.hpp"
#include "sim/campaign/report.hpp"
#include "sim/explore/search.hpp"
#include "sim/explore/story.hpp"

namespace raftsim {

namespace {

using Clock = std::chrono::steady_clock;

std::string seconds(Clock::duration duration) {
  char text[32];
  std::snprintf(text, sizeof text, "%.1f s", std::chrono::duration<double>(duration).count());
  return text;
}

std::string per_second(std::uint64_t count, Clock::duration duration) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
  return sim::short_number(count * 1000 / static_cast<std::uint64_t>(std::max<std::int64_t>(ms, 1)));
}

void print_figures(const explore::Report& report, Clock::duration took) {
  print_out("%s, %s, depth %u, in %s (%s states/s, %zu MiB)\n",
            short_count_of(report.states, "state").c_str(),
            short_count_of(report.transitions, "transition").c_str(),
            report.depth, seconds(took).c_str(), per_second(report.states, took).c_str(), report.bytes >> 20);
  print_out("the Raft core ran %s: %s, %s\n",
            short_count_of(report.distinct_steps, "time").c_str(),
            short_count_of(report.distinct_servers, "distinct server state").c_str(),
            short_count_of(report.distinct_letters, "distinct message").c_str());
}

int inconclusive(const explore::Report& report, const char* why) {
  print_out("inconclusive: %s; no violation within %s; %s %s not expanded\n", why,
            count_of(report.depth, "step").c_str(), short_count_of(report.waiting, "state").c_str(),
            report.waiting == 1 ? "was" : "were");
  return kInconclusive;
}

int verdict(explore::World& world, const explore::Report& report) {
  switch (report.end) {
    case explore::End::searched:
      print_out("the whole state space within these limits was searched: no violation\n");
      return kPass;
    case explore::End::violation:
      for (const auto& line : explore::tell(world, report.path)) print_out("%s\n", line.c_str());
      print_out("violation after %s: %s\n", count_of(report.path.size(), "step").c_str(),
                report.violation->check.c_str());
      return kViolation;
    case explore::End::memory:
      return inconclusive(report, "memory limit reached (--memory)");
    case explore::End::depth:
      return inconclusive(report, "depth limit reached (--depth)");
    case explore::End::stopped:
      return inconclusive(report, interrupted() ? "interrupted" : "time limit reached (--budget)");
  }
  return kInternal;
}

// Nothing: it is neither a number nor `any`.
bool set_duplicates(explore::Bounds& bounds, const std::string& text) {
  bounds.any_duplicates = text == "any";
  if (bounds.any_duplicates) return true;
  const auto count = base::parse_integer<std::uint8_t>(text);
  if (count) bounds.duplicates = *count;
  return count.has_value();
}

}  // namespace

int explore(const ExploreAsked& asked) {
  explore::Bounds bounds = asked.bounds;
  if (!set_duplicates(bounds, asked.duplicates))
    return complain("--duplicates " + asked.duplicates + ": expected a number from 0 to 255, or any"), kUsage;
  const auto budget = base::parse_duration(asked.budget);
  if (!budget.ok()) return complain("--budget: " + budget.error()), kUsage;
  bounds.instant_disk = asked.disk == "instant";
  if (bounds.voters > bounds.servers) return complain("--voters must not exceed --servers"), kUsage;
  if (!asked.from.empty()) {
    if ((bounds.servers != 3 && bounds.servers != 5) || bounds.voters % bounds.servers != 0)
      return complain("--from figure-8 requires 3 or 5 servers, all of them voters"), kUsage;
    bounds.start = explore::figure_8(bounds.servers);
    unsigned newest = 0;
    for (const auto& server : bounds.start) newest = std::max(newest, server.term);
    if (bounds.terms < newest)
      return complain("--terms " + std::to_string(bounds.terms) + ": too low for --from " + asked.from +
                      ", which starts in term " + std::to_string(newest) + "; use at least that term"),
             kUsage;
  }
  bounds.memory_bytes = asked.memory_mib << 20;
  explore::World world(bounds);
  const auto start = Clock::now();
  auto shown = start;
  const bool terminal = isatty(STDERR_FILENO);
  const auto go_on = [&](const explore::Report& so_far) {
    const auto now = Clock::now();
    if (terminal && now - shown > std::chrono::milliseconds(200)) {
      shown = now;
      std::fprintf(stderr, "\r\033[Kdepth %u, %s, %zu MiB", so_far.depth,
                   short_count_of(so_far.states, "state").c_str(), so_far.bytes >> 20);
    }
    return now - start < budget.value() && !interrupted();
  };
  const Interruption interruption;
  const explore::Report report = explore::search(world, go_on);
  if (terminal) std::fprintf(stderr, "\r\033[K");
  const auto took = Clock::now() - start;
  const int code = verdict(world, report);
  print_figures(report, took);
  return code;
}

}  // namespace raftsim
