#include "cli/common/process.hpp"

#include <cerrno>
#include <charconv>
#include <dirent.h>
#include <fcntl.h>
#include <memory>
#include <set>
#include <string>
#include <sys/syscall.h>
#include <unistd.h>

#include "cli/common/procfs.hpp"
#include "core/base/parse_integer.hpp"

namespace cli {
namespace {

// Of a path below /proc. Without streams: also called by processes that were forked and never exec.
std::string read_proc(const std::string& path) {
  const int fd = ::openat(procfs(), path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return {};
  std::string text;
  char piece[4096];
  for (ssize_t n; (n = ::read(fd, piece, sizeof piece)) > 0;) text.append(piece, static_cast<std::size_t>(n));
  ::close(fd);
  return text;
}

template <class T>
bool parse_field(std::string_view fields, int wanted, T& value) {
  for (int i = 0; i < wanted; ++i) {
    const auto space = fields.find(' ');
    if (space == std::string_view::npos) return false;
    fields.remove_prefix(space + 1);
  }
  return std::from_chars(fields.data(), fields.data() + fields.size(), value).ec == std::errc();
}

// Kernels without CONFIG_PROC_CHILDREN tell a process's children only by asking all for their parent.
bool lists_children() {
  static const bool listed = [] {
    const auto self = std::to_string(::getpid());
    return ::faccessat(procfs(), (self + "/task/" + self + "/children").c_str(), R_OK, 0) == 0;
  }();
  return listed;
}

std::vector<pid_t> search_children(pid_t parent) {
  std::vector<pid_t> found;
  for (const pid_t pid : all_processes()) {
    if (const auto process = find_process(pid); process && process->parent == parent) found.push_back(pid);
  }
  return found;
}

}  // namespace

std::vector<pid_t> numbers_in_proc(const std::string& path) {
  std::vector<pid_t> numbers;
  const int fd = ::openat(procfs(), path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const std::unique_ptr<DIR, int (*)(DIR*)> folder(fd < 0 ? nullptr : ::fdopendir(fd), &::closedir);
  if (!folder) return numbers;
  while (const dirent* entry = ::readdir(folder.get())) {
    if (const auto number = base::parse_integer<pid_t>(entry->d_name)) numbers.push_back(*number);
  }
  return numbers;
}

std::optional<Process> parse_stat(std::string_view line) {
  const auto open = line.find('(');
  const auto close = line.rfind(')');
  if (open == std::string_view::npos || close == std::string_view::npos || close + 4 > line.size())
    return std::nullopt;
  Process process;
  if (!parse_field(line, 0, process.pid)) return std::nullopt;
  process.state = line[close + 2];
  const auto after_state = line.substr(close + 4);
  // proc(5): field 4 is the parent, 5 the group, 6 the session, 20 the threads, 22 the start time;
  // after_state begins with field 4.
  const bool whole =
      parse_field(after_state, 0, process.parent) && parse_field(after_state, 1, process.group) &&
      parse_field(after_state, 2, process.session) && parse_field(after_state, 16, process.threads) &&
      parse_field(after_state, 18, process.started);
  if (!whole) return std::nullopt;
  return process;
}

std::optional<Process> find_process(pid_t pid) {
  return parse_stat(read_proc(std::to_string(pid) + "/stat"));
}

std::vector<std::string> arguments_of(pid_t pid) {
  const auto text = read_proc(std::to_string(pid) + "/cmdline");
  std::vector<std::string> arguments;
  for (std::size_t at = 0; at < text.size(); at += arguments.back().size() + 1)
    arguments.emplace_back(text.c_str() + at);
  return arguments;
}

// proc(5): field 9 has the kernel's PF_* flags.
bool is_plain_fork(pid_t pid) {
  constexpr std::uint64_t kForkedWithoutExec = 0x40;
  const auto line = read_proc(std::to_string(pid) + "/stat");
  std::uint64_t flags = 0;
  return parse_stat(line) && parse_field(std::string_view(line).substr(line.rfind(')') + 4), 5, flags) &&
         (flags & kForkedWithoutExec) != 0;
}

std::vector<pid_t> children_of(pid_t parent, Threads threads) {
  if (!lists_children()) return search_children(parent);
  const auto tasks = std::to_string(parent) + "/task";
  std::vector<pid_t> children;
  for (const pid_t thread : threads == Threads::first ? std::vector{parent} : numbers_in_proc(tasks)) {
    const auto listed = read_proc(tasks + "/" + std::to_string(thread) + "/children");
    const char* const end = listed.data() + listed.size();
    pid_t child = 0;
    for (const char* at = listed.data(); at < end; ++at) {
      const auto [behind, error] = std::from_chars(at, end, child);
      if (error != std::errc()) break;
      children.push_back(child);
      at = behind;
    }
  }
  return children;
}

std::vector<Process> descendants_of(pid_t root) {
  std::vector<Process> found;
  std::set<pid_t> seen{root};
  std::vector<pid_t> open{root};
  while (!open.empty()) {
    const pid_t parent = open.back();
    open.pop_back();
    for (const pid_t child : children_of(parent)) {
      if (!seen.insert(child).second) continue;
      open.push_back(child);
      if (const auto process = find_process(child); process && process->alive()) found.push_back(*process);
    }
  }
  return found;
}

Signalled send_signal(const Process& process, int signal) {
  const int fd = static_cast<int>(::syscall(SYS_pidfd_open, process.pid, 0));
  if (fd < 0) return Signalled::gone;
  // The descriptor pins whoever has the pid now: that it is still the same process is checked after.
  const auto now = find_process(process.pid);
  auto result = Signalled::gone;
  if (now && now->started == process.started && now->alive()) {
    if (::syscall(SYS_pidfd_send_signal, fd, signal, nullptr, 0) == 0) {
      result = Signalled::yes;
    } else if (errno == EPERM) {
      result = Signalled::not_permitted;
    }
  }
  ::close(fd);
  return result;
}

}  // namespace cli
