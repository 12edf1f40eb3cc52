#include "sim/check/check_recording.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "sim/check/citation.hpp"
#include "sim/check/earlier_state.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/check/periods.hpp"

namespace check {

namespace {

// These select no other reading, so they change no report.
constexpr Assumptions kWithoutReading = {Assumption::valid_tokens, Assumption::unused_arguments,
                                         Assumption::is_counter, Assumption::unread_times};
// While one of these is open, the history lacks a fact that a pass needs.
constexpr Assumptions kUnverifiable = kWithoutReading | Assumptions{Assumption::unknown_outcomes};

// Returns every subset, the empty one first.
std::vector<Assumptions> subsets_of(Assumptions all) {
  std::vector<Assumptions> subsets(1);
  for (const auto one : all.list()) {
    for (std::size_t i = 0, size = subsets.size(); i < size; ++i)
      subsets.push_back(subsets[i] | Assumptions{one});
  }
  return subsets;
}

// This is not part of check_history(), because scenarios remove jobs, which no history records.
void add_period_violation(const History& history, Report& report) {
  const auto is_claim = [](const Operation& operation) {
    const auto* once = get_if<Once>(&operation.op);
    return once != nullptr && once->claim.has_value();
  };
  if (report.answer == Answer::violation || std::ranges::none_of(history, is_claim)) return;
  if (const auto found = check_all_periods(history))
    report = {Answer::violation, "periods", {found->why}, false, found};
}

// A reading is a subset of the open assumptions. Each is checked at most once.
class Readings {
 public:
  Readings(const Recording& recording, const Budget& budget, TokenOrder order)
      : recording_(recording), budget_(budget), order_(order), open_(open_assumptions(recording)) {}

  base::Result<Report> run() {
    const auto lenient = open_ & kLenient;
    // A violation is announced only when the last reading that could avoid it has one.
    const auto on_violation = std::exchange(budget_.on_violation, [] {});
    const bool may_name_locks = open_.has(Assumption::unused_arguments);
    const auto choices = subsets_of(open_ ^ lenient);
    for (const auto& choice : choices) {
      if (&choice == &choices.back() && !may_name_locks) budget_.on_violation = on_violation;
      const auto& report = report_of(lenient | choice);
      budget_.on_violation = [] {};
      if (!report.ok() || report->answer == Answer::undecided) return report;
      if (report->answer == Answer::pass) return confirm(lenient | choice);
    }
    const auto& violation = report_of(lenient);
    return may_name_locks ? undecided({Assumption::unused_arguments}, violation.value())
                          : with_certain_keys(violation.value(), lenient, choices);
  }

 private:
  // Another key fails only if it does so in every lenient reading. It is undecided if it fails in some
  // reading.
  Report with_certain_keys(Report report, Assumptions lenient, const std::vector<Assumptions>& choices) {
    if (open_.empty() || !report.counterexample || report.counterexample->failing_keys.empty()) return report;
    auto& found = *report.counterexample;
    std::set<std::string> doubtful;
    const auto add_keys_of = [&](Assumptions reading) -> std::vector<std::string> {
      const auto& other = report_of(reading);
      if (!other.ok() || !other->counterexample) return {};
      const auto& its = *other->counterexample;
      doubtful.insert(its.failing_keys.begin(), its.failing_keys.end());
      doubtful.insert(its.undecided_keys.begin(), its.undecided_keys.end());
      return its.failing_keys;
    };
    for (const auto& choice : choices) {
      const auto failing = add_keys_of(lenient | choice);
      std::erase_if(found.failing_keys, [&](const std::string& key) {
        return key != found.key && !std::ranges::binary_search(failing, key);
      });
    }
    if (!has_ended(budget_)) add_keys_of({});
    for (const auto& key : found.failing_keys) doubtful.erase(key);
    found.undecided_keys.assign(doubtful.begin(), doubtful.end());
    return report;
  }

  const base::Result<Report>& report_of(Assumptions reading) {
    reading = reading ^ (reading & kWithoutReading);
    auto known = reports_.find(reading);
    if (known != reports_.end()) return known->second;
    known = reports_.emplace(reading, check_reading(reading)).first;
    if (known->second.ok()) known->second->reading = reading;
    return known->second;
  }

  base::Result<Report> check_reading(Assumptions reading) const {
    const auto model = model_under(recording_, reading);
    if (!changes_history(recording_, reading))
      return check_history(recording_.history, model, budget_, order_);
    Recording changed = recording_;
    assume(changed, reading);
    return check_history(changed.history, model, budget_, order_);
  }

  // Requires that the reading passes. The history passes if it does so without assumptions, in either order.
  base::Result<Report> confirm(Assumptions passing) {
    for (const auto strict : subsets_of(open_ & Assumptions{Assumption::time_order})) {
      const auto& report = report_of(strict);
      if (!report.ok()) return report;
      if (report->answer == Answer::pass) continue;
      return undecided(needed(passing, strict) | (open_ & kUnverifiable), report.value());
    }
    if (!(open_ & kUnverifiable).empty()) return undecided(open_ & kUnverifiable, {});
    return report_of(open_ & Assumptions{Assumption::any_holder});
  }

  // Returns a minimal part of the difference between the two readings that still separates their verdicts.
  Assumptions needed(Assumptions passing, Assumptions other) {
    for (const auto one : (passing ^ other).list()) {
      const auto& report = report_of(passing ^ Assumptions{one});
      if (report.ok() && report->answer == Answer::pass) passing = passing ^ Assumptions { one };
    }
    return passing ^ other;
  }

  std::string question(Assumption assumption) const {
    const auto line = recording_.open.at(assumption);
    auto options = options_deciding(assumption);
    // The order of the lines ignores the times, and means nothing in files that were concatenated.
    if (options.ends_with("line-order")) options += " if all clients appended to this one file";
    if (assumption == Assumption::concurrent_ties && !recording_.files.empty())
      options = "times with fractions of a second";
    if (options.empty())
      options = std::string("--model ") + name_of(*recording_.model) + " or --model " +
                name_of(*recording_.other_model);
    return std::string("on whether ") + question_of(assumption) +
           (line > 0 ? " (" + line_text(recording_, line) + ")" : "") + "; use " + options;
  }

  Report undecided(Assumptions deciding, Report strict) const {
    Report report{Answer::undecided, "assumptions", {}};
    for (const auto one : deciding.list())
      report.lines.push_back((report.lines.empty() ? "undecided: the verdict depends " : "and ") +
                             question(one));
    if (strict.answer != Answer::violation) return report;
    cite_sources(recording_, strict);
    report.lines.push_back("in one reading, " + strict.lines.front());
    report.lines.insert(report.lines.end(), strict.lines.begin() + 1, strict.lines.end());
    return report;
  }

  const Recording& recording_;
  Budget budget_;
  TokenOrder order_;
  Assumptions open_;
  std::map<Assumptions, base::Result<Report>> reports_;
};

base::Result<Report> check_as_recorded(const Recording& recording, const Budget& budget, TokenOrder order) {
  auto report = Readings(recording, budget, order).run();
  if (report.ok()) add_period_violation(recording.history, report.value());
  return report;
}

// The file of a real client may begin at any time in the life of its cluster.
base::Result<Report> check_on_used_cluster(const Recording& recording, const Budget& budget,
                                           TokenOrder order) {
  Budget silent = budget;
  silent.on_violation = [] {};
  auto if_empty = check_as_recorded(recording, silent, order);
  if (!if_empty.ok() || if_empty->answer != Answer::violation) return if_empty;
  auto if_used =
      check_as_recorded({allowing_earlier_state(recording.history), recording.model}, budget, order);
  if (!if_used.ok() || if_used->answer == Answer::violation) return if_used;
  cite_sources(recording, if_empty.value());
  Report report{Answer::undecided, "assumptions", std::move(if_empty->lines)};
  report.lines.front().insert(0, "if it was empty, ");
  report.lines.insert(report.lines.begin(), std::string("undecided: the verdict depends on whether ") +
                                                question_of(Assumption::earlier_state) +
                                                "; if it had none, use " +
                                                options_deciding(Assumption::earlier_state));
  report.may_lack_calls = true;
  return report;
}

}  // namespace

base::Result<Report> check_recording(const Recording& recording, const Budget& budget, TokenOrder order) {
  const auto& history = recording.history;
  const bool has_results =
      std::ranges::any_of(history, [](const Operation& one) { return one.ret.has_value(); });
  const bool is_of_lockctl = recording.last_position == 0 && std::ranges::all_of(history, is_from_lockctl);
  auto report =
      !has_results
          ? Report{Answer::undecided, "", {"nothing to check: no operation succeeded with a known result"}}
      : is_of_lockctl && !recording.starts_empty ? check_on_used_cluster(recording, budget, order)
                                                 : check_as_recorded(recording, budget, order);
  if (report.ok() && report->answer == Answer::violation) {
    cite_sources(recording, report.value());
    report->may_lack_calls = is_of_lockctl && report->check != "tokens";
  }
  if (const auto ignored = ignored_line(recording); ignored && report.ok()) report->lines.push_back(*ignored);
  if (report.ok())
    report->lines.insert(report->lines.end(), recording.warnings.begin(), recording.warnings.end());
  return report;
}

}  // namespace check
