#include "cli/lockctl/bench/page.hpp"

#include <algorithm>
#include <cstdio>

#include "cli/common/markup.hpp"
#include "cli/common/page_style.hpp"
#include "cli/common/percentile.hpp"
#include "cli/common/svg.hpp"

namespace lockctl {
namespace {

constexpr int kLeft = 56;
constexpr int kWidth = 900;
constexpr int kHeight = 180;
constexpr int kTop = 20;

constexpr const char* kStyle = R"css(svg { font: 12px system-ui, sans-serif; fill: var(--ink); }
svg polyline { stroke-width: 2; } svg .high { stroke: var(--violation); }
rect.leaderless { fill: var(--violation); opacity: .18; }
line.change { stroke: var(--inconclusive); stroke-width: 2; }
line.grid { stroke: var(--line); } .picture { min-width: 44rem; }
b.p50 { color: var(--mark); } b.p99 { color: var(--violation); }
)css";

std::string number(double value) {
  char text[32];
  std::snprintf(text, sizeof text, value < 10 ? "%.2f" : "%.0f", value);
  return text;
}

struct Line {
  std::string classes;
  std::vector<double> values;  // one per slot
};

class Chart {
 public:
  Chart(const Course& course, std::size_t slots) : began_(course.began()), length_(course.slot() * slots) {}

  std::string draw(const std::vector<Line>& lines, const std::vector<LeaderWatch::Leader>& leaders,
                   const std::string& label) const {
    double maximum = 0;
    for (const auto& line : lines) maximum = std::max(maximum, *std::ranges::max_element(line.values));
    std::string text = shade(leaders);
    constexpr int kSteps = 4;
    for (int step = 0; step <= kSteps; ++step) {
      const auto y = kTop + kHeight - kHeight * step / kSteps;
      text += cli::svg::line(kLeft, y, kLeft + kWidth, y, "grid") +
              cli::svg::text(2, y + 4, "value", number(maximum * step / kSteps));
      const auto seconds = std::chrono::duration<double>(length_).count() * step / kSteps;
      text += cli::svg::text(kLeft + kWidth * step / kSteps - 12, kTop + kHeight + 16, "value",
                             number(seconds) + "s");
    }
    for (const auto& line : lines) {
      std::vector<std::pair<int, int>> points;
      for (std::size_t i = 0; i < line.values.size(); ++i) {
        const auto x =
            kLeft + kWidth * static_cast<int>(2 * i + 1) / static_cast<int>(2 * line.values.size());
        points.emplace_back(
            x, kTop + kHeight - static_cast<int>(line.values[i] / std::max(maximum, 1e-9) * kHeight));
      }
      text += cli::svg::curve(points, line.classes);
    }
    return "<div class=\"wide\"><svg class=\"picture\" viewBox=\"0 0 980 222\" role=\"img\" aria-label=\"" +
           cli::markup(label) + "\">" + text + "</svg></div>\n";
  }

 private:
  int x(base::Instant at) const {
    return kLeft + static_cast<int>(std::clamp(std::chrono::duration<double>(at - began_) /
                                                   std::chrono::duration<double>(length_),
                                               0.0, 1.0) *
                                    kWidth);
  }
  // Shades the periods without a leader and marks each change of leader.
  std::string shade(const std::vector<LeaderWatch::Leader>& leaders) const {
    std::string text;
    for (std::size_t i = 0; i < leaders.size(); ++i) {
      const auto from = x(leaders[i].from);
      const auto to = i + 1 < leaders.size() ? x(leaders[i + 1].from) : kLeft + kWidth;
      if (to == kLeft) continue;
      const auto& endpoint = leaders[i].endpoint;
      if (endpoint.empty()) {
        text += cli::svg::rect({from, kTop, to - from, kHeight}, "leaderless", "no leader");
        continue;
      }
      const auto title = "leader " + endpoint + ", term " + std::to_string(leaders[i].term);
      if (from > kLeft) text += cli::svg::line(from, kTop, from, kTop + kHeight, "change", title);
      if (to - from > cli::svg::width_of(title)) text += cli::svg::text(from + 4, 14, "leader", title);
    }
    return text;
  }

  base::Instant began_;
  base::Duration length_;
};

}  // namespace

std::string bench_page(const std::string& title, const std::vector<Measurement>& measurements, Course& course,
                       const std::vector<LeaderWatch::Leader>& leaders) {
  Line per_second{"", {}};
  Line p50{"", {}};
  Line p99{"high", {}};
  const auto slot_s = std::chrono::duration<double>(course.slot()).count();
  for (auto& slot : course.slots()) {
    slot.sort();
    per_second.values.push_back(static_cast<double>(slot.count()) / slot_s);
    p50.values.push_back(slot.count() ? cli::percentile(slot.kept(), 50) / 1000 : 0);
    p99.values.push_back(slot.count() ? cli::percentile(slot.kept(), 99) / 1000 : 0);
  }
  const Chart chart(course, course.slots().size());
  std::string head;
  for (const auto& [value, what] : measurements)
    head += "<div class=\"figure\"><b>" + cli::markup(value) + "</b><span>" + cli::markup(what) +
            "</span></div>\n";
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
         "<meta name=\"color-scheme\" content=\"light dark\">\n<title>" +
         cli::markup(title) + "</title>\n<style>\n" + cli::kPageStyle + kStyle +
         "</style>\n</head>\n<body>\n<main>\n<h1>" + cli::markup(title) + "</h1>\n<div class=\"figures\">\n" +
         head + "</div>\n<h2>Throughput (operations per second)</h2>\n" +
         chart.draw({per_second}, leaders, "throughput over time") +
         "<h2>Latency (ms)</h2>\n<p><b class=\"p50\">Median (p50)</b> and <b class=\"p99\">p99</b></p>\n" +
         chart.draw({p50, p99}, leaders, "latency over time") +
         "<p>A vertical line marks a leader change. A shaded area marks a period without a leader.</p>\n"
         "<footer>lockctl " LOCKD_VERSION "</footer>\n</main>\n</body>\n</html>\n";
}

}  // namespace lockctl
