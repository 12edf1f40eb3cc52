#include "cli/raftsim/histories/result_files.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "cli/common/markup.hpp"
#include "cli/common/svg.hpp"
#include "cli/raftsim/histories/checked_files.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/page/frame.hpp"
#include "cli/raftsim/page/names.hpp"
#include "cli/raftsim/page/time_axis.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/verbs.hpp"
#include "sim/check/history/drawing.hpp"

namespace raftsim {

namespace {

// The HTML report of `raftsim check`.

// Rows of bars, with their names to the left.
class HistoryLanes {
 public:
  struct Bar {
    int from;
    int to;
    std::string classes;
    std::string label;
    std::string title;
  };

  // Overlapping bars get rows of their own. Requires bars in the order of their beginnings.
  void add(const std::string& name, const std::vector<Bar>& bars) {
    std::vector<int> ends;
    for (const auto& bar : bars) {
      auto row = std::ranges::find_if(ends, [&](int end) { return end <= bar.from; });
      if (row == ends.end()) row = ends.insert(row, 0);
      *row = bar.to;
      const auto y = height_ + static_cast<int>(row - ends.begin()) * kRow;
      bars_ += cli::svg::bar({bar.from, y + 2, std::max(3, bar.to - bar.from), kRow - 4}, bar.classes,
                             bar.label, bar.title);
    }
    if (bars.empty()) return;
    names_ += cli::svg::text(0, height_ + 17, "name", name);
    names_width_ = std::max(names_width_, cli::svg::width_of(name) + 8);
    height_ += static_cast<int>(ends.size()) * kRow + 4;
  }

  std::string html(int width, const std::string& description) const {
    const auto size = [&](int its_width) {
      return " width=\"" + std::to_string(its_width) + "\" height=\"" + std::to_string(height_) + "\"";
    };
    return "<div class=\"picture\"><svg" + size(names_width_) + " aria-hidden=\"true\">" + names_ +
           "</svg><div class=\"scroll\" tabindex=\"0\"><svg" + size(width + 4) +
           " role=\"img\" aria-label=\"" + description + "\">" + bars_ + "</svg></div></div>\n";
  }

 private:
  static constexpr int kRow = 26;

  std::string names_;
  std::string bars_;
  int names_width_ = 90;
  int height_ = 0;
};

class ViolationView {
 public:
  explicit ViolationView(const CheckedFile& file)
      : context_(file.context),
        found_(*file.counterexample),
        core_(file.counterexample->core),
        drawn_(::check::drawn_part(core_)) {
    from_ = to_ = drawn_.front().start;
    for (const auto& operation : drawn_) {
      from_ = std::min(from_, operation.start);
      to_ = std::max(to_, operation.end.value_or(operation.start));
    }
  }

  std::string html() const {
    auto key = std::string("<p class=\"key\">Time runs left to right and is not to scale. ") +
               "<b class=\"conflict\">conflicting operations</b>" +
               (context_.faults.empty() ? "" : " · <b class=\"fault\">fault</b>");
    if (drawn_.size() < core_.size())
      key += " · " + std::to_string(core_.size() - drawn_.size()) + " earlier operations are not shown";
    return key + "</p>\n" + timeline() + operations() + faults();
  }

 private:
  static constexpr int kWidth = 900;

  // Returns text such as "120 (4.019714s)" for a position that has a recorded time.
  std::string moment(std::int64_t at) const {
    if (found_.has_relative_times) return ::check::seconds_text(at);
    const auto timed =
        std::ranges::lower_bound(context_.clock, at, {}, [](const auto& one) { return one.first; });
    const bool has_time = timed != context_.clock.end() && timed->first == at && timed->second >= 0;
    return ::check::moment_text(at) + (has_time ? " (" + time_text(sim::Time(timed->second)) + ")" : "");
  }

  static std::string label(const ::check::Operation& operation) {
    return request_text(operation) + ": " + reply_text(operation);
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

  std::string timeline() const {
    // The axis counts the distinct moments, so that no difference of times can overflow.
    std::vector<std::int64_t> moments{to_};
    for (const auto& operation : drawn_)
      moments.insert(moments.end(), {operation.start, operation.end.value_or(to_)});
    for (const auto& fault : context_.faults)
      moments.insert(moments.end(), {fault.from, fault.to.value_or(to_)});
    std::erase_if(moments, [&](std::int64_t at) { return at < from_ || at > to_; });
    std::ranges::sort(moments);
    const auto rank = [&](std::int64_t at) {
      return sim::Time(std::ranges::lower_bound(moments, at) - moments.begin());
    };
    const auto end_of = [&](const ::check::Operation& operation) {
      return operation.end ? rank(*operation.end) : sim::Time(std::ssize(moments));
    };
    TimeAxis axis(sim::Time(0), sim::Time(std::ssize(moments)));
    for (const auto at : moments) axis.add(rank(at));
    for (const auto& operation : drawn_)
      axis.add(rank(operation.start), end_of(operation), std::min(400, cli::svg::width_of(label(operation))));
    axis.lay(kWidth);
    HistoryLanes lanes;
    lanes.add("faults", fault_bars(from_, to_, [&](std::int64_t at) { return axis.x(rank(at)); }));
    std::map<std::uint64_t, std::vector<HistoryLanes::Bar>> by_client;
    for (const auto& operation : drawn_) {
      by_client[operation.client].push_back({axis.x(rank(operation.start)), axis.x(end_of(operation)),
                                             "conflict", label(operation),
                                             label(operation) + ", sent at " + moment(operation.start)});
    }
    for (auto& [client, bars] : by_client) {
      std::ranges::stable_sort(bars, {}, &HistoryLanes::Bar::from);
      lanes.add("client " + std::to_string(client), bars);
    }
    return lanes.html(axis.width(), "timeline of the conflicting operations");
  }

  std::string operations() const {
    std::string rows;
    for (const auto& operation : drawn_) {
      const auto key = operation.key.empty() ? "" : operation.key + ": ";
      const auto place = static_cast<std::size_t>(&operation - core_.data());
      const auto source = place < found_.sources.size() ? found_.sources[place] : "";
      rows += "<tr class=\"conflict\"><th scope=\"row\">client " + std::to_string(operation.client) +
              (source.empty() ? "" : ", " + cli::markup(source)) + "</th><td>" +
              cli::markup(key + request_text(operation)) + "</td><td>" + moment(operation.start) +
              "</td><td>" + cli::markup(reply_text(operation)) + "</td><td>" +
              (operation.end ? moment(*operation.end) : "never") + "</td></tr>\n";
    }
    return "<h4>Conflicting operations</h4>\n<div class=\"wide\"><table><thead><tr><th></th><th>request</th>"
           "<th>sent</th><th>reply</th><th>received</th></tr></thead>\n<tbody>" +
           rows + "</tbody></table></div>\n";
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
      rows += "<tr><th scope=\"row\">" + cli::markup(fault.what) + "</th><td>" + moment(fault.from) +
              "</td><td>" + (fault.to ? moment(*fault.to) : "the end") + "</td></tr>\n";
    }
    return "<h4>Faults in the whole history</h4>\n" + lanes.html(kWidth, "timeline of the whole history") +
           "<details><summary>All fault periods</summary><div class=\"wide\"><table><thead><tr><th></th>"
           "<th>from</th><th>to</th></tr></thead>\n<tbody>" +
           rows + "</tbody></table></div></details>\n";
  }

  const ::check::Recording& context_;
  const ::check::NotLinearizable& found_;
  const ::check::History& core_;
  std::span<const ::check::Operation> drawn_;
  // The period that the drawn operations cover.
  std::int64_t from_;
  std::int64_t to_;
};

// Violations come first.
int urgency(const CheckedFile& file) {
  return file.answer == ::check::Answer::violation ? 0 : file.answer == ::check::Answer::pass ? 2 : 1;
}
constexpr const char* kVerdictsByUrgency[] = {"violation", "inconclusive", "pass"};

std::string verdict_badge(const CheckedFile& file) {
  const std::string verdict = kVerdictsByUrgency[urgency(file)];
  return "<span class=\"badge " + verdict + "\">" + verdict + "</span>";
}

std::string file_article(const CheckedFile& file) {
  constexpr const char* kClasses[] = {"failure", "open", "passed"};
  auto html = std::string("<article class=\"") + kClasses[urgency(file)] + "\">\n<h3>" +
              cli::markup(file.path) + " " + verdict_badge(file) + "</h3>\n<p>" + cli::markup(file.verdict) +
              "</p>\n";
  if (!file.counterexample) {
    for (const auto& line : file.explanation) html += "<p>" + cli::markup(line) + "</p>\n";
    return html + "</article>\n";
  }
  const auto ignored = ::check::ignored_line(file.context);
  return html + "<p class=\"why\">" + cli::markup(file.counterexample->why) + "</p>\n" +
         (ignored ? "<p>" + cli::markup(*ignored) + "</p>\n" : "") +
         (file.counterexample->core.empty() ? "" : ViolationView(file).html()) + "</article>\n";
}

// Returns a page that needs no other file.
std::string history_page(const std::vector<CheckedFile>& files) {
  const auto& worst = *std::ranges::min_element(files, {}, urgency);
  auto body = "<h1>raftsim check " + verdict_badge(worst) + "</h1>\n";
  for (int rank = 0; rank < std::ssize(kVerdictsByUrgency); ++rank) {
    for (const auto& file : files) body += urgency(file) == rank ? file_article(file) : "";
  }
  return framed_page(kVerdictsByUrgency[urgency(worst)], body, "");
}

JunitCase junit_case_of(const CheckedFile& file) {
  using enum JunitCase::Result;
  if (file.answer == ::check::Answer::pass) return {file.path, file.elapsed_ns};
  std::string lines = file.verdict + "\n";
  for (const auto& line : file.explanation) lines += line + "\n";
  if (file.answer != ::check::Answer::violation)
    return {file.path, file.elapsed_ns, error, file.answer ? "inconclusive" : "invalid", file.verdict, lines};
  const auto& message = file.counterexample ? file.counterexample->why : file.verdict;
  return {file.path, file.elapsed_ns, failure, "violation", message, lines};
}

base::Status write_result_file(const std::string& path, const std::string& text) {
  OutputFile out(path);
  out.stream() << text;
  return out.flush();
}

}  // namespace

base::Status write_result_files(const Outlets& outlets, const std::vector<CheckedFile>& files) {
  if (!outlets.junit.empty()) {
    std::vector<JunitCase> cases;
    cases.reserve(files.size());
    for (const auto& file : files) cases.push_back(junit_case_of(file));
    if (auto written = write_result_file(outlets.junit, junit("check", cases)); !written) return written;
  }
  if (outlets.report.empty()) return base::Done{};
  const auto path = (std::filesystem::path(outlets.report) / "index.html").string();
  auto written = write_result_file(path, history_page(files));
  if (written) complain("wrote " + path);
  return written;
}

}  // namespace raftsim
