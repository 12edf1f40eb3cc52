// What is said to a person: on standard error, after `lockctl: `.
#pragma once

#include <string>

#include "cli/common/exit_code.hpp"
#include "core/api/types.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// Errors, always; on one line, whatever others have put into it. The same below.
void print_error(const std::string& line);
// The same, for a program that ends with `code`.
int fail(const std::string& line, int code = cli::kFailed);
// Unless -q.
void print_notice(bool quiet, const std::string& line);

// A length of time as one reads it: to the second above a minute, to a tenth above a second.
std::string format_rounded(base::Duration duration);

// One line that is written over in place, by what is said below, too; for a terminal only. Gone when this
// ends.
class ProgressLine {
 public:
  ~ProgressLine() { clear(); }
  void show(const std::string& line);
  void clear();
};

bool stderr_is_terminal();

// The whole text, or false.
bool print(const std::string& text);
// The exit code at the end: an answer that did not get through is none, and complained about.
int check_printed(int code);

}  // namespace lockctl
