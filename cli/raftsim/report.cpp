// `raftsim report`: one page from one run or many.
#include <cstdio>
#include <filesystem>

#include "cli/raftsim/no_result.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/print.hpp"
#include "cli/raftsim/publish.hpp"
#include "cli/raftsim/tables.hpp"
#include "cli/raftsim/verbs.hpp"
#include "net/os/memory.hpp"
#include "sim/check/history/read_text.hpp"

namespace raftsim {

namespace {

// All lines of all runs but the first of each, which tells the version.
base::Status join(const std::vector<std::string>& texts, const std::string& path) {
  OutputFile out(path);
  for (std::size_t i = 0; i < texts.size(); ++i) {
    auto text = std::string_view(texts[i]);
    text = text.substr(0, text.rfind('\n') + 1);
    out.stream() << (i == 0 ? text : text.substr(text.find('\n') + 1));
  }
  return out.flush();
}

}  // namespace

std::vector<std::string> results_files(std::vector<std::string> runs) {
  for (auto& run : runs) {
    if (std::error_code unseen; std::filesystem::is_directory(run, unseen)) run += "/results.jsonl";
  }
  return runs;
}

int report(const ReportAsked& asked) {
  const auto paths = results_files(asked.runs);
  // If the arguments are swapped, this is the only copy of a run's results.
  auto kept = paths;
  kept.push_back(asked.outlets.report + "/results.jsonl");
  if (const auto ready = prepare(asked.outlets, kept); !ready.ok()) return complain(ready.error()), kUsage;
  std::vector<sim::Results> all;
  std::vector<std::string> texts;
  const ::check::SizeLimit limit{net::usable_memory() / 8, "report fewer seeds, or use more memory"};
  for (const auto& path : paths) {
    const auto text = ::check::read_text(path, "a results file", limit);
    if (!text.ok()) return refuse(asked.outlets, {path, text.error()});
    const auto read = sim::read_results(text.value(), path, all);
    if (!read.ok()) return refuse(asked.outlets, {path, read.error()});
    texts.push_back(text.value());
  }
  if (all.empty())
    return refuse(
        asked.outlets,
        {"", "the results contain no scenario; pass directories written by `raftsim run --report`"});
  for (auto& results : all) results.close();
  Totals totals;
  const bool coverage = shows_coverage(all, asked.outlets.verbose);
  for (const auto& results : all) {
    print_text(results, coverage);
    totals.add(results);
  }
  if (coverage)
    print_out("\n%s\n%s\n", text_of(fault_by_meeting(all)).c_str(), text_of(fault_by_scenario(all)).c_str());
  print_text(totals, coverage);
  if (const auto ended = ended_line(all); !ended.empty()) print_out("%s\n", ended.c_str());
  if (!asked.outlets.report.empty()) {
    const auto joined = join(texts, asked.outlets.report + "/results.jsonl");
    if (!joined.ok()) return refuse(asked.outlets, {"", joined.error()});
  }
  if (const auto published = publish(asked.outlets, all); !published.ok())
    return complain(published.error()), kUsage;
  return code_of(worst(all));
}

}  // namespace raftsim
