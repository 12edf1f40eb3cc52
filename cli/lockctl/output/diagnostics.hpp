// What is said to a person: on standard error, after `lockctl: `.
#pragma once

#include <optional>
#include <string>

#include "cli/common/exit_code.hpp"
#include "core/api/types.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// A message that standard error does not accept at once is kept. This writes as many as it accepts now.
void write_pending_messages();
// Waits until all of them are written.
void finish_messages();

// Returns the last few messages, including those that were omitted.
const std::string& recent_messages();
// From now on, these messages are not printed again.
void omit_messages(std::string earlier);

void set_message_prefix(const char* prefix);
// From now on, errors are JSON objects with `code` and `message`. Notices stay as they are.
void print_errors_as_json();

// Errors, always; on one line, whatever others have put into it. The same below. `code` is the exit code that
// stands for this kind of error.
void print_error(const std::string& line, int code = cli::kFailed);
// The same, for a program that ends with `code`.
int fail(const std::string& line, int code = cli::kFailed);
int fail(const base::Error& error, int code = cli::kFailed);
// `context` precedes the refusal's text. The default exit code is that of the refusal's class.
int fail(const lock::Refused& refused, std::optional<int> code = {}, const std::string& context = "");
// Unless -q.
void print_notice(bool quiet, const std::string& line);
// Prints a notice about a likely mistake, and says that -q hides it.
void print_hint(bool quiet, const std::string& line);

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

// Writes to standard output, and returns false if that fails. On a terminal, control characters are escaped.
bool print(const std::string& text);
// Like print(), but never escapes. This is only for the output of the user's command.
bool print_unescaped(const std::string& text);
// The exit code at the end: an answer that did not get through is none, and complained about.
int check_printed(int code);

// Prints a hint if `prefix`, which matched nothing, ends in `*`. `needs_flag`: the subcommand needs --prefix
// for a prefix that does not end in a slash.
void print_wildcard_hint(bool quiet, const std::string& prefix, bool needs_flag = false);

}  // namespace lockctl
