#include "cli/raftsim/histories/checked_files.hpp"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <utility>

#include "cli/raftsim/print.hpp"
#include "cli/raftsim/verbs.hpp"
#include "core/base/plural.hpp"

namespace raftsim {

namespace {

std::string key_list_line(const std::vector<std::string>& keys, const std::string& noun) {
  constexpr std::size_t kKeysNamedMax = 20;
  const auto named = std::min(keys.size(), kKeysNamedMax);
  auto line = base::count_of(keys.size(), noun);
  for (std::size_t i = 0; i < named; ++i) line += (i == 0 ? ": " : ", ") + keys[i];
  return named == keys.size() ? line : line + " and " + std::to_string(keys.size() - named) + " more";
}

nlohmann::ordered_json checked_file_json(const CheckedFile& file) {
  nlohmann::ordered_json line{
      {"file", file.path}, {"verdict", file.verdict_name()}, {"summary", file.verdict}};
  if (!file.why.empty()) line["what"] = file.why;
  if (!file.failing_keys.empty()) {
    line["failing_keys"] = file.failing_keys;
    line["undecided_keys"] = file.undecided_keys;
  }
  line["lines"] = file.explanation;
  return line;
}

}  // namespace

std::string CheckedFile::verdict_name() const {
  if (!answer) return "invalid";
  return answer == ::check::Answer::violation ? "violation"
         : answer == ::check::Answer::pass    ? "pass"
                                              : "inconclusive";
}

std::vector<std::string> CheckedFile::key_lines() const {
  if (failing_keys.size() + undecided_keys.size() <= 1) return {};
  std::vector lines{key_list_line(failing_keys, "failing key")};
  if (!undecided_keys.empty()) lines.push_back(key_list_line(undecided_keys, "undecided key"));
  return lines;
}

CheckedFiles::CheckedFiles(const std::vector<std::string>& paths, bool json) : paths_(paths), json_(json) {}

void CheckedFiles::print_verdict(const std::string& verdict) const {
  write_console(stdout, (paths_.size() > 1 ? paths_[done_.size()] + ": " : "") + verdict + "\n");
  std::fflush(stdout);
}

void CheckedFiles::announce_violation(const std::string& verdict) {
  const std::lock_guard lock(mutex_);
  if (announced_ || done_.size() == paths_.size()) return;
  announced_ = verdict;
  if (!json_) print_verdict(verdict);
}

void CheckedFiles::add(CheckedFile file) {
  const std::lock_guard lock(mutex_);
  if (done_.size() < paths_.size()) complete(std::move(file));
}

void CheckedFiles::add_picture(std::string html) {
  const std::lock_guard lock(mutex_);
  if (!is_closed_) done_.back().picture = std::move(html);
}

void CheckedFiles::complete(CheckedFile file) {
  if (!file.answer) complain(file.verdict);
  if (json_) {
    print_json_line(checked_file_json(file));
  } else {
    if (file.answer && !announced_) print_verdict(file.verdict);
    for (const auto& line : file.explanation) write_console(stdout, line + "\n");
    std::fflush(stdout);
  }
  const auto previous = std::exchange(started_, std::chrono::steady_clock::now());
  file.elapsed_ns = static_cast<std::uint64_t>(std::chrono::nanoseconds(started_ - previous).count());
  done_.push_back(std::move(file));
  announced_.reset();
}

std::vector<CheckedFile> CheckedFiles::close(const std::string& limit) {
  const std::lock_guard lock(mutex_);
  is_closed_ = true;
  if (announced_)
    complete(
        {paths_[done_.size()], ::check::Answer::violation, *announced_, {"no counterexample: " + limit}});
  while (done_.size() < paths_.size())
    complete({paths_[done_.size()], ::check::Answer::undecided, "undecided: " + limit});
  return done_;
}

}  // namespace raftsim
