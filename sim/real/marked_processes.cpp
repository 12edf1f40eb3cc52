#include "sim/real/marked_processes.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <vector>

#include "core/base/parse_integer.hpp"
#include "net/relay/socket_owners.hpp"

namespace real {
namespace {

// Returns the numbers in /proc, or in the list of a process's threads.
std::vector<pid_t> listed_ids(const std::string& directory) {
  std::vector<pid_t> ids;
  std::error_code error;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    if (const auto id = base::parse_integer<pid_t>(at->path().filename().string())) ids.push_back(*id);
  }
  return ids;
}

bool has_variable(pid_t process, const std::string& wanted) {
  std::ifstream variables("/proc/" + std::to_string(process) + "/environ");
  for (std::string variable; std::getline(variables, variable, '\0');) {
    if (variable == wanted) return true;
  }
  return false;
}

std::set<pid_t> marked_processes(const std::string& machine) {
  const auto mark = kMachineVariable + ("=" + machine);
  auto open = listed_ids("/proc");
  std::erase_if(open, [&](pid_t process) { return !has_variable(process, mark); });
  std::set<pid_t> found;
  while (!open.empty()) {
    const auto process = open.back();
    open.pop_back();
    if (!found.insert(process).second) continue;
    const auto threads = "/proc/" + std::to_string(process) + "/task/";
    for (const auto thread : listed_ids(threads)) {
      std::ifstream children(threads + std::to_string(thread) + "/children");
      for (pid_t child = 0; children >> child;) open.push_back(child);
    }
  }
  return found;
}

}  // namespace

bool is_process_alive(pid_t process) {
  std::string status;
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), status);
  const auto name_end = status.rfind(") ");
  return name_end != std::string::npos && !status.substr(name_end).starts_with(") Z");
}

bool has_marked(const std::string& machine) {
  return !marked_processes(machine).empty();
}

bool has_socket(const std::string& machine, std::uint64_t inode) {
  return std::ranges::any_of(marked_processes(machine), [&](pid_t process) {
    return std::ranges::count(net::sockets_of(process), inode) > 0;
  });
}

std::set<pid_t> stop_marked(const std::string& machine) {
  std::set<pid_t> stopped;
  // A process may start another one before it stops.
  for (bool has_grown = true; has_grown;) {
    const auto before = stopped.size();
    for (const auto process : marked_processes(machine)) {
      if (stopped.insert(process).second) ::kill(process, SIGSTOP);
    }
    has_grown = stopped.size() > before;
  }
  return stopped;
}

void continue_marked(const std::string& machine) {
  for (const auto process : marked_processes(machine)) ::kill(process, SIGCONT);
}

void continue_marked_work(const std::string& machine) {
  for (const auto process : marked_processes(machine)) {
    std::error_code error;
    const auto program = std::filesystem::read_symlink("/proc/" + std::to_string(process) + "/exe", error);
    if (program.filename() != "lockctl") ::kill(process, SIGCONT);
  }
}

void kill_marked(const std::string& machine) {
  for (const auto process : stop_marked(machine)) ::kill(process, SIGKILL);
}

}  // namespace real
