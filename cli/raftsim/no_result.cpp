#include "cli/raftsim/no_result.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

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

// An option may name a file of the user by mistake, so only a result replaces a file of unknown content.
bool is_foreign(const std::string& path) {
  if (std::error_code absent; !std::filesystem::is_regular_file(path, absent)) return false;
  std::string begin(400, '\0');
  std::ifstream file(path);
  begin.resize(static_cast<std::size_t>(file.read(begin.data(), std::ssize(begin)).gcount()));
  const auto has = [&](const char* mark) { return begin.find(mark) != std::string::npos; };
  return !begin.empty() && !has("<title>raftsim: ") && !has("<testsuites name=\"raftsim\"") &&
         !begin.starts_with("## raftsim: ");
}

// The reader of a pipe expects one document, and opening and closing the pipe would end its input.
bool is_replaceable(const std::string& path) {
  std::error_code absent;
  return !std::filesystem::is_other(path, absent) && !is_foreign(path);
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

// `type` classifies the errors in JUnit XML.
OutputTexts error_files(const Outlets& outlets, const std::vector<CommandError>& errors, const char* type) {
  OutputTexts files;
  if (!outlets.report.empty()) files.emplace_back(outlets.report + "/index.html", errors_page(errors));
  if (!outlets.report.empty() && !outlets.is_of_check)
    files.emplace_back(outlets.report + "/summary.md", markdown(errors));
  if (!outlets.junit.empty()) files.emplace_back(outlets.junit, errors_junit(outlets, errors, type));
  if (!outlets.markdown.empty()) files.emplace_back(outlets.markdown, markdown(errors));
  return files;
}

base::Status clear_report(const Outlets& outlets, const std::vector<std::string>& inputs) {
  if (outlets.report.empty()) return base::Done{};
  std::error_code error, unseen;
  std::filesystem::create_directories(outlets.report, error);
  if (!std::filesystem::is_directory(outlets.report, unseen))
    return base::Error{"cannot create directory " + outlets.report + ": " +
                       (error ? error : unseen).message()};
  if (const auto summary = outlets.report + "/summary.md"; is_replaceable(summary))
    std::filesystem::remove(summary, unseen);
  std::vector<std::string> names;
  if (!outlets.is_of_check) names.emplace_back("results.jsonl");
  for (std::size_t i = 0; i < kExaminedMax; ++i) names.push_back(failure_file(i));
  for (const auto& name : names) {
    const auto path = outlets.report + "/" + name;
    if (std::filesystem::is_regular_file(path, unseen) && !is_input(path, inputs))
      std::filesystem::remove(path, unseen);
  }
  return base::Done{};
}

}  // namespace

base::Status prepare(const Outlets& outlets, const std::vector<std::string>& inputs) {
  const auto cleared = clear_report(outlets, inputs);
  auto files =
      error_files(outlets, {{"", "raftsim is still running, or it has ended early and printed the reason."}},
                  "unfinished");
  std::erase_if(files, [&](const auto& file) { return !is_replaceable(file.first); });
  const auto written = write_files(outlets, files);
  return cleared.ok() ? written : cleared;
}

void publish_errors(const Outlets& outlets, const std::vector<CommandError>& errors) {
  auto files = error_files(outlets, errors, "invalid");
  std::erase_if(files, [](const auto& file) { return is_foreign(file.first); });
  auto written = write_files(outlets, files);
  if (written.ok()) written = tell_github(outlets, github_annotations(errors), markdown(errors));
  if (!written.ok()) complain(written.error());
}

}  // namespace raftsim
