#include "cli/raftsim/page/overview.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "cli/common/short_names.hpp"
#include "cli/common/svg.hpp"
#include "cli/raftsim/page/client_marks.hpp"
#include "cli/raftsim/page/elections.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/selection.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "core/base/duration.hpp"

namespace raftsim {

namespace {

using sim::Time;
namespace svg = cli::svg;

constexpr int kLeft = 72, kPlotWidth = 880, kLaneRow = 20, kLaneBar = 16;
constexpr int kWholeWidth = kLeft + kPlotWidth + 30;
constexpr std::uint32_t kLanesMax = 16;
// Latencies are drawn from 1 ms to 100 s.
constexpr int kDecades = 5, kDecadeHeight = 26;

// A click on the shapes moves the player to a time within the range.
std::string clickable(Time from, Time until, const std::string& shapes) {
  return "<g data-from=\"" + std::to_string(from.count() / 1000) + "\" data-until=\"" +
         std::to_string(std::max(from, until).count() / 1000) + "\">" + shapes + "</g>";
}

std::set<std::string> held_names(const sim::Overview& run) {
  std::set<std::string> names;
  for (const auto& hold : run.record.believed) names.insert(hold.name);
  for (const auto& work : run.record.work) names.insert(work.name);
  return names;
}

class OverviewDrawing {
 public:
  explicit OverviewDrawing(const sim::Overview& run)
      : run_(run),
        end_(std::max(run.record.end, Time(1))),
        marks_(client_marks(run)),
        work_(work_by_hold(run.record)),
        locks_(held_names(run)) {}

  std::string draw(const std::optional<sim::TimeRange>& failure, const std::vector<sim::Place>& clients) {
    draw_faults();
    for (sim::Place server = 0; server < run_.machines; ++server) draw_server(server);
    for (const auto client : clients) draw_client(client);
    draw_missed_jobs();
    draw_latencies();
    draw_periods();
    // The player finds the ends of the time axis by the first of these lines, and moves the second.
    auto lines =
        svg::line(kLeft, y_, kLeft + kPlotWidth, y_, "edge span") + svg::line(0, kLaneRow - 4, 0, y_, "now");
    if (failure) lines += failure_line(*failure);
    const auto height = y_ + (failure ? kLaneRow : 8);
    // The vertical lines come first, so that they cover no bar and no label.
    return "<svg class=\"overview\" viewBox=\"0 0 " + std::to_string(kWholeWidth) + " " +
           std::to_string(height) + "\" role=\"img\" aria-label=\"the whole run\">" + ticks() + lines +
           shapes_ + marks_on_top() + "<g class=\"pinned\">" + svg::rect({0, 0, kLeft - 4, height}, "paper") +
           names_ + "</g></svg>";
  }

 private:
  int x(Time time) const {
    const auto share = static_cast<double>(std::min(time, end_).count()) / static_cast<double>(end_.count());
    return kLeft + static_cast<int>(share * kPlotWidth);
  }
  int bar_width(Time from, std::optional<Time> to) const {
    return std::max(2, x(to.value_or(end_)) - x(from));
  }
  static std::string period(Time from, std::optional<Time> to) {
    return " from " + time_text(from) + (to ? " to " + time_text(*to) : " to the end");
  }

  std::string ticks() const {
    // These lead from 1 s to 2, 10 and 30 s, and on to 1, 2, 10 and 30 minutes.
    constexpr int kFactors[] = {2, 5, 3, 2};
    constexpr int kTicksMax = 14;
    sim::Duration step(0);
    for (const int millis : {1, 2, 5, 10, 20, 50, 100, 250, 1000}) {
      step = std::chrono::milliseconds(millis);
      if (end_ / step <= kTicksMax) break;
    }
    for (int i = 0; end_ / step > kTicksMax; ++i) step *= kFactors[i % 4];
    std::string text;
    for (Time at(0); at <= end_; at += step)
      text += svg::line(x(at), kLaneRow - 4, x(at), y_, "tick") +
              svg::text(x(at), 12, "time", base::format_duration(at));
    return text;
  }

  std::string failure_line(const sim::TimeRange& failure) const {
    const auto left = x(failure.from), right = x(failure.until);
    return svg::rect({left, kLaneRow, right - left, y_ - kLaneRow}, "focus") +
           clickable(failure.until, failure.until,
                     svg::line(right, kLaneRow - 4, right, y_ + 4, "message culprit",
                               "failure at " + time_text(failure.until)) +
                         svg::text(right, y_ + 16, "verdict", "failure"));
  }

  // No bar or line hides a mark, and of two marks the one that was added first is on top.
  void add_mark(Time at, const std::string& shapes) { on_top_.push_back(clickable(at, at, shapes)); }
  std::string marks_on_top() const {
    return std::accumulate(on_top_.rbegin(), on_top_.rend(), std::string());
  }

  void begin_lane(const std::string& name, std::size_t rows_max) {
    shapes_ += svg::line(0, y_ - 2, kLeft + kPlotWidth, y_ - 2, "edge");
    names_ += svg::text(0, y_ + 12, "name", name);
    row_ends_.assign(rows_max, 0);
  }
  // Returns the top of a row for these pixels, or nullopt if they are hidden in every row. Requires bars in
  // the order of their beginnings.
  std::optional<int> take_row(int left, int right) {
    auto row = std::ranges::find_if(row_ends_, [&](int end) { return end <= left + 2; });
    if (row == row_ends_.end()) row = std::ranges::min_element(row_ends_);
    if (*row >= right) return std::nullopt;
    *row = right;
    return y_ + static_cast<int>(row - row_ends_.begin()) * kLaneRow;
  }
  void add_bar(Time from, std::optional<Time> to, const std::string& classes, const std::string& label,
               const std::string& title) {
    const auto left = x(from), width = bar_width(from, to);
    if (const auto y = take_row(left, left + width))
      shapes_ += clickable(from, to.value_or(end_) - std::chrono::microseconds(1),
                           svg::bar({left, *y, width, kLaneBar}, classes, label, title));
  }
  void end_lane() {
    const auto rows = std::ranges::count_if(row_ends_, [](int end) { return end > 0; });
    y_ += std::max(1, static_cast<int>(rows)) * kLaneRow + 2;
  }

  // Draws the label beside the bar.
  void add_short_fault(const sim::FaultBand& fault, const std::string& title) {
    const auto left = x(fault.from),
               right = left + std::max(6, bar_width(fault.from, fault.to.value_or(fault.from)));
    const auto width = svg::width_of(fault.what);
    const bool is_after = right + width <= kWholeWidth || left - width < kLeft;
    if (const auto y = is_after ? take_row(left, right + width) : take_row(left - width, right))
      shapes_ += clickable(fault.from, fault.from,
                           svg::rect({left, *y, right - left, kLaneBar}, "fault", title) +
                               svg::text(is_after ? right + 4 : left - 4, *y + 12,
                                         is_after ? "beside" : "beside before", fault.what));
  }

  void draw_faults() {
    constexpr std::size_t kRowsMax = 6;
    begin_lane("faults", kRowsMax);
    for (const auto& fault : run_.faults) {
      if (fault.what == "heal") continue;
      const auto to = fault.to.value_or(fault.from);
      const auto title =
          fault.what + (to > fault.from ? period(fault.from, to) : " at " + time_text(fault.from));
      if (run_.faults.size() <= kRowsMax && bar_width(fault.from, to) < svg::width_of(fault.what)) {
        add_short_fault(fault, title);
      } else {
        add_bar(fault.from, to, "fault", fault.what, title);
      }
    }
    end_lane();
  }

  void draw_server(sim::Place server) {
    const auto name = name_of(run_, server);
    begin_lane(name, 1);
    const sim::ServerState *shown = nullptr, *previous = nullptr;
    const auto end_bar = [&](std::optional<Time> to) {
      add_bar(shown->at, to, role_classes(*shown), role_text(*shown),
              name + ": " + role_text(*shown) + period(shown->at, to));
    };
    int last_vote = -kLeft;
    for (const auto& state : run_.record.roles) {
      if (state.server != server) continue;
      if (shown && role_text(*shown) != role_text(state)) end_bar(state.at), shown = nullptr;
      if (!shown) shown = &state;
      const bool votes = state.vote && previous && previous->part != sim::Part::down &&
                         (state.vote != previous->vote || state.term != previous->term);
      if (votes && std::exchange(last_vote, x(state.at)) != x(state.at))
        add_mark(state.at, svg::rect({x(state.at) - 2, y_ - 2, 5, 5}, "ballot",
                                     name + " votes for " + node_name(run_, *state.vote) + " in term " +
                                         std::to_string(state.term) + " at " + time_text(state.at)));
      if (state.overwritten)
        add_mark(
            state.at,
            svg::rect({x(state.at) - 2, y_ + kLaneBar - 5, 5, 7}, "fails",
                      name + " overwrites its entries " + std::to_string(state.overwritten->first) + " to " +
                          std::to_string(state.overwritten->last) + " at " + time_text(state.at)));
      previous = &state;
    }
    if (shown) end_bar(std::nullopt);
    end_lane();
  }

  // Returns the marks that are drawn below the lane of the client.
  std::vector<const ClientMark*> marks_below(sim::Place client) const {
    std::vector<const ClientMark*> marks;
    for (const auto& mark : marks_) {
      if (mark.client == client && mark.kind != ClientMark::Kind::lost_lease) marks.push_back(&mark);
    }
    return marks;
  }

  // Draws ticks below the lane. Bad marks get their labels first, and more rows for them.
  void draw_marks(const std::vector<const ClientMark*>& marks) {
    constexpr int kLabelHeight = 12;
    std::set<int> ticks;
    std::array<std::map<int, int>, 3> rows;  // the right end of each label, by its left end
    int height = 0;
    for (const auto* mark : marks) {
      const auto at = x(mark->at), width = svg::width_of(mark->label);
      const auto left = std::min(at - 1, kWholeWidth - width);
      std::string label;
      for (int row = 0; label.empty() && row < (mark->is_bad() ? std::ssize(rows) : 1); ++row) {
        auto& labels = rows[static_cast<std::size_t>(row)];
        const auto next = labels.lower_bound(left + width);
        if (next != labels.begin() && std::prev(next)->second > left) continue;
        labels[left] = left + width;
        label =
            svg::text(left, y_ + (row + 1) * kLabelHeight, mark->is_bad() ? "mark bad" : "mark", mark->label);
        height = std::max(height, (row + 1) * kLabelHeight + 6);
      }
      if (ticks.insert(at).second || !label.empty())
        add_mark(mark->at,
                 svg::rect({at - 1, y_ - 6, 3, 8}, mark->is_bad() ? "fails" : "exit", mark->text) + label);
    }
    y_ += height;
  }

  void draw_missed_jobs() {
    const auto marks = marks_below(sim::kNobody);
    if (marks.empty()) return;
    begin_lane("jobs", 0);
    y_ += 6;
    draw_marks(marks);
  }

  void draw_periods() {
    const auto& periods = run_.record.periods;
    if (periods.size() == 1 && periods[0].from == Time(0) && periods[0].until >= end_) return;
    begin_lane("slider", 1);
    for (const auto& [from, until] : periods)
      add_bar(from, until, "asked", "", "the slider covers the time" + period(from, std::min(until, end_)));
    end_lane();
  }

  void draw_client(sim::Place client) {
    const auto name = sim::Faults::name_of(client, run_.machines);
    begin_lane(name, 2);
    const bool works = std::ranges::count(work_, client, &sim::RecordedHold::client) > 0;
    for (const auto& hold : works ? work_ : run_.record.believed) {
      if (hold.client != client) continue;
      const auto hue = hues_.try_emplace(hold.name, hues_.size() % 6).first->second;
      const auto lock = locks_.fit(hold.name, svg::letters_in(bar_width(hold.from, hold.to)));
      add_bar(hold.from, hold.to, hold.token != 0 ? "granted hue" + std::to_string(hue) : "wrong",
              hold.token != 0 ? lock : "without " + lock,
              name + (works ? " works under " : " holds ") + hold.name +
                  (hold.token != 0 ? " with token " + std::to_string(hold.token) : " without the lock") +
                  period(hold.from, hold.to));
    }
    for (const auto& mark : marks_) {
      if (mark.client == client && mark.kind == ClientMark::Kind::lost_lease)
        add_mark(mark.at, svg::rect({x(mark.at) - 2, y_ - 1, 4, kLaneBar + 2}, "fails", mark.text));
    }
    end_lane();
    draw_marks(marks_below(client));
  }

  // Of the calls that fall on one point, only the first is drawn.
  void draw_latencies() {
    if (run_.operations.empty()) return;
    begin_lane("latency", 0);
    const auto top = y_ + kLaneRow + 4, bottom = top + kDecades * kDecadeHeight;
    int line_y = bottom;
    for (const auto* label : {"1ms", "10ms", "100ms", "1s", "10s", "100s"}) {
      shapes_ += svg::line(kLeft, line_y, kLeft + kPlotWidth, line_y, "tick");
      names_ += svg::text(24, line_y + 4, "time", label);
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
  std::vector<ClientMark> marks_;
  std::vector<sim::RecordedHold> work_;
  cli::ShortNames locks_;
  std::string names_;  // left of the time axis
  std::string shapes_;
  std::vector<std::string> on_top_;
  std::vector<int> row_ends_;                // of the current lane
  std::map<std::string, std::size_t> hues_;  // by the name of a lock
  int y_ = kLaneRow + 2;
};

}  // namespace

std::string overview_html(const sim::Overview& run, const std::optional<sim::TimeRange>& failure,
                          const std::vector<sim::Place>& involved) {
  const auto hidden = run.clients > kLanesMax
                          ? " Only the " + std::to_string(kLanesMax) + " most affected of " +
                                std::to_string(run.clients) + " clients are shown."
                          : "";
  return "<div class=\"wide\" tabindex=\"0\">" +
         OverviewDrawing(run).draw(failure, notable_clients(run, involved, kLanesMax)) +
         "</div>\n<p class=\"told\" aria-live=\"polite\">Click a bar or a mark for details.</p>\n"
         "<p class=\"key\">A server's bars are its roles, colored by term; a purple mark is a vote, and a "
         "red one an overwritten log. A client's bars are " +
         (run.record.work.empty() ? "its holds" : "its work under a lock, in red while it does not hold it") +
         ", and a red mark is a lost lease. Each dot is a call at the time it was sent: orange if it "
         "waited for the lock, and red if it got no reply." +
         (failure ? " The red line is the failure." : "") + hidden + "</p>\n" + elections_html(run);
}

}  // namespace raftsim
