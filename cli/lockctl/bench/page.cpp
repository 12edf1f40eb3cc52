#include "cli/lockctl/bench/page.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <optional>
#include <utility>

#include "cli/common/markup.hpp"
#include "cli/common/page_style.hpp"
#include "cli/common/percentile.hpp"
#include "cli/common/svg.hpp"
#include "cli/common/version.hpp"

namespace lockctl {
namespace {

constexpr int kLeft = 56;
constexpr int kWidth = 900;
constexpr int kHeight = 180;
constexpr int kTop = 20;
constexpr double kRoundingError = 1e-6;

constexpr const char* kStyle = R"css(svg { font: 12px system-ui, sans-serif; fill: var(--ink); }
svg polyline { stroke-width: 2; stroke-linecap: round; stroke-linejoin: round; }
svg .high { stroke: var(--violation); } text.value { text-anchor: end; } text.time { text-anchor: middle; }
table { margin-top: 1.5rem; } th { color: var(--soft); padding-left: 0; white-space: nowrap; }
td { overflow-wrap: anywhere; }
rect.leaderless { fill: var(--violation); opacity: .18; } rect.unknown { fill: var(--soft); opacity: .15; }
rect.stall { fill: #f2c94c; opacity: .35; }
line.change { stroke: var(--inconclusive); stroke-width: 2; }
line.grid { stroke: var(--line); } .picture { min-width: 44rem; }
b.p50 { color: var(--mark); } b.p99 { color: var(--violation); }
)css";

std::string number(double value) {
  char text[32];
  std::snprintf(text, sizeof text, "%.10g", value);
  return text;
}

// Returns the smallest of 1, 2 or 5 times a power of ten that divides `range` into at most `steps_max` steps.
double round_step(double range, int steps_max) {
  const double least = range / steps_max;
  // This file avoids libm, which every command would otherwise have to load.
  double power = 1;
  while (power < least) power *= 10;
  while (power > least && least > 0) power /= 10;
  for (const double factor : {1.0, 2.0, 5.0}) {
    if (factor * power >= least * (1 - kRoundingError)) return factor * power;
  }
  return 10 * power;
}

int nearest_pixel(double position) {
  return static_cast<int>(2 * position + 1) / 2;
}

struct Line {
  std::string classes;
  std::vector<std::optional<double>> values;  // one per slot; nullopt leaves a gap
};

class Chart {
 public:
  Chart(const Course& course, std::size_t slots)
      : began_(course.began()), length_(course.slot() * slots), stalls_(course.stalls()) {}

  std::string draw(const std::vector<Line>& lines, const std::vector<LeaderWatch::Leader>& leaders,
                   const std::string& label) const {
    double maximum = 0;
    for (const auto& line : lines)
      maximum = std::max(maximum, std::ranges::max_element(line.values)->value_or(0));
    if (maximum <= 0) maximum = 1;
    const double step = round_step(maximum, 5);
    const int steps = static_cast<int>(std::ceil(maximum / step - kRoundingError));
    std::string text = shade_stalls() + shade(leaders) + time_axis();
    for (int i = 0; i <= steps; ++i) {
      const auto y = kTop + kHeight - kHeight * i / steps;
      text += cli::svg::line(kLeft, y, kLeft + kWidth, y, "grid") +
              cli::svg::text(kLeft - 8, y + 4, "value", number(step * i));
    }
    for (const auto& line : lines) text += curves(line, step * steps);
    return "<div class=\"wide\"><svg class=\"picture\" viewBox=\"0 0 980 222\" role=\"img\" aria-label=\"" +
           cli::markup(label) + "\">" + text + "</svg></div>\n";
  }

 private:
  std::string time_axis() const {
    const auto seconds = std::chrono::duration<double>(length_).count();
    const double step = round_step(seconds, 10);
    std::string text;
    for (int i = 0; i <= static_cast<int>(seconds / step + kRoundingError); ++i) {
      const auto at = kLeft + nearest_pixel(kWidth * step * i / seconds);
      text += cli::svg::line(at, kTop + kHeight, at, kTop + kHeight + 4, "grid") +
              cli::svg::text(at, kTop + kHeight + 18, "time", number(step * i) + " s");
    }
    return text;
  }
  static std::string curves(const Line& line, double top) {
    std::string text;
    std::vector<std::pair<int, int>> points;
    const auto slots = static_cast<int>(line.values.size());
    const auto end_curve = [&] {
      // A line from a point to itself is drawn as a dot.
      if (points.size() == 1) points.push_back(points.front());
      if (!points.empty()) text += cli::svg::curve(std::exchange(points, {}), line.classes);
    };
    for (int i = 0; const auto& value : line.values) {
      const auto at = kLeft + kWidth * (2 * i++ + 1) / (2 * slots);
      if (value) {
        points.emplace_back(at, kTop + kHeight - nearest_pixel(*value / top * kHeight));
      } else {
        end_curve();
      }
    }
    end_curve();
    return text;
  }
  int x(base::Instant at) const {
    return kLeft + static_cast<int>(std::clamp(std::chrono::duration<double>(at - began_) /
                                                   std::chrono::duration<double>(length_),
                                               0.0, 1.0) *
                                    kWidth);
  }
  // Shades the periods in which no operation finished. A follower may name a leader throughout one.
  std::string shade_stalls() const {
    std::string text;
    for (const auto& [from, length] : stalls_) {
      const auto millis = std::chrono::duration_cast<std::chrono::milliseconds>(length).count();
      text += cli::svg::rect({x(from), kTop, std::max(3, x(from + length) - x(from)), kHeight}, "stall",
                             "no operation finished for " + std::to_string(millis) + " ms");
    }
    return text;
  }
  // Shades the periods without a known leader and marks each change of leader.
  std::string shade(const std::vector<LeaderWatch::Leader>& leaders) const {
    std::string text;
    std::uint64_t term = 0;  // of the last known leader
    for (std::size_t i = 0; i < leaders.size(); ++i) {
      const auto from = x(leaders[i].from);
      const auto to = i + 1 < leaders.size() ? x(leaders[i + 1].from) : kLeft + kWidth;
      const auto& view = leaders[i].view;
      const bool is_known = view.kind == LeaderView::Kind::known,
                 is_none = view.kind == LeaderView::Kind::none;
      const bool has_changed = is_known && term != 0 && term != view.term;
      if (is_known) term = view.term;
      if (to == kLeft) continue;
      const auto title = is_known  ? "leader " + view.name + ", term " + std::to_string(view.term)
                         : is_none ? "no leader"
                                   : "leader unknown";
      if (!is_known)
        text += cli::svg::rect({from, kTop, to - from, kHeight}, is_none ? "leaderless" : "unknown", title);
      if (has_changed && from > kLeft)
        text += cli::svg::line(from, kTop, from, kTop + kHeight, "change", title);
      if (to - from > cli::svg::width_of(title)) text += cli::svg::text(from + 4, 14, "leader", title);
    }
    return text;
  }

  base::Instant began_;
  base::Duration length_;
  std::vector<Course::Stall> stalls_;
};

std::string framed(const std::string& title, const std::string& body) {
  return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
         "<meta name=\"color-scheme\" content=\"light dark\">\n<title>" +
         cli::markup(title) + "</title>\n<style>\n" + cli::kPageStyle + kStyle +
         "</style>\n</head>\n<body>\n<main>\n<h1>" + cli::markup(title) + "</h1>\n" + body + "<footer>" +
         cli::version_line("lockctl") + "</footer>\n</main>\n</body>\n</html>\n";
}

}  // namespace

std::string page_without_result(const std::string& why) {
  return framed("lockctl bench: no result", "<p>" + cli::markup(why) + "</p>\n");
}

std::string bench_page(const std::string& title, const std::vector<Measurement>& measurements,
                       const std::vector<Measurement>& setup, Course& course,
                       const std::vector<LeaderWatch::Leader>& leaders) {
  Line per_second{"", {}};
  Line p50{"", {}};
  Line p99{"high", {}};
  const auto slot_s = std::chrono::duration<double>(course.slot()).count();
  for (auto& slot : course.slots()) {
    slot.sort();
    per_second.values.emplace_back(static_cast<double>(slot.count()) / slot_s);
    p50.values.push_back(slot.count() ? std::optional(cli::percentile(slot.kept(), 50) / 1000)
                                      : std::nullopt);
    p99.values.push_back(slot.count() ? std::optional(cli::percentile(slot.kept(), 99) / 1000)
                                      : std::nullopt);
  }
  const Chart chart(course, course.slots().size());
  std::string head;
  for (const auto& [value, what] : measurements)
    head += "<div class=\"figure\"><b>" + cli::markup(value) + "</b><span>" + cli::markup(what) +
            "</span></div>\n";
  head += "</div>\n<table>\n";
  for (const auto& [value, what] : setup)
    head += "<tr><th>" + cli::markup(what) + "</th><td>" + cli::markup(value) + "</td></tr>\n";
  return framed(
      title,
      "<div class=\"figures\">\n" + head + "</table>\n<h2>Throughput (operations per second)</h2>\n" +
          chart.draw({per_second}, leaders, "throughput over time") +
          "<h2>Latency (ms)</h2>\n<p><b class=\"p50\">Median (p50)</b> and <b class=\"p99\">p99</b></p>\n" +
          chart.draw({p50, p99}, leaders, "latency over time") +
          "<p>A vertical line marks a leader change. A yellow area marks a period in which no operation "
          "finished, "
          "a red one a period without a leader, and a gray one a period in which the servers above did not "
          "show "
          "the leader.</p>\n");
}

}  // namespace lockctl
