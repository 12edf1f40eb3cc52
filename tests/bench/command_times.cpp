// Spawns commands without a shell, in a new order in each round, and measures their wall time and page
// faults.
//   command_times ROUNDS [--row LABEL COMMAND [--then COMMAND]...]...
// A COMMAND is [NAME=VALUE]... PATH [ARG...]. In an ARG, {round} is the number of the round, {pid} is this
// process, and {output} is the first line that the previous command printed. The output has a line per row:
// the label, the median milliseconds and the median page faults, separated by tabs. A command that fails ends
// the run.
#include <cerrno>
#include <csignal>
#include <cstring>
#include <numeric>
#include <random>
#include <spawn.h>
#include <string>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/bench/window.hpp"

namespace {

// These rounds fill the page cache and lockctl's cache of the leader, and are not measured.
constexpr int kWarmupRounds = 2;
constexpr unsigned kTimeoutSeconds = 30;

struct Command {
  std::vector<std::string> variables, arguments;
};

struct Row {
  const char* label;
  std::vector<Command> commands{1};
  std::vector<double> times_ms{}, faults{};
};

std::vector<Row> parse_rows(char** argument) {
  std::vector<Row> rows;
  for (; *argument != nullptr; ++argument) {
    const std::string text = *argument;
    if (text == "--row" && argument[1] != nullptr) {
      rows.push_back({*++argument});
    } else if (rows.empty()) {
      errx(2, "'%s' is before the first --row LABEL", text.c_str());
    } else if (text == "--then") {
      rows.back().commands.emplace_back();
    } else {
      auto& command = rows.back().commands.back();
      const bool is_variable = command.arguments.empty() && text[0] != '/' && text.find('=') != text.npos;
      (is_variable ? command.variables : command.arguments).push_back(text);
    }
  }
  return rows;
}

void substitute(std::string& text, std::string_view name, const std::string& value) {
  if (const auto at = text.find(name); at != text.npos) text.replace(at, name.size(), value);
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers(texts.size() + 1);
  std::transform(texts.begin(), texts.end(), pointers.begin(), [](std::string& text) { return text.data(); });
  return pointers;
}

// Waits for a child, or for any child if `pid` is -1, and adds its page faults. Returns its wait status, or
// nullopt if there is no child.
std::optional<int> reap(const Row& row, pid_t pid, double& faults) {
  int status = 0;
  rusage usage{};
  if (wait4(pid, &status, 0, &usage) < 0) {
    if (errno == ECHILD) return std::nullopt;
    if (pid > 0) kill(pid, SIGKILL);
    errx(1, "%s: a process still runs after %u s", row.label, kTimeoutSeconds);
  }
  faults += static_cast<double>(usage.ru_minflt + usage.ru_majflt);
  return status;
}

// Adds the command's time and faults to the row's last sample, and returns the first line of its output.
std::string run(Row& row, Command command) {
  if (command.arguments.empty()) errx(2, "%s: a command is empty", row.label);
  for (char** variable = environ; *variable != nullptr; ++variable) command.variables.emplace_back(*variable);
  const auto arguments = pointers_to(command.arguments), variables = pointers_to(command.variables);
  const int output = memfd_create("output", MFD_CLOEXEC);
  posix_spawn_file_actions_t actions;
  if (output < 0 || posix_spawn_file_actions_init(&actions) != 0 ||
      posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO) != 0)
    errx(1, "cannot capture the output of a command");

  pid_t pid = 0;
  const auto began = bench::Clock::now();
  if (const int error =
          posix_spawn(&pid, arguments[0], &actions, nullptr, arguments.data(), variables.data()))
    errx(1, "%s: %s: %s", row.label, arguments[0], std::strerror(error));
  const int status = reap(row, pid, row.faults.back()).value_or(-1);
  row.times_ms.back() += bench::Seconds(bench::Clock::now() - began).count() * 1e3;

  char text[256] = {};
  if (pread(output, text, sizeof text - 1, 0) < 0) err(1, "pread");
  close(output);
  posix_spawn_file_actions_destroy(&actions);
  if (status != 0) {
    errx(1, "%s: %s ended with status %d and the output '%s'", row.label, arguments[0],
         WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), text);
  }
  return {text, std::strcspn(text, "\n")};
}

void take_sample(Row& row, int round) {
  alarm(kTimeoutSeconds);
  row.times_ms.push_back(0);
  row.faults.push_back(0);
  std::string output;
  for (auto command : row.commands) {
    for (auto& argument : command.arguments) {
      substitute(argument, "{round}", std::to_string(round));
      substitute(argument, "{pid}", std::to_string(getpid()));
      substitute(argument, "{output}", output);
    }
    output = run(row, std::move(command));
  }
  // A process that outlives its command adds its faults but not its time, and must not slow down the next
  // row.
  while (reap(row, -1, row.faults.back())) continue;
}

double median_after_warmup(std::vector<double> samples) {
  samples.erase(samples.begin(), samples.begin() + kWarmupRounds);
  std::sort(samples.begin(), samples.end());
  return std::midpoint(samples[(samples.size() - 1) / 2], samples[samples.size() / 2]);
}

}  // namespace

int main(int count, char** arguments) {
  if (count < 5) errx(2, "usage: command_times ROUNDS [--row LABEL COMMAND [--then COMMAND]...]...");
  const auto rounds = static_cast<int>(bench::number_in(arguments[1], 1, 1e6));
  auto rows = parse_rows(arguments + 2);
  // Without SA_RESTART, the alarm interrupts wait4.
  struct sigaction interrupt {};
  interrupt.sa_handler = [](int) {};
  if (sigaction(SIGALRM, &interrupt, nullptr) != 0) err(1, "sigaction");
  if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) err(1, "prctl");

  std::vector<std::reference_wrapper<Row>> order(rows.begin(), rows.end());
  std::minstd_rand random;
  for (int round = 0; round < kWarmupRounds + rounds; ++round) {
    std::shuffle(order.begin(), order.end(), random);
    for (Row& row : order) take_sample(row, round);
  }
  for (const auto& row : rows)
    std::printf("%s\t%.3f\t%.0f\n", row.label, median_after_warmup(row.times_ms),
                median_after_warmup(row.faults));
}
