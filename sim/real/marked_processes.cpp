#include "sim/real/marked_processes.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <set>

#include "core/base/parse_integer.hpp"
#include "net/relay/socket_owners.hpp"

namespace real {

std::vector<pid_t> marked_processes(const std::string& machine) {
  const auto mark = kMachineVariable + ("=" + machine);
  std::vector<pid_t> found;
  std::error_code error;
  for (std::filesystem::directory_iterator at("/proc", error), end; !error && at != end;
       at.increment(error)) {
    const auto pid = base::parse_integer<pid_t>(at->path().filename().string());
    if (!pid) continue;
    std::ifstream variables(at->path() / "environ");
    for (std::string variable; std::getline(variables, variable, '\0');) {
      if (variable == mark) found.push_back(*pid);
    }
  }
  return found;
}

bool has_socket(const std::string& machine, std::uint64_t inode) {
  return std::ranges::any_of(marked_processes(machine), [&](pid_t process) {
    return std::ranges::count(net::sockets_of(process), inode) > 0;
  });
}

void kill_marked(const std::string& machine) {
  std::set<pid_t> stopped;
  // A process may start another one before it stops.
  for (bool has_grown = true; has_grown;) {
    const auto before = stopped.size();
    for (const auto process : marked_processes(machine)) {
      if (stopped.insert(process).second) ::kill(process, SIGSTOP);
    }
    has_grown = stopped.size() > before;
  }
  for (const auto process : stopped) ::kill(process, SIGKILL);
}

}  // namespace real
