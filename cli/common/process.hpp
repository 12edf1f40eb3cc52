// Other processes, by /proc: who descends from whom, and signals that never hit a recycled pid.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

namespace cli {

// A pid means one process only together with when it started.
struct Process {
  pid_t pid = 0;
  pid_t parent = 0;
  pid_t group = 0;
  pid_t session = 0;
  char state = '?';           // as in proc(5)
  std::uint64_t started = 0;  // clock ticks after boot
  std::uint64_t threads = 1;

  // Z is also a process whose first thread has ended before the others.
  bool alive() const { return state != 'X' && (state != 'Z' || threads > 1); }
  bool operator==(const Process&) const = default;
};

// One line of /proc/PID/stat. The second field may hold anything, also spaces and parentheses.
std::optional<Process> parse_stat(std::string_view line);
// Nothing: there is no such process.
std::optional<Process> find_process(pid_t pid);
// Returns the command line, which is empty if the process has exited.
std::vector<std::string> arguments_of(pid_t pid);
// Returns true if the process has been forked and has started no other program, like a subshell.
bool is_plain_fork(pid_t pid);

// Returns the names in a directory below /proc that are numbers, or none if it cannot be read.
std::vector<int> numbers_in_proc(const std::string& path);
inline std::vector<pid_t> all_processes() {
  return numbers_in_proc(".");
}

// Also those that are dead and wait to be reaped. Of the first thread alone it is told in a few microseconds.
enum class Threads { first, all };
std::vector<pid_t> children_of(pid_t parent, Threads threads = Threads::all);

// Every process below `root` that is alive, at one moment or another of the call. A process that forks while
// this runs may hide a child: repeat until nothing is left.
std::vector<Process> descendants_of(pid_t root);

enum class Signalled { yes, gone, not_permitted };
// Only the process that had this pid and start.
Signalled send_signal(const Process& process, int signal);

}  // namespace cli
