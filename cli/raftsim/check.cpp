#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <functional>
#include <thread>
#include <vector>

#include "cli/common/huge_pages.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/duration.hpp"
#include "sim/check/check_file.hpp"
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

}  // namespace

int check(const CheckAsked& asked) {
  cli::use_huge_pages();
  std::optional<::check::Model> model;
  std::optional<::check::Format> format;
  if (!asked.model.empty()) {
    const auto named = ::check::model_named(asked.model);
    if (!named.ok()) return complain("--model: " + named.error()), kUsage;
    model = named.value();
  }
  if (!asked.format.empty()) {
    const auto named = ::check::format_named(asked.format);
    if (!named.ok()) return complain("--format: " + named.error()), kUsage;
    format = named.value();
  }
  const auto write = [&](const ::check::History& history, std::optional<::check::Model> its) -> base::Status {
    if (asked.write.empty()) return base::Done{};
    OutputFile out(asked.write);
    out.stream() << ::check::to_binary(history, its);
    return out.flush();
  };
  ::check::Budget budget;
  budget.for_each_key = side_by_side;
  if (!asked.budget.empty()) {
    const auto length = base::parse_duration(asked.budget);
    if (!length.ok()) return complain("--budget: " + length.error()), kUsage;
    const auto until = std::chrono::steady_clock::now() + length.value();
    budget.is_over = [until] { return std::chrono::steady_clock::now() >= until; };
  }
  const auto order = asked.groups ? ::check::TokenOrder::of_each_name : ::check::TokenOrder::of_cluster;
  const auto report = ::check::check_file(asked.file, model, format, budget, write, order);
  if (!report.ok()) return complain(report.error()), kUsage;
  for (const auto& line : report->lines) print_out("%s\n", line.c_str());
  if (report->fits_groups)
    print_out(
        "tokens increase for each name separately; if the cluster had several Raft groups, use --groups\n");
  switch (report->answer) {
    case ::check::Answer::pass:
      return kPass;
    case ::check::Answer::violation:
      return kViolation;
    case ::check::Answer::undecided:
      return kInconclusive;
  }
  return kInternal;
}

int schema() {
  std::fputs(sim::scenario_schema(), stdout);
  return kPass;
}

}  // namespace raftsim
