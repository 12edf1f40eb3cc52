#include "cli/raftsim/histories/history_view.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "cli/common/join.hpp"
#include "cli/common/markup.hpp"
#include "cli/common/short_names.hpp"
#include "cli/common/svg.hpp"
#include "cli/raftsim/histories/holds.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "core/base/plural.hpp"
#include "sim/check/citation.hpp"
#include "sim/check/excerpt.hpp"
#include "sim/check/history/drawing.hpp"

namespace raftsim {

namespace {

// Rows of bars, with their names to the left.
class HistoryLanes {
 public:
  struct Bar {
    int from;
    int to;
    std::string classes;
    std::string label;
    std::string title;
    std::size_t rank = 0;  // in the linearization; 0 if it has none
    int point = 0;         // where it takes effect
  };

  static constexpr std::size_t kLettersMax = 24;

  // Overlapping bars get rows of their own. `label` may replace a long name.
  void add(const std::string& name, std::vector<Bar> bars, const std::string& label = "") {
    std::ranges::stable_sort(bars, {}, &Bar::from);
    std::vector<int> ends;
    for (const auto& bar : bars) {
      auto row = std::ranges::find_if(ends, [&](int end) { return end <= bar.from; });
      if (row == ends.end()) row = ends.insert(row, 0);
      *row = bar.to;
      const auto y = height_ + static_cast<int>(row - ends.begin()) * kRow;
      bars_ += cli::svg::bar({bar.from, y + 2, std::max(3, bar.to - bar.from), kRow - 4}, bar.classes,
                             bar.label, bar.title);
      if (bar.rank > 0) points_[bar.rank] = {bar.point, y + kRow - 2};
    }
    if (bars.empty()) return;
    const auto& shown = label.empty() ? name : label;
    const auto width = cli::svg::width_of(shown) + 8;
    names_ += cli::svg::bar({0, height_ + 2, width, kRow - 4}, "name started", shown, name);
    names_width_ = std::max(names_width_, width);
    height_ += static_cast<int>(ends.size()) * kRow + 4;
  }

  // Shades the part that the page scrolls to.
  void shade(int from, int to) { bars_ += cli::svg::rect({from, 0, to - from, height_}, "focus"); }

  std::string html(int width, const std::string& description) const {
    const auto size = [&](int its_width) {
      return " width=\"" + std::to_string(its_width) + "\" height=\"" + std::to_string(height_) + "\"";
    };
    std::vector<std::pair<int, int>> path;
    std::string marks;
    for (const auto& [rank, point] : points_) {
      path.push_back(point);
      marks +=
          cli::svg::rect({point.first - 3, point.second - 3, 7, 7}, "point", "step " + std::to_string(rank));
    }
    return "<div class=\"picture\"><svg" + size(names_width_) + " aria-hidden=\"true\">" + names_ +
           "</svg><div class=\"scroll\" tabindex=\"0\"><svg" + size(width + 4) +
           " role=\"img\" aria-label=\"" + description + "\">" + bars_ + cli::svg::curve(path, "order") +
           marks + "</svg></div></div>\n";
  }

 private:
  static constexpr int kRow = 26;

  std::string names_;
  std::string bars_;
  std::map<std::size_t, std::pair<int, int>> points_;  // by rank
  int names_width_ = 0;
  int height_ = 0;
};

// The axis of a timeline counts the distinct moments, so that no difference of times can overflow. Each has
// places for the calls, then for the points of the linearization, and then for the returns.
class Ranks {
 public:
  // Requires sorted moments.
  Ranks(std::vector<std::int64_t> moments, std::int64_t points)
      : moments_(std::move(moments)), places_(points + 2) {}

  const std::vector<std::int64_t>& moments() const { return moments_; }
  sim::Time end() const { return sim::Time(std::ssize(moments_) * places_); }
  sim::Time of(std::int64_t at) const {
    return sim::Time((std::ranges::lower_bound(moments_, at) - moments_.begin()) * places_);
  }
  sim::Time end_of(const ::check::Operation& call) const {
    return call.end ? of(*call.end) + sim::Time(places_ - 1) : end();
  }
  std::pair<sim::Time, sim::Time> period_of(const HistoryHold& hold) const {
    const auto from = end_of(*hold.acquisition);
    return {from, std::max(from, hold.until ? of(*hold.until) : end())};
  }

 private:
  std::vector<std::int64_t> moments_;
  std::int64_t places_;
};

class ExcerptView {
 public:
  // Requires an excerpt with calls.
  ExcerptView(const ::check::Recording& recording, const ::check::Excerpt& excerpt, ::check::Labels& labels,
              std::vector<HistoryHold> holds)
      : context_(recording),
        excerpt_(excerpt),
        labels_(labels),
        holds_(std::move(holds)),
        from_(excerpt.calls.front().operation.start),
        to_(from_) {
    for (const auto& call : excerpt.calls) {
      to_ = std::max(to_, call.operation.end.value_or(call.operation.start));
      operations_.push_back(call.operation);
      if (call.rank > 0) ordered_.push_back(&call);
      if (call.role == Role::conflicting) conflict_.push_back(&call);
    }
    std::ranges::sort(ordered_, {}, &Call::rank);
    std::erase_if(holds_, [&](const HistoryHold& hold) { return acquisition_of(hold) == nullptr; });
    find_wrong_holds();
  }

  std::string html() {
    return state_before_violation() + legend() + timeline() + table("Conflicting operations", conflict_) +
           table(conflict_.empty() ? "Linearization" : "A valid order up to the violation", ordered_) +
           (conflict_.empty() ? "" : faults());
  }

 private:
  using Call = ::check::Excerpt::Call;
  using Role = Call::Role;
  static constexpr int kWidth = 900, kHoldWidthMin = 110;

  std::string moment(std::int64_t at) const { return labels_.moment(at); }
  // Returns null if the excerpt lacks that call.
  const Call* acquisition_of(const HistoryHold& hold) const {
    const auto& wanted = *hold.acquisition;
    const auto call = std::ranges::find_if(excerpt_.calls, [&](const Call& one) {
      return one.operation.client == wanted.client && one.operation.start == wanted.start &&
             one.operation.op.index() == wanted.op.index();
    });
    return call == excerpt_.calls.end() ? nullptr : &*call;
  }
  // The conflict has only the calls that prove the violation, but more holders may have joined them.
  void find_wrong_holds() {
    if (conflict_.empty()) return;
    std::int64_t violated = from_;
    for (const auto* call : conflict_) violated = std::max(violated, call->operation.end.value_or(from_));
    for (const auto& hold : holds_) {
      if (acquisition_of(hold)->role == Role::conflicting) wrong_.insert(hold.acquisition);
      if (*hold.acquisition->end < violated) continue;
      for (const auto* excess : excess_holds(holds_, *hold.acquisition->end)) wrong_.insert(excess);
    }
  }
  static bool is_expiry(const ::check::Operation& operation) {
    return holds_alternative<::check::Expire>(operation.op);
  }

  std::string labelled(const std::string& text) { return labels_.relabel(text, operations_); }
  static std::string reply_of(const Call& call) {
    return call.role == Role::failed ? "failed" : reply_text(call.operation);
  }
  std::string label(const Call& call) {
    return labelled(request_text(call.operation)) + (is_expiry(call.operation) ? "" : ": " + reply_of(call));
  }

  std::string state_before_violation() {
    if (excerpt_.states.empty()) return "";
    const auto call_text = [&](const ::check::Operation& operation) {
      return labels_.client(operation.client) + "'s " + labelled(request_text(operation));
    };
    const auto& change = excerpt_.last_change;
    const auto text = "When " + call_text(*excerpt_.stuck) + " returned " + reply_text(*excerpt_.stuck) +
                      " at " + moment(*excerpt_.stuck->end) + ", the state " +
                      (excerpt_.states.size() == 1 ? "was: " : "could be: ") +
                      labelled(cli::join(excerpt_.states, ", or ")) +
                      (change && excerpt_.states.size() == 1
                           ? ", since " + call_text(*change) +
                                 (is_expiry(*change) ? " at " : " that was sent at ") + moment(change->start)
                           : "");
    return "<p>" + cli::markup(text) + ".</p>\n";
  }

  std::string legend() const {
    return std::string("<p class=\"key\">Time runs left to right and is not to scale. ") +
           (conflict_.empty() ? "" : "<b class=\"conflict\">conflicting operations</b> ") +
           (context_.faults.empty() ? "" : "<b class=\"fault\">fault</b> ") +
           (holds_.empty() ? "" : "A hold lasts from the reply to an acquisition until a release is sent. ") +
           (wrong_.empty() ? "" : "The holds of a violation are red. ") +
           "A faint call has failed, and a dashed one got no reply. " +
           (excerpt_.has_order  ? "The line joins the points at which the calls take effect."
            : conflict_.empty() ? "No linearization is drawn for this model, or for a history this hard."
                                : "") +
           (excerpt_.omitted == 0 ? ""
                                  : " Not shown: " + base::count_of(excerpt_.omitted, "more call") + ".") +
           "</p>\n";
  }

  // `x` maps a time to a pixel.
  std::vector<HistoryLanes::Bar> fault_bars(std::int64_t from, std::int64_t to, const auto& x) const {
    std::vector<HistoryLanes::Bar> bars;
    for (const auto& fault : context_.faults) {
      if (fault.from > to || fault.to.value_or(to) < from) continue;
      bars.push_back(
          {x(fault.from), x(fault.to.value_or(to)), "fault", fault.what,
           fault.what + " from " + moment(fault.from) + " to " + (fault.to ? moment(*fault.to) : "the end")});
    }
    return bars;
  }

  // `left` and `right` are pixels.
  HistoryLanes::Bar hold_bar(const HistoryHold& hold, int left, int right) {
    const auto& acquisition = *hold.acquisition;
    const auto label = "holds " + (excerpt_.key.empty() ? "the lock" : excerpt_.key);
    return {left, right, wrong_.contains(&acquisition) ? "hold wrong" : "hold granted hue1", label,
            labels_.client(acquisition.client) + " " + label + " from " + moment(*acquisition.end) +
                (hold.until ? " to " + moment(*hold.until) : " to the end")};
  }

  // The key is the length of the name and the name, so that numbers are in their order.
  using ClientBars = std::map<std::pair<std::size_t, std::string>, std::vector<HistoryLanes::Bar>>;
  static void add_clients(const ClientBars& clients, HistoryLanes& lanes) {
    const std::string prefix = "client ";
    std::set<std::string> names;
    for (const auto& [client, bars] : clients) names.insert(client.second.substr(prefix.size()));
    const cli::ShortNames short_names(names);
    for (const auto& [client, bars] : clients) {
      lanes.add(client.second, bars,
                prefix + short_names.fit(client.second.substr(prefix.size()),
                                         HistoryLanes::kLettersMax - prefix.size()));
    }
  }

  std::vector<std::int64_t> drawn_moments() const {
    std::vector<std::int64_t> moments{to_};
    for (const auto& operation : operations_)
      moments.insert(moments.end(), {operation.start, operation.end.value_or(to_)});
    for (const auto& fault : context_.faults)
      moments.insert(moments.end(), {fault.from, fault.to.value_or(to_)});
    std::erase_if(moments, [&](std::int64_t at) { return at < from_ || at > to_; });
    std::ranges::sort(moments);
    return moments;
  }

  // Each hold is wide enough to be seen, and in a violation so is each overlap of two.
  void make_room_for_holds(const Ranks& ranks, TimeAxis& axis) const {
    for (const auto& hold : holds_) {
      for (const auto& other : holds_) {
        const auto a = ranks.period_of(hold), b = ranks.period_of(other);
        if (&hold == &other || !conflict_.empty())
          axis.add(std::max(a.first, b.first), std::min(a.second, b.second), kHoldWidthMin);
      }
    }
  }

  // Shades the period that the first wrong hold shares with the following ones.
  void shade_overlap(const Ranks& ranks, const TimeAxis& axis, HistoryLanes& lanes) const {
    sim::Time from(0), until = ranks.end();
    int count = 0;
    for (const auto& hold : holds_) {
      const auto [begin, end] = ranks.period_of(hold);
      if (!wrong_.contains(hold.acquisition) || begin >= until) continue;
      from = begin;
      until = std::min(until, end);
      ++count;
    }
    if (count > 1) lanes.shade(axis.x(from), axis.x(until));
  }

  std::string timeline() {
    const Ranks ranks(drawn_moments(), std::ssize(ordered_));
    TimeAxis axis(sim::Time(0), ranks.end());
    for (const auto at : ranks.moments()) axis.add(ranks.of(at));
    for (const auto& call : excerpt_.calls)
      axis.add(ranks.of(call.operation.start), ranks.end_of(call.operation),
               std::min(400, cli::svg::width_of(label(call))));
    make_room_for_holds(ranks, axis);
    std::map<const Call*, sim::Time> points;
    sim::Time point(0);
    for (const auto* call : ordered_) {
      const auto before = std::max(point, ranks.of(call->operation.start));
      point = points[call] = before + sim::Time(1);
      axis.add(before, point, 10);
    }
    // A violation is not stretched, so that as much of it as possible fits on a screen.
    axis.lay(conflict_.empty() ? kWidth : 0);
    HistoryLanes lanes;
    lanes.add("faults", fault_bars(from_, to_, [&](std::int64_t at) { return axis.x(ranks.of(at)); }));
    ClientBars by_client;
    for (const auto& hold : holds_) {
      const auto name = labels_.client(hold.acquisition->client);
      const auto [from, until] = ranks.period_of(hold);
      by_client[{name.size(), name}].push_back(hold_bar(hold, axis.x(from), axis.x(until)));
    }
    for (const auto& call : excerpt_.calls) {
      const auto& operation = call.operation;
      const auto name = labels_.client(operation.client);
      const auto* classes = call.role == Role::conflicting ? "conflict"
                            : call.role == Role::failed    ? "asked failed"
                            : operation.end                ? "asked"
                                                           : "asked open";
      by_client[{name.size(), name}].push_back(
          {axis.x(ranks.of(operation.start)), axis.x(ranks.end_of(operation)), classes, label(call),
           label(call) + (is_expiry(operation) ? ", from " : ", sent at ") + moment(operation.start) +
               (call.state.empty() ? "" : "; then: " + labelled(call.state)),
           call.rank, axis.x(points[&call])});
    }
    add_clients(by_client, lanes);
    shade_overlap(ranks, axis, lanes);
    return lanes.html(axis.width(), "timeline of the calls");
  }

  std::string table(const std::string& title, const std::vector<const Call*>& calls) {
    constexpr std::size_t kOpenMax = 40;
    if (calls.empty()) return "";
    const bool is_order = &calls == &ordered_;
    const auto cell = [](const std::string& text) { return "<td>" + cli::markup(text) + "</td>"; };
    std::string rows;
    for (const auto* call : calls) {
      const auto& operation = call->operation;
      // A moment may name the line already.
      const auto line = labels_.source(operation);
      const auto source = moment(operation.start).find(line) == std::string::npos ? line : "";
      rows += std::string(is_order ? "<tr>" + cell(std::to_string(call->rank)) : "<tr class=\"conflict\">") +
              "<th scope=\"row\">" +
              cli::markup(labels_.client(operation.client) + (source.empty() ? "" : ", " + source)) +
              "</th>" +
              cell((operation.key.empty() || is_order ? "" : operation.key + ": ") +
                   labelled(request_text(operation))) +
              cell(moment(operation.start)) + cell(reply_of(*call)) +
              cell(operation.end ? moment(*operation.end) : "never") +
              (is_order ? cell(labelled(call->state)) : "") + "</tr>\n";
    }
    return std::string(calls.size() <= kOpenMax ? "<details open=\"open\">" : "<details>") + "<summary>" +
           title + "</summary><div class=\"wide\"><table><thead><tr>" + (is_order ? "<th>step</th>" : "") +
           "<th></th><th>request</th><th>sent</th><th>reply</th><th>received</th>" +
           (is_order ? "<th>state afterwards</th>" : "") + "</tr></thead>\n<tbody>" + rows +
           "</tbody></table></div></details>\n";
  }

  std::string faults() const {
    if (context_.faults.empty()) return "";
    const auto x = [&](std::int64_t at) { return static_cast<int>(at * kWidth / context_.last_position); };
    HistoryLanes lanes;
    lanes.add("faults", fault_bars(0, context_.last_position, x));
    lanes.add("conflict",
              {{x(from_), x(to_), "conflict", "", "from " + moment(from_) + " to " + moment(to_)}});
    std::string rows;
    for (const auto& fault : context_.faults) {
      rows += "<tr><th scope=\"row\">" + cli::markup(fault.what) + "</th><td>" +
              cli::markup(moment(fault.from)) + "</td><td>" +
              (fault.to ? cli::markup(moment(*fault.to)) : "the end") + "</td></tr>\n";
    }
    return "<h4>Faults in the whole history</h4>\n" + lanes.html(kWidth, "timeline of the whole history") +
           "<details><summary>All fault periods</summary><div class=\"wide\"><table><thead><tr><th></th>"
           "<th>from</th><th>to</th></tr></thead>\n<tbody>" +
           rows + "</tbody></table></div></details>\n";
  }

  const ::check::Recording& context_;
  const ::check::Excerpt& excerpt_;
  ::check::Labels& labels_;
  std::vector<HistoryHold> holds_;
  std::set<const ::check::Operation*> wrong_;  // the acquisitions of the holds that are drawn in red
  ::check::History operations_;
  std::vector<const Call*> ordered_, conflict_;
  // The period that the drawn operations cover.
  std::int64_t from_;
  std::int64_t to_;
};

}  // namespace

std::string history_html(::check::Recording recording, const ::check::Report& report) {
  const bool is_violation = report.counterexample.has_value();
  const auto ignored = ::check::ignored_line(recording);
  ::check::assume(recording, report.reading);
  ::check::Labels labels(recording, is_violation ? report.counterexample->core : ::check::History());
  const bool anyone_releases = ::check::model_under(recording, report.reading) == ::check::Model::mutex;
  const auto excerpts = ::check::excerpts_of(recording, report);
  auto html =
      is_violation && ignored && !excerpts.keys.empty() ? "<p>" + cli::markup(*ignored) + "</p>\n" : "";
  for (const auto& excerpt : excerpts.keys) {
    if (!is_violation && !excerpt.key.empty()) html += "<h4>" + cli::markup(excerpt.key) + "</h4>\n";
    html += ExcerptView(recording, excerpt, labels, holds_of(recording.history, excerpt.key, anyone_releases))
                .html();
  }
  if (excerpts.omitted_keys > 0)
    html += "<p class=\"key\">Not shown: " + base::count_of(excerpts.omitted_keys, "more key") + ".</p>\n";
  return html;
}

}  // namespace raftsim
