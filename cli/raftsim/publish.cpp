#include "cli/raftsim/publish.hpp"

#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/sample_runs.hpp"
#include "cli/raftsim/tables.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

base::Status write(const std::string& path, const std::string& text, OutputFile::Mode mode) {
  OutputFile out(path, mode);
  out.stream() << text;
  return out.flush();
}

}  // namespace

base::Status write_files(const Outlets& outlets, const OutputTexts& files) {
  base::Status first = base::Done{};
  for (const auto& [path, text] : files) {
    auto written =
        write(path, text, outlets.is_of_check ? OutputFile::Mode::secret : OutputFile::Mode::truncate);
    if (first.ok()) first = std::move(written);
  }
  return first;
}

base::Status tell_github(const Outlets& outlets, const std::string& annotations, const std::string& summary) {
  if (!outlets.github) return base::Done{};
  write_console(outlets.aside ? stderr : stdout, annotations);
  const char* path = std::getenv("GITHUB_STEP_SUMMARY");
  return path && *path ? write(path, summary, OutputFile::Mode::append) : base::Done{};
}

base::Status publish(const Outlets& outlets, const std::vector<sim::Results>& all) {
  OutputTexts files;
  const bool coverage = shows_coverage(all, outlets.verbose);
  if (!outlets.report.empty()) {
    auto failures = group_failures(all);
    const auto jobs = outlets.jobs ? outlets.jobs : sim::processors();
    examine(failures, jobs);
    for (std::size_t i = 0; i < failures.size(); ++i) {
      if (!failures[i].scenario.empty())
        files.emplace_back(outlets.report + "/" + failure_file(i), failures[i].scenario);
    }
    files.emplace_back(outlets.report + "/index.html",
                       html_page(all, failures, outlets.report, sample_runs_html(all, jobs), coverage));
    files.emplace_back(outlets.report + "/summary.md", markdown(all, coverage));
  }
  if (!outlets.junit.empty()) files.emplace_back(outlets.junit, junit(all));
  if (!outlets.markdown.empty()) files.emplace_back(outlets.markdown, markdown(all, coverage));
  if (auto written = write_files(outlets, files); !written.ok()) return written;
  if (!outlets.report.empty())
    complain("wrote " + (std::filesystem::path(outlets.report) / "index.html").string());
  return tell_github(outlets, github_annotations(all), markdown(all, coverage));
}

}  // namespace raftsim
