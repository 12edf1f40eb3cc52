// Reads from /proc how other processes were started and are connected. Whatever cannot be read, for example
// from a process of another user, counts as absent.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/common/process.hpp"
#include "core/base/result.hpp"

namespace lockctl {

// Returns the process and its ancestors, the nearest first.
std::vector<cli::Process> lineage_of(pid_t pid);

// Compares pid and start time, so a process that reuses the pid is a different one.
bool is_same_process(const cli::Process& one, const cli::Process& other);
bool has_exited(const cli::Process& process);

// Waits until the process sleeps or has exited, for at most a second.
void await_idle(pid_t pid);

bool is_shell(pid_t pid);
// Returns the name that `ps -e` shows.
std::string command_name_of(pid_t pid);
// Returns the target of a link below /proc/PID, such as fd/1.
std::string link_of_process(pid_t pid, const char* entry);
// Returns the text of /proc/PID/cgroup.
std::string control_groups_of(pid_t pid);
bool ignores_signal(pid_t pid, int signal);
// Returns true if the signal is pending although the process has not blocked it.
bool has_yet_to_take(pid_t pid, int signal);
// Returns true if this user may not read the descriptors of the process.
bool is_hidden(pid_t pid);
// Returns text such as `411 (make), 415 (cc)`.
std::string describe_processes(const std::vector<cli::Process>& processes);

bool is_older(const cli::Process& one, const cli::Process& other);
bool is_among(const cli::Process& process, const std::vector<cli::Process>& processes);

// Returns true if the command line of `outer` ends with the arguments of `inner`, as that of timeout or sudo
// does.
bool wraps(pid_t outer, pid_t inner);

// Returns true if both have the same command line, as a shell and its subshell do.
bool runs_same_command(pid_t one, pid_t other);

// The anonymous pipes that a process has open, by inode.
struct OpenPipes {
  std::set<std::uint64_t> read, written;
  std::optional<std::uint64_t> standard_input, standard_output;
};
OpenPipes open_pipes_of(pid_t pid);

// How a shell without job control has started its child, or an ancestor of that child.
enum class JobKind : std::uint8_t {
  foreground,
  unknown,
  like_background,  // A foreground command with a redirection can look the same.
  background
};
JobKind job_kind_of(const cli::Process& child, const cli::Process& shell);
inline bool is_background_job(const cli::Process& child, const cli::Process& shell) {
  return job_kind_of(child, shell) == JobKind::background;
}

// Fails if the kernel or a sandbox lacks a system call with which work is watched and stopped.
base::Status check_kernel();

}  // namespace lockctl
