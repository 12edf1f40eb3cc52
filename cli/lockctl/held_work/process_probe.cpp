#include "cli/lockctl/held_work/process_probe.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <linux/kcmp.h>
#include <string>
#include <string_view>
#include <sys/syscall.h>
#include <thread>
#include <tuple>
#include <unistd.h>

#include "cli/common/procfs.hpp"

namespace lockctl {
namespace {

std::filesystem::path proc_path(pid_t pid, const char* entry) {
  return std::filesystem::path(cli::procfs_path()) / std::to_string(pid) / entry;
}

std::filesystem::path link_target(const std::filesystem::path& link) {
  std::error_code unreadable;
  return std::filesystem::read_symlink(link, unreadable);
}

std::vector<std::string> command_line_of(pid_t pid) {
  std::vector<std::string> arguments;
  std::ifstream file(proc_path(pid, "cmdline"));
  for (std::string argument; std::getline(file, argument, '\0');) arguments.push_back(argument);
  return arguments;
}

bool is_busy(pid_t pid) {
  const auto process = cli::find_process(pid);
  return process && (process->state == 'R' || process->state == 'D');
}

// `field` names a signal mask in /proc/PID/status.
bool has_signal_in(pid_t pid, std::string_view field, int signal) {
  std::ifstream file(proc_path(pid, "status"));
  for (std::string name; file >> name;) {
    std::uint64_t mask = 0;
    if (name == field && file >> std::hex >> mask) return ((mask >> (signal - 1)) & 1) != 0;
  }
  return false;
}

std::optional<std::uint64_t> pipe_behind(const std::filesystem::path& descriptor) {
  constexpr std::string_view kPipeLink = "pipe:[";
  const auto target = link_target(descriptor).string();
  if (!target.starts_with(kPipeLink)) return std::nullopt;
  std::uint64_t pipe = 0;
  std::from_chars(target.data() + kPipeLink.size(), target.data() + target.size(), pipe);
  return pipe;
}

bool reads_null_device(pid_t pid) {
  return link_target(proc_path(pid, "fd/0")) == "/dev/null";
}

}  // namespace

std::string link_of_process(pid_t pid, const char* entry) {
  return link_target(proc_path(pid, entry)).string();
}

bool is_hidden(pid_t pid) {
  std::error_code error;
  return std::filesystem::read_symlink(proc_path(pid, "cwd"), error).empty() &&
         error == std::errc::permission_denied;
}

std::string describe_processes(const std::vector<cli::Process>& processes) {
  constexpr std::size_t kNamedMax = 8;
  std::string text;
  for (std::size_t i = 0; i < std::min(processes.size(), kNamedMax); ++i) {
    const pid_t pid = processes[i].pid;
    text += (i > 0 ? ", " : "") + std::to_string(pid) + " (" + command_name_of(pid) + ")";
  }
  if (processes.size() > kNamedMax) text += " and " + std::to_string(processes.size() - kNamedMax) + " more";
  return text;
}

std::vector<cli::Process> lineage_of(pid_t pid) {
  std::vector<cli::Process> lineage;
  for (auto process = cli::find_process(pid); process; process = cli::find_process(process->parent)) {
    // A parent that is younger than its child has reused the pid of the real one.
    if (!lineage.empty() && process->started > lineage.back().started) break;
    lineage.push_back(*process);
  }
  return lineage;
}

bool is_same_process(const cli::Process& one, const cli::Process& other) {
  return one.pid == other.pid && one.started == other.started;
}

bool has_exited(const cli::Process& process) {
  const auto now = cli::find_process(process.pid);
  return !now || !is_same_process(*now, process) || !now->alive();
}

void await_idle(pid_t pid) {
  constexpr int kLooksMax = 500;
  constexpr std::chrono::milliseconds kPause{2};
  for (int look = 0; look < kLooksMax && is_busy(pid); ++look) std::this_thread::sleep_for(kPause);
}

bool is_shell(pid_t pid) {
  constexpr std::string_view kShells[] = {"ash", "bash", "busybox", "csh",  "dash", "fish",
                                          "ksh", "mksh", "sh",      "tcsh", "yash", "zsh"};
  // A version, or " (deleted)" after an upgrade, may follow the name.
  const auto program = link_target(proc_path(pid, "exe")).filename().string();
  const auto name = program.substr(0, program.find_first_of("0123456789-. "));
  return std::ranges::find(kShells, name) != std::end(kShells);
}

std::string command_name_of(pid_t pid) {
  std::string name;
  std::getline(std::ifstream(proc_path(pid, "comm")), name);
  return name;
}

bool ignores_signal(pid_t pid, int signal) {
  return has_signal_in(pid, "SigIgn:", signal);
}

bool has_yet_to_take(pid_t pid, int signal) {
  return has_signal_in(pid, "ShdPnd:", signal) && !has_signal_in(pid, "SigBlk:", signal);
}

std::string control_groups_of(pid_t pid) {
  std::string text;
  std::getline(std::ifstream(proc_path(pid, "cgroup")), text, '\0');
  return text;
}

// Within one tick, pids rise.
bool is_older(const cli::Process& one, const cli::Process& other) {
  return std::tie(one.started, one.pid) < std::tie(other.started, other.pid);
}

bool is_among(const cli::Process& process, const std::vector<cli::Process>& processes) {
  return std::ranges::any_of(processes, [&](const auto& one) { return is_same_process(one, process); });
}

bool wraps(pid_t outer, pid_t inner) {
  const auto whole = command_line_of(outer), part = command_line_of(inner);
  // A wrapper may spell the program's name differently.
  return part.size() > 1 && whole.size() > part.size() &&
         std::equal(part.rbegin(), part.rend() - 1, whole.rbegin());
}

bool runs_same_command(pid_t one, pid_t other) {
  return command_line_of(one) == command_line_of(other);
}

OpenPipes open_pipes_of(pid_t pid) {
  namespace fs = std::filesystem;
  OpenPipes pipes;
  std::error_code error, closed;
  for (fs::directory_iterator at(proc_path(pid, "fd"), error), end; at != end; at.increment(error)) {
    const auto pipe = pipe_behind(at->path());
    if (!pipe) continue;
    // The permissions of the link are the access mode of the descriptor.
    const auto mode = fs::symlink_status(at->path(), closed).permissions();
    if (closed) continue;
    ((mode & fs::perms::owner_write) != fs::perms::none ? pipes.written : pipes.read).insert(*pipe);
    if (at->path().filename() == "0") pipes.standard_input = pipe;
    if (at->path().filename() == "1") pipes.standard_output = pipe;
  }
  return pipes;
}

// A background job ignores SIGINT and SIGQUIT, and has /dev/null as its input unless that is redirected
// (POSIX, Shell Command Language §2.9.3). The shell itself may be such a job. bash catches SIGINT for a
// moment before each wait, and throughout a function that is a job. It ignores SIGQUIT, except in its
// subshells.
JobKind job_kind_of(const cli::Process& child, const cli::Process& shell) {
  const bool ignores_interrupt = ignores_signal(child.pid, SIGINT), reads_null = reads_null_device(child.pid);
  const bool is_redirected = reads_null && !reads_null_device(shell.pid);
  if (reads_null && (ignores_interrupt || cli::is_plain_fork(child.pid)) &&
      ignores_signal(child.pid, SIGQUIT) &&
      (is_redirected || ::syscall(SYS_kcmp, child.pid, shell.pid, KCMP_FILE, 0, 0) > 0))
    return JobKind::background;
  // fish blocks the signal instead. Any shell blocks signals while it starts a command.
  if (ignores_interrupt || has_signal_in(child.pid, "SigBlk:", SIGINT)) {
    await_idle(shell.pid);
    if (has_signal_in(shell.pid, ignores_interrupt ? "SigIgn:" : "SigBlk:", SIGINT)) return JobKind::unknown;
    return ignores_interrupt ? JobKind::background : JobKind::like_background;
  }
  // bash restores SIGINT when it replaces a background subshell with its only command.
  if (is_redirected) return JobKind::like_background;
  return child.group == shell.group ? JobKind::foreground : JobKind::unknown;
}

base::Status check_kernel() {
  const int self = static_cast<int>(::syscall(SYS_pidfd_open, ::getpid(), 0));
  const auto descriptor = static_cast<unsigned>(self);
  const char* missing = self < 0                                                     ? "pidfd_open"
                        : ::syscall(SYS_pidfd_send_signal, self, 0, nullptr, 0) != 0 ? "pidfd_send_signal"
                        : ::close_range(descriptor, descriptor, 0) != 0              ? "close_range"
                                                                                     : nullptr;
  if (missing == nullptr) return base::Done{};
  const std::string why = std::strerror(errno);
  if (self >= 0) ::close(self);
  return base::Error{std::string("cannot watch or stop processes, because the system call ") + missing +
                     " fails (" + why +
                     "); use Linux 5.9 or later and a sandbox that allows the call, or `lockctl acquire` and "
                     "`release` without --while-pid"};
}

}  // namespace lockctl
