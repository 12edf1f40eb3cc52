#include "core/holder/outcome.hpp"

#include <cerrno>

namespace holder {
namespace {

constexpr int kKillSignal = 9;

std::string warning_about(const CommandEnd& end) {
  const std::string& worker = end.exit.left_behind.worker;
  std::string text;
  if (!worker.empty())
    text = "processes that the command left running were stopped, and " + worker +
           " may still have been working";
  if (end.write_error.empty()) return text;
  return text + (text.empty() ? "" : "; ") +
         "the output of the command could not be written: " + end.write_error;
}

}  // namespace

CommandOutcome outcome_of(const CommandEnd& end) {
  using enum CommandOutcome::Kind;
  const auto outcome = [&](CommandOutcome::Kind kind, int code, int signal = 0) {
    return CommandOutcome{kind, code, signal, warning_about(end), end.session_expired, end.has_survivors};
  };
  const Exit& exit = end.exit;
  if (end.exec_error != 0) return outcome(not_started, code_of_exec_error(end.exec_error));
  if (end.lost) return outcome(end.over_max ? overlong : lost, kLost);
  const int code = exit.code == 0 && !end.write_error.empty() ? kFailed : exit.code;
  if (end.was_stopped || (end.interrupted && exit.code != 0)) return outcome(interrupted, code, exit.signal);
  if (end.is_output_unread) return outcome(output_unread, kUnknownOutcome);
  if (exit.signal == kKillSignal) return outcome(crashed, code, exit.signal);
  return outcome(code == 0 ? succeeded : failed, code, exit.signal);
}

int code_of_exec_error(int error) {
  return error == ENOENT || error == ENOTDIR ? kNotFound : kNotExecutable;
}

}  // namespace holder
