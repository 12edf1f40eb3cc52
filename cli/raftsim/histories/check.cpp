#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <thread>
#include <vector>

#include "cli/common/huge_pages.hpp"
#include "cli/raftsim/histories/checked_files.hpp"
#include "cli/raftsim/histories/history_view.hpp"
#include "cli/raftsim/histories/result_files.hpp"
#include "cli/raftsim/histories/watchdog.hpp"
#include "cli/raftsim/no_result.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "sim/check/check_recording.hpp"
#include "sim/check/models/callers.hpp"
#include "sim/scenario/scenario.hpp"

namespace raftsim {

namespace {

// On all processors. Whatever stands before the first that is enough is done, so that each run tells the
// same.
void side_by_side(std::size_t count, const std::function<bool(std::size_t)>& act) {
  std::atomic<std::size_t> next{0}, end{count};
  const auto work = [&] {
    for (auto i = next++; i < end; i = next++) {
      if (!act(i)) continue;
      for (auto least = end.load(); i < least && !end.compare_exchange_weak(least, i);) {
      }
    }
  };
  std::vector<std::jthread> others;
  for (std::size_t i = 1; i < std::min<std::size_t>(count, std::thread::hardware_concurrency()); ++i)
    others.emplace_back(work);
  work();
}

struct CheckSettings {
  ::check::ReadOptions options;
  std::optional<::check::Format> format;
  std::optional<std::chrono::nanoseconds> time;
};

base::Result<CheckSettings> check_settings(const CheckAsked& asked) {
  CheckSettings settings;
  if (!asked.model.empty()) {
    const auto named = ::check::model_named(asked.model);
    if (!named.ok()) return base::Error{"--model: " + named.error()};
    settings.options.model = named.value();
  }
  const auto decisions = ::check::decisions_named(asked.assumptions);
  if (!decisions.ok()) return base::Error{"--assume: " + decisions.error()};
  settings.options.decisions = decisions.value();
  // Its alias cas-register is the name of Knossos' model, in which nil may stand for any value.
  if (asked.model == "register") settings.options.decisions.rejected.add(::check::Assumption::nil_is_any);
  settings.options.permits = asked.permits;
  // The text is copied while it grows. The watchdog enforces a lower --memory.
  settings.options.file_bytes_max = std::max<std::uint64_t>(asked.memory, default_memory_limit()) / 3;
  if (asked.permits > 0 && settings.options.model != ::check::Model::semaphore)
    return base::Error{"--permits needs --model semaphore"};
  // Elle has both names.
  if (!asked.isolation.empty() && asked.isolation != "strict-serializable" &&
      asked.isolation != "strong-serializable")
    return base::Error{"--isolation: \"" + asked.isolation +
                       "\" is not supported; raftsim checks only strict-serializable"};
  if (!asked.format.empty()) {
    const auto named = ::check::format_named(asked.format);
    if (!named.ok()) return base::Error{"--format: " + named.error()};
    settings.format = named.value();
  }
  if (!asked.budget.empty()) {
    const auto length = base::parse_duration(asked.budget);
    if (!length.ok()) return base::Error{"--budget: " + length.error()};
    settings.time = length.value();
  }
  if (!asked.clock_error.empty()) {
    const auto error = base::parse_duration(asked.clock_error, false);
    if (!error.ok()) return base::Error{"--clock-error: " + error.error()};
    settings.options.clock_error = error.value();
  }
  if (!asked.time_unit.empty())
    settings.options.time_unit = base::parse_duration("1" + asked.time_unit).value();
  settings.options.keeps_events = !asked.outlets.report.empty();
  if (!asked.write.empty() && asked.files.size() > 1 && !asked.merge)
    return base::Error{"--write needs a single history"};
  return settings;
}

std::string violation_verdict(const ::check::Recording& recording) {
  const auto model = recording.model ? *recording.model : ::check::model_for(recording.history);
  const auto count = recording.history.size();
  return std::string(model.ok() && is_transactional(model.value()) ? "not strictly serializable: "
                                                                   : "not linearizable: ") +
         std::to_string(count) + (count == 1 ? " operation" : " operations") +
         (model.ok() ? std::string(", model ") + name_of(model.value()) : "");
}

CheckedFile violating_file(const std::string& path, const ::check::Recording& recording,
                           const ::check::Report& report) {
  CheckedFile file{path, report.answer, violation_verdict(recording), report.lines};
  if (!report.counterexample) return file;
  file.why = report.counterexample->why;
  file.failing_keys = report.counterexample->failing_keys;
  file.undecided_keys = report.counterexample->undecided_keys;
  for (auto& line : file.key_lines()) file.explanation.push_back(std::move(line));
  return file;
}

base::Status save(const ::check::Recording& recording, const std::string& path) {
  OutputFile out(path, OutputFile::Mode::secret);
  out.stream() << ::check::to_binary(recording.history, recording.model);
  return out.flush();
}

// Checks the histories one after another.
class FileChecker {
 public:
  FileChecker(const CheckAsked& asked, const CheckSettings& settings, ::check::Budget budget,
              CheckedFiles& results)
      : asked_(asked), settings_(settings), budget_(std::move(budget)), results_(results) {}

  void check(const std::string& path) {
    constexpr std::size_t kPassesDrawnMax = 10;
    auto recording = asked_.merge ? ::check::read_merged(asked_.files, settings_.format, settings_.options)
                                  : ::check::read_recording(path, settings_.format, settings_.options);
    if (!recording.ok()) return results_.add({path, std::nullopt, recording.error()});
    const auto report = check_and_save(path, recording.value());
    if (!report.ok()) return results_.add({path, std::nullopt, report.error()});
    const auto& lines = report->lines;
    if (report->answer == ::check::Answer::violation) {
      results_.add(violating_file(path, recording.value(), report.value()));
    } else {
      results_.add({path, report->answer, lines.front(), {lines.begin() + 1, lines.end()}});
    }
    const bool is_drawn = report->answer == ::check::Answer::violation ||
                          (report->answer == ::check::Answer::pass && ++passes_ <= kPassesDrawnMax);
    if (is_drawn && !asked_.outlets.report.empty())
      results_.add_picture(history_html(std::move(recording).value(), report.value()));
  }

 private:
  base::Result<::check::Report> check_and_save(const std::string& path, const ::check::Recording& recording) {
    // The binary format cannot keep a question open, so such a history is saved only if its verdict is
    // certain.
    const bool saves_first = !asked_.write.empty() && recording.open.empty();
    if (const auto saved = saves_first ? save(recording, asked_.write) : base::Done{}; !saved)
      return saved.failure();
    budget_.on_violation = [&] { results_.announce_violation(violation_verdict(recording)); };
    const auto order = asked_.groups ? ::check::TokenOrder::of_each_name : ::check::TokenOrder::of_cluster;
    auto report = ::check::check_recording(recording, budget_, order);
    if (!report.ok()) return base::Error{path + ": " + report.error()};
    add_advice(recording, report.value());
    if (asked_.write.empty() || saves_first) return report;
    if (report->answer == ::check::Answer::undecided) {
      report->lines.push_back(asked_.write +
                              " was not written, because the binary format cannot keep a question open");
    } else if (const auto saved = save(recording, asked_.write); !saved) {
      return saved.failure();
    }
    return report;
  }

  void add_advice(const ::check::Recording& recording, ::check::Report& report) const {
    auto& lines = report.lines;
    const bool passes = report.answer == ::check::Answer::pass;
    const bool can_merge =
        recording.has_times || std::ranges::all_of(recording.history, ::check::is_from_lockctl);
    if (!asked_.merge && asked_.files.size() > 1 && passes && can_merge)
      lines.emplace_back("this file was checked alone; to find conflicts between the files, use --merge");
    if (report.may_lack_calls) {
      lines.emplace_back(asked_.merge
                             ? "the files must have all calls on these names, from one machine and one boot"
                             : "if other clients have recorded calls on these names, check all files "
                               "together with --merge");
    }
    if (const auto error = settings_.options.clock_error; passes && error.count() > 0)
      lines.push_back("calls that were at most " + base::format_duration(error) +
                      " apart count as concurrent");
    if (report.fits_groups && report.answer == ::check::Answer::violation)
      lines.emplace_back(
          "tokens increase for each name separately; if the cluster had several Raft groups, use --groups");
  }

  const CheckAsked& asked_;
  const CheckSettings& settings_;
  ::check::Budget budget_;
  CheckedFiles& results_;
  std::size_t passes_ = 0;
};

int exit_code_of(const std::vector<CheckedFile>& files) {
  const auto any = [&](std::optional<::check::Answer> answer) {
    return std::ranges::count(files, answer, &CheckedFile::answer) > 0;
  };
  if (any(::check::Answer::violation)) return kViolation;
  if (any(std::nullopt)) return kUsage;
  return any(::check::Answer::undecided) ? kInconclusive : kPass;
}

}  // namespace

int check(const CheckAsked& asked) {
  cli::use_huge_pages();
  if (const auto ready = prepare(asked.outlets, asked.files); !ready) return complain(ready.error()), kUsage;
  const auto free = cli::check_replaceable(asked.write, kBinaryHistoryOutput);
  const auto settings = free ? check_settings(asked) : free.failure();
  if (!settings.ok()) return refuse(asked.outlets, {"", settings.error()});
  const auto memory = asked.memory > 0 ? asked.memory : default_memory_limit();
  Watchdog watchdog(settings->time, memory);
  ::check::Budget budget;
  budget.for_each_key = side_by_side;
  budget.lists_keys = true;
  budget.is_over = [&] { return watchdog.is_over(); };
  // Several searches run at once. One that gives up early leaves the others their memory.
  budget.bytes = std::min(budget.bytes, memory / 4);
  auto histories = asked.files;
  if (asked.merge && histories.size() > 1)
    histories = {histories.front() + " and " + std::to_string(histories.size() - 1) + " more"};
  CheckedFiles results(histories, asked.json);
  const auto end = watchdog.run([&] {
    FileChecker checker(asked, settings.value(), budget, results);
    for (const auto& path : histories) checker.check(path);
  });
  const auto files =
      results.close(end == Watchdog::End::out_of_time ? "the time limit was reached; raise --budget"
                                                      : "the memory limit was reached; raise --memory");
  auto code = exit_code_of(files);
  if (const auto published = write_result_files(asked.outlets, files); !published) {
    complain(published.error());
    if (code == kPass) code = kInternal;
  }
  if (end != Watchdog::End::finished) std::_Exit(code);
  return code;
}

int schema() {
  std::fputs(sim::scenario_schema(), stdout);
  return kPass;
}

}  // namespace raftsim
