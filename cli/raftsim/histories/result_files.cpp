#include "cli/raftsim/histories/result_files.hpp"

#include <filesystem>

#include "cli/raftsim/histories/history_page.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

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
