#include "cli/raftsim/histories/result_files.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/common/markup.hpp"
#include "cli/raftsim/histories/checked_files.hpp"
#include "cli/raftsim/output_file.hpp"
#include "cli/raftsim/page/frame.hpp"
#include "cli/raftsim/page/player.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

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
  if (file.picture.empty() || file.why.empty()) {
    std::string lines;
    for (const auto& line : file.explanation) lines += line + "\n";
    if (!lines.empty()) html += "<pre>" + cli::markup(lines) + "</pre>\n";
  } else {
    html += "<p class=\"why\">" + cli::markup(file.why) + "</p>\n";
  }
  return html + file.picture + "</article>\n";
}

// Returns a page that needs no other file.
std::string history_page(const std::vector<CheckedFile>& files) {
  const auto& worst = *std::ranges::min_element(files, {}, urgency);
  auto body = "<h1>raftsim check " + verdict_badge(worst) + "</h1>\n";
  for (int rank = 0; rank < std::ssize(kVerdictsByUrgency); ++rank) {
    for (const auto& file : files) body += urgency(file) == rank ? file_article(file) : "";
  }
  return framed_page(kVerdictsByUrgency[urgency(worst)], body, urgency(worst) == 0 ? player_script() : "");
}

JunitCase junit_case_of(const CheckedFile& file) {
  using enum JunitCase::Result;
  if (file.answer == ::check::Answer::pass) return {file.path, file.elapsed_ns};
  std::string lines = file.verdict + "\n";
  for (const auto& line : file.explanation) lines += line + "\n";
  if (file.answer != ::check::Answer::violation)
    return {file.path, file.elapsed_ns, error, file.answer ? "inconclusive" : "invalid", file.verdict, lines};
  const auto& message = file.why.empty() ? file.verdict : file.why;
  return {file.path, file.elapsed_ns, failure, "violation", message, lines};
}

base::Status write_result_file(const std::string& path, const std::string& text) {
  OutputFile out(path, OutputFile::Mode::secret);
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
