#include "cli/raftsim/no_result.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include "cli/common/markup.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/page/frame.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

bool is_input(const std::string& path, const std::vector<std::string>& inputs) {
  std::error_code absent;
  return std::ranges::any_of(
      inputs, [&](const std::string& input) { return std::filesystem::equivalent(path, input, absent); });
}

using Outputs = std::map<std::string, cli::OutputKind>;  // by path

// Returns the files that a command with these outlets may write.
Outputs outputs_of(const Outlets& outlets) {
  Outputs outputs{{outlets.junit, kJunitOutput}, {outlets.markdown, kMarkdownOutput}};
  if (outlets.report.empty()) return outputs;
  outputs.emplace(outlets.report + "/index.html", kPageOutput);
  if (outlets.is_of_check) return outputs;
  outputs.emplace(outlets.report + "/summary.md", kMarkdownOutput);
  outputs.emplace(outlets.report + "/results.jsonl", kResultsOutput);
  for (std::size_t i = 0; i < kExaminedMax; ++i)
    outputs.emplace(outlets.report + "/" + failure_file(i), kFailureOutput);
  return outputs;
}

std::string errors_page(const std::vector<CommandError>& errors) {
  std::string body = "<h1>raftsim <span class=\"badge violation\">no result</span></h1>\n";
  for (const auto& error : errors)
    body += "<article class=\"failure\"><p>" + cli::markup(error.message) + "</p></article>\n";
  return framed_page("no result", body, "");
}

std::string errors_junit(const Outlets& outlets, const std::vector<CommandError>& errors, const char* type) {
  std::vector<JunitCase> cases;
  cases.reserve(errors.size());
  for (const auto& [file, message] : errors)
    cases.push_back({file.empty() ? "raftsim" : file, 0, JunitCase::Result::error, type, message, message});
  return junit(outlets.is_of_check ? "check" : "scenarios", cases);
}

// `type` classifies the errors in JUnit XML. Files of the user are left out.
OutputTexts error_files(const Outlets& outlets, const std::vector<CommandError>& errors, const char* type) {
  OutputTexts files;
  if (!outlets.report.empty()) files.emplace_back(outlets.report + "/index.html", errors_page(errors));
  if (!outlets.report.empty() && !outlets.is_of_check)
    files.emplace_back(outlets.report + "/summary.md", markdown(errors));
  if (!outlets.junit.empty()) files.emplace_back(outlets.junit, errors_junit(outlets, errors, type));
  if (!outlets.markdown.empty()) files.emplace_back(outlets.markdown, markdown(errors));
  const auto outputs = outputs_of(outlets);
  std::erase_if(
      files, [&](const auto& file) { return !cli::check_replaceable(file.first, outputs.at(file.first)); });
  return files;
}

base::Status clear_report(const Outlets& outlets, const std::vector<std::string>& inputs) {
  if (outlets.report.empty()) return base::Done{};
  std::error_code error, unseen;
  std::filesystem::create_directories(outlets.report, error);
  if (!std::filesystem::is_directory(outlets.report, unseen))
    return base::Error{"cannot create directory " + outlets.report + ": " +
                       (error ? error : unseen).message()};
  Outputs earlier{{"summary.md", kMarkdownOutput}};
  if (!outlets.is_of_check) earlier.emplace("results.jsonl", kResultsOutput);
  for (std::size_t i = 0; i < kExaminedMax; ++i) earlier.emplace(failure_file(i), kFailureOutput);
  for (const auto& [name, kind] : earlier) {
    const auto path = outlets.report + "/" + name;
    if (cli::is_earlier_output(path, kind) && !is_input(path, inputs)) std::filesystem::remove(path, unseen);
  }
  return base::Done{};
}

// The reader of a pipe expects one document, and opening and closing the pipe would end its input.
base::Status write_to_regular_files(const Outlets& outlets, const std::string& message, const char* type) {
  auto files = error_files(outlets, {{"", message}}, type);
  std::error_code absent;
  std::erase_if(files, [&](const auto& file) { return std::filesystem::is_other(file.first, absent); });
  return write_files(outlets, files);
}

}  // namespace

base::Status prepare(const Outlets& outlets, const std::vector<std::string>& inputs) {
  auto ready = clear_report(outlets, inputs);
  for (const auto& [path, kind] : outputs_of(outlets)) {
    if (ready) ready = cli::check_replaceable(path, kind);
  }
  if (ready)
    ready = write_to_regular_files(
        outlets, "raftsim is still running, or it has ended early and printed the reason.", "unfinished");
  if (!ready) (void)write_to_regular_files(outlets, ready.error(), "invalid");
  return ready;
}

void publish_errors(const Outlets& outlets, const std::vector<CommandError>& errors) {
  auto written = write_files(outlets, error_files(outlets, errors, "invalid"));
  if (written.ok()) written = tell_github(outlets, github_annotations(errors), markdown(errors));
  if (!written.ok()) complain(written.error());
}

int refuse(const Outlets& outlets, const CommandError& error) {
  complain(error.message);
  publish_errors(outlets, {error});
  return kUsage;
}

}  // namespace raftsim
