#include "cli/raftsim/histories/result_files.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/common/markup.hpp"
#include "cli/raftsim/histories/checked_files.hpp"
#include "cli/raftsim/page/frame.hpp"
#include "cli/raftsim/page/player.hpp"
#include "cli/raftsim/render.hpp"
#include "cli/raftsim/verbs.hpp"

namespace raftsim {

namespace {

// The order is that of the exit codes: the page has the verdict of its most urgent file.
int urgency(const CheckedFile& file) {
  if (!file.answer) return 1;
  return file.answer == ::check::Answer::violation ? 0 : file.answer == ::check::Answer::pass ? 3 : 2;
}
constexpr int kUrgencies = 4;

std::string verdict_badge(const CheckedFile& file) {
  const auto verdict = file.verdict_name();
  return "<span class=\"badge " + verdict + "\">" + verdict + "</span>";
}

std::string file_article(const CheckedFile& file) {
  constexpr const char* kClasses[] = {"failure", "open", "open", "passed"};
  auto html = std::string("<article class=\"") + kClasses[urgency(file)] + "\">\n<h3>" +
              cli::markup(file.path) + " " + verdict_badge(file) + "</h3>\n<p>" + cli::markup(file.verdict) +
              "</p>\n";
  if (file.picture.empty() || file.why.empty()) {
    std::string lines;
    for (const auto& line : file.explanation) lines += line + "\n";
    if (!lines.empty()) html += "<pre>" + cli::markup(lines) + "</pre>\n";
  } else {
    html += "<p class=\"why\">" + cli::markup(file.why) + "</p>\n";
    for (const auto& line : file.key_lines()) html += "<p>" + cli::markup(line) + "</p>\n";
  }
  return html + file.picture + "</article>\n";
}

// Returns a page that needs no other file.
std::string history_page(const std::vector<CheckedFile>& files) {
  const auto& worst = *std::ranges::min_element(files, {}, urgency);
  auto body = "<h1>raftsim check " + verdict_badge(worst) + "</h1>\n";
  for (int rank = 0; rank < kUrgencies; ++rank) {
    for (const auto& file : files) body += urgency(file) == rank ? file_article(file) : "";
  }
  return framed_page(worst.verdict_name(), body, urgency(worst) == 0 ? player_script() : "");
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

}  // namespace

base::Status write_result_files(const Outlets& outlets, const std::vector<CheckedFile>& files) {
  OutputTexts texts;
  if (!outlets.junit.empty()) {
    std::vector<JunitCase> cases;
    cases.reserve(files.size());
    for (const auto& file : files) cases.push_back(junit_case_of(file));
    texts.emplace_back(outlets.junit, junit("check", cases));
  }
  const auto page = (std::filesystem::path(outlets.report) / "index.html").string();
  if (!outlets.report.empty()) texts.emplace_back(page, history_page(files));
  auto written = write_files(outlets, texts);
  if (written && !outlets.report.empty()) complain("wrote " + page);
  return written;
}

}  // namespace raftsim
