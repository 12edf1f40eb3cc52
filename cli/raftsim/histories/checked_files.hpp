// The results of `raftsim check`, which are printed as soon as they are known.
#pragma once

#include <chrono>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/check_file.hpp"

namespace raftsim {

struct CheckedFile {
  std::string path;
  std::optional<::check::Answer> answer = {};  // nullopt if the file is invalid
  std::string verdict = {};                    // one line, or the error
  std::vector<std::string> explanation = {};
  std::string why = {};      // the sentence of a counterexample
  std::string picture = {};  // from history_html()
  std::uint64_t elapsed_ns = 0;
  std::vector<std::string> failing_keys = {};
  std::vector<std::string> undecided_keys = {};  // beside a failing one

  // Returns "pass", "violation", "inconclusive" or "invalid".
  std::string verdict_name() const;
  // Returns a line for each of the two lists, unless the explanation concerns the only key in them.
  std::vector<std::string> key_lines() const;
};

// The files are checked in order. All methods are thread-safe.
class CheckedFiles {
 public:
  // With `json`, each file gets one line when it is complete.
  CheckedFiles(const std::vector<std::string>& paths, bool json);

  // Prints the verdict of the current file, unless that has happened.
  void announce_violation(const std::string& verdict);
  // Completes the current file.
  void add(CheckedFile file);
  // Adds a picture to the file that was completed last.
  void add_picture(std::string html);
  // Returns all results. `limit` is the reason why the remaining files have none. Later calls have no effect.
  std::vector<CheckedFile> close(const std::string& limit);

 private:
  void print_verdict(const std::string& verdict) const;
  void complete(CheckedFile file);

  std::mutex mutex_;
  std::vector<std::string> paths_;
  bool json_;
  std::vector<CheckedFile> done_;
  bool is_closed_ = false;
  std::optional<std::string> announced_;  // of the current file
  std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
};

}  // namespace raftsim
