#include "cli/raftsim/page/overview.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "cli/common/svg.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "core/base/duration.hpp"

namespace raftsim {

namespace {

using sim::Time;
namespace svg = cli::svg;

constexpr int kLeft = 72, kPlotWidth = 880, kLaneRow = 20, kLaneBar = 16;
constexpr std::uint32_t kLanesMax = 16;
// Latencies are drawn from 1 ms to 100 s.
constexpr int kDecades = 5, kDecadeHeight = 26;

class OverviewDrawing {
 public:
  explicit OverviewDrawing(const sim::Overview& run) : run_(run), end_(std::max(run.record.end, Time(1))) {}

  std::string draw(std::optional<Time> failure) {
    draw_faults();
    draw_leaders();
    for (std::uint32_t i = 0; i < std::min(run_.clients, kLanesMax); ++i) draw_client(run_.machines + i);
    draw_latencies();
    if (failure)
      shapes_ += svg::line(x(*failure), kLaneRow, x(*failure), y_, "message culprit",
                           "failure at " + time_text(*failure));
    return "<svg class=\"overview\" viewBox=\"0 0 " + std::to_string(kLeft + kPlotWidth + 30) + " " +
           std::to_string(y_ + 8) + "\" role=\"img\" aria-label=\"the whole run\">" + ticks() + shapes_ +
           "</svg>";
  }

 private:
  int x(Time time) const {
    const auto share = static_cast<double>(std::min(time, end_).count()) / static_cast<double>(end_.count());
    return kLeft + static_cast<int>(share * kPlotWidth);
  }
  static std::string period(Time from, std::optional<Time> to) {
    return " from " + time_text(from) + (to ? " to " + time_text(*to) : " to the end");
  }

  std::string ticks() const {
    // These lead from 1 s to 2, 10 and 30 s, and on to 1, 2, 10 and 30 minutes.
    constexpr int kFactors[] = {2, 5, 3, 2};
    sim::Duration step =
        end_ < std::chrono::seconds(3) ? std::chrono::milliseconds(250) : std::chrono::seconds(1);
    for (int i = 0; end_ / step > 14; ++i) step *= kFactors[i % 4];
    std::string text;
    for (Time at(0); at <= end_; at += step)
      text += svg::line(x(at), kLaneRow - 4, x(at), y_, "tick") +
              svg::text(x(at), 12, "time", base::format_duration(at));
    return text;
  }

  void begin_lane(const std::string& name, std::size_t rows_max) {
    shapes_ += svg::line(0, y_ - 2, kLeft + kPlotWidth, y_ - 2, "edge") + svg::text(0, y_ + 12, "name", name);
    row_ends_.assign(rows_max, 0);
  }
  // Requires bars in the order of their beginnings. A bar is left out if it is hidden in every row.
  void add_bar(Time from, std::optional<Time> to, const std::string& classes, const std::string& label,
               const std::string& title) {
    const auto left = x(from), right = std::max(left + 2, x(to.value_or(end_)));
    auto row = std::ranges::find_if(row_ends_, [&](int end) { return end <= left + 2; });
    if (row == row_ends_.end()) row = std::ranges::min_element(row_ends_);
    if (*row >= right) return;
    *row = right;
    const auto y = y_ + static_cast<int>(row - row_ends_.begin()) * kLaneRow;
    shapes_ += svg::bar({left, y, right - left, kLaneBar}, classes, label, title);
  }
  void end_lane() {
    const auto rows = std::ranges::count_if(row_ends_, [](int end) { return end > 0; });
    y_ += std::max(1, static_cast<int>(rows)) * kLaneRow + 2;
  }

  void draw_faults() {
    begin_lane("faults", 6);
    for (const auto& fault : run_.faults) {
      if (fault.what == "heal") continue;
      add_bar(fault.from, fault.to.value_or(fault.from), "fault", fault.what,
              fault.what + (fault.to ? period(fault.from, fault.to) : " at " + time_text(fault.from)));
    }
    end_lane();
  }

  void draw_leaders() {
    begin_lane("leader", 3);
    for (const auto& [server, term, from, to] : run_.record.leaders) {
      const auto name = sim::Faults::name_of(server, run_.machines);
      add_bar(from, to, "leader hue" + std::to_string(server % 6), name,
              name + " leads in term " + std::to_string(term) + period(from, to));
    }
    end_lane();
  }

  void draw_client(sim::Place client) {
    const auto name = sim::Faults::name_of(client, run_.machines);
    begin_lane(name, 2);
    for (const auto& hold : run_.record.believed) {
      if (hold.client != client) continue;
      const auto hue = hues_.try_emplace(hold.name, hues_.size() % 6).first->second;
      add_bar(hold.from, hold.to, "granted hue" + std::to_string(hue), hold.name,
              name + " holds " + hold.name + " with token " + std::to_string(hold.token) +
                  period(hold.from, hold.to));
    }
    for (const auto& lost : run_.record.lost_leases) {
      if (lost.client != client) continue;
      shapes_ += svg::rect({x(lost.at) - 2, y_ - 1, 4, kLaneBar + 2}, "fails",
                           "the lease of " + name + " on " + lost.name + " expired at " + time_text(lost.at));
    }
    end_lane();
  }

  // Of the calls that fall on one point, only the first is drawn.
  void draw_latencies() {
    if (run_.operations.empty()) return;
    begin_lane("latency", 0);
    const auto top = y_ + kLaneRow, bottom = top + kDecades * kDecadeHeight;
    int line_y = bottom;
    for (const auto* label : {"1ms", "10ms", "100ms", "1s", "10s", "100s"}) {
      shapes_ += svg::line(kLeft, line_y, kLeft + kPlotWidth, line_y, "tick") +
                 svg::text(24, line_y + 4, "time", label);
      line_y -= kDecadeHeight;
    }
    std::set<std::tuple<int, int, bool>> drawn;
    for (const auto& call : run_.operations) {
      if (holds_alternative<check::Expire>(call.op)) continue;
      const auto millis = static_cast<double>(call.end.value_or(call.start) - call.start) / 1e6;
      const auto decades = std::min<double>(kDecades, std::log10(std::max(1.0, millis)));
      const auto left = x(Time(call.start));
      const auto y = call.end ? bottom - static_cast<int>(decades * kDecadeHeight) : y_ + 6;
      if (!drawn.emplace(left / 3, y / 3, call.queued.has_value()).second) continue;
      const auto* kind = !call.end ? "fails" : call.queued ? "call queued" : "call";
      shapes_ +=
          svg::rect({left - 1, y - 1, 4, 4}, kind,
                    call.key + ": " + check::name_of(call.op) +
                        period(Time(call.start), call.end ? std::optional(Time(*call.end)) : std::nullopt));
    }
    y_ = bottom + 4;
  }

  const sim::Overview& run_;
  Time end_;
  std::string shapes_;
  std::vector<int> row_ends_;                // of the current lane
  std::map<std::string, std::size_t> hues_;  // by the name of a lock
  int y_ = kLaneRow + 2;
};

}  // namespace

std::string overview_html(const sim::Overview& run, std::optional<Time> failure) {
  const auto hidden = run.clients > kLanesMax ? " The holds of " + std::to_string(run.clients - kLanesMax) +
                                                    " more clients are not shown."
                                              : "";
  return "<div class=\"wide\" tabindex=\"0\">" + OverviewDrawing(run).draw(failure) +
         "</div>\n<p class=\"key\">A client's bars are its holds, and a red mark is a lost lease. Each dot "
         "is a call "
         "at the time it was sent: orange if it waited for the lock, and red if it got no reply." +
         (failure ? " The red line is the failure." : "") + hidden + "</p>\n";
}

}  // namespace raftsim
