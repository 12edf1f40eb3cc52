#include "cli/lockctl/output/diagnostics.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <deque>
#include <poll.h>
#include <string_view>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utility>

#include "cli/common/display_width.hpp"
#include "cli/common/exit_code.hpp"
#include "cli/common/printable.hpp"
#include "cli/common/shell_word.hpp"
#include "cli/common/write_all.hpp"
#include "cli/lockctl/output/json.hpp"
#include "core/api/refusal_class.hpp"
#include "core/base/duration.hpp"
#include "core/base/redact.hpp"
#include "core/base/utf8.hpp"

namespace lockctl {
namespace {

int stdout_error = 0;  // the errno of the last print that failed

std::deque<std::string> pending_messages;
constexpr std::size_t kPendingMessagesMax = 256;

// Each line is one write, so that lines of several processes do not interleave. If the reader is gone, the
// line is lost but the process continues.
void write_oldest_message() {
  const auto before = ::signal(SIGPIPE, SIG_IGN);
  cli::write_all(STDERR_FILENO, pending_messages.front());
  ::signal(SIGPIPE, before);
  pending_messages.pop_front();
}

// A stalled reader, such as a terminal after Ctrl-S, must not stop the renewals of a lease.
void write_to_stderr(const std::string& text) {
  // Most messages of a long stall are lines of progress, so the newest are kept.
  if (pending_messages.size() == kPendingMessagesMax) pending_messages.pop_front();
  pending_messages.push_back(text);
  write_pending_messages();
}

std::size_t columns() {
  winsize size{};
  return ::ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

// Truncates the text to `columns` terminal columns. A character takes zero, one or two.
std::string cut(const std::string& text, std::size_t columns) {
  std::size_t end = 0;
  for (std::size_t taken = 0; end < text.size();) {
    const auto rest = std::string_view(text).substr(end);
    const auto character = rest.substr(0, std::max<std::size_t>(base::first_code_point(rest).bytes, 1));
    taken += cli::display_width(character);
    if (taken > columns) break;
    end += character.size();
  }
  return text.substr(0, end);
}

// Whether the cursor is on a progress line, which the next message must erase.
bool progress_line = false;
bool errors_are_json = false;
const char* message_prefix = "lockctl: ";

std::string recent_lines, omitted_lines;
constexpr std::size_t kRecentBytesMax = 8192;

void write_line(const std::string& line) {
  recent_lines += line;
  recent_lines.erase(0, recent_lines.size() - std::min(recent_lines.size(), kRecentBytesMax));
  if (omitted_lines.find(line) != std::string::npos) return;
  write_to_stderr((std::exchange(progress_line, false) ? "\r\x1b[K" : "") + line);
}

// Returns the text as one line, without secrets and control characters.
std::string sanitized(const std::string& text) {
  return cli::printable(base::redact(text));
}

void print_text(const std::string& line) {
  write_line(message_prefix + sanitized(line) + "\n");
}

void report(const std::string& line, const std::string& code, const char* kind = nullptr) {
  if (!errors_are_json) return print_text(line);
  std::map<std::string, Field> fields{{"code", code}, {"message", sanitized(line)}};
  if (kind != nullptr) fields.emplace("kind", std::string(kind));
  write_line(json_object(fields));
}

const char* name_of_exit_code(int code) {
  switch (code) {
    case cli::kUsage:
      return "usage";
    case cli::kUnknownOutcome:
      return "outcome_unknown";
    case cli::kDeadlock:
      return "deadlock";
    case cli::kLost:
      return "lost";
    case cli::kMixture:
      return "cluster_mismatch";
    case cli::kNotInTime:
      return "not_in_time";
    default:
      return "failed";
  }
}

}  // namespace

void write_pending_messages() {
  pollfd writable{STDERR_FILENO, POLLOUT, 0};
  while (!pending_messages.empty() && ::poll(&writable, 1, 0) > 0) write_oldest_message();
}

void finish_messages() {
  while (!pending_messages.empty()) write_oldest_message();
}

const std::string& recent_messages() {
  return recent_lines;
}

void omit_messages(std::string earlier) {
  omitted_lines = std::move(earlier);
}

void set_message_prefix(const char* prefix) {
  message_prefix = prefix;
}

void print_errors_as_json() {
  errors_are_json = true;
}

void print_error(const std::string& line, int code) {
  report(line, name_of_exit_code(code));
}

int fail(const std::string& line, int code) {
  return print_error(line, code), code;
}

int fail(const base::Error& error, int code) {
  if (error.code == base::ErrorCode::invalid) return fail(error.message, code);
  report(error.message, error.code == base::ErrorCode::system ? "system" : "too_new");
  return code;
}

int fail(const lock::Refused& refused, std::optional<int> code, const std::string& context) {
  const auto& its = lock::class_of(refused);
  report(context + refused.text(), name_of(refused.code), its.name);
  return code.value_or(its.exit_code);
}

void print_notice(bool quiet, const std::string& line) {
  if (!quiet) print_text(line);
}

void print_hint(bool quiet, const std::string& line) {
  print_notice(quiet, "hint: " + line + " (-q hides this hint)");
}

std::string format_rounded(base::Duration duration) {
  using namespace std::chrono_literals;
  const base::Duration unit = duration >= 1min ? base::Duration(1s)
                              : duration >= 1s ? base::Duration(100ms)
                                               : base::Duration(1ms);
  return base::format_duration(duration - duration % unit);
}

void ProgressLine::show(const std::string& line) {
  write_to_stderr("\r" + cut(message_prefix + sanitized(line), columns() - 1) + "\x1b[K");
  progress_line = true;
}

void ProgressLine::clear() {
  if (std::exchange(progress_line, false)) write_to_stderr("\r\x1b[K");
}

bool stderr_is_terminal() {
  return ::isatty(STDERR_FILENO) == 1;
}

bool print(const std::string& text) {
  static const bool is_terminal = ::isatty(STDOUT_FILENO) == 1;
  return is_terminal ? print_unescaped(cli::terminal_safe(text)) : print_unescaped(text);
}

bool print_unescaped(const std::string& text) {
  if (cli::write_all(STDOUT_FILENO, text)) return true;
  stdout_error = errno;
  return false;
}

int check_printed(int code) {
  if (stdout_error == 0 || code == cli::kFailed) return code;
  print_error(std::string("cannot write to standard output: ") + std::strerror(stdout_error));
  return cli::kFailed;
}

void print_wildcard_hint(bool quiet, const std::string& prefix, bool needs_flag) {
  if (!prefix.ends_with('*')) return;
  const auto stem = prefix.substr(0, prefix.find_last_not_of('*') + 1);
  const std::string flag = needs_flag && !stem.ends_with('/') ? "--prefix " : "";
  print_hint(quiet, "nothing matches '" + prefix + "', because * is not a wildcard here; " +
                        (stem.empty() ? "remove it" : "use " + flag + cli::shell_word(stem)));
}

}  // namespace lockctl
