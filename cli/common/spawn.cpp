#include "cli/common/spawn.hpp"

#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace cli {
namespace {

struct Pipe {
  int out = -1, in = -1;
  bool open() {
    int ends[2];
    if (::pipe2(ends, O_CLOEXEC) != 0) return false;
    out = ends[0];
    in = ends[1];
    return true;
  }
  void close() const {
    if (out >= 0) ::close(out);
    if (in >= 0) ::close(in);
  }
};

// Returns 0 if the pipe is closed without data.
int read_int(int fd) {
  int number = 0;
  while (::read(fd, &number, sizeof number) < 0 && errno == EINTR) {
  }
  return number;
}

[[noreturn]] void exec_child(const Spawn& what, const Pipe& start, int report) {
  ::close(start.in);
  read_int(start.out);
  const int error = execute(what);
  [[maybe_unused]] const auto written = ::write(report, &error, sizeof error);
  ::_exit(127);
}

}  // namespace

int execute(const Spawn& what) {
  std::vector<char*> arguments;
  for (const auto& argument : what.command) arguments.push_back(const_cast<char*>(argument.c_str()));
  arguments.push_back(nullptr);
  for (const auto& entry : what.environment) ::putenv(const_cast<char*>(entry.c_str()));
  if (what.in_child) what.in_child();
  ::execvp(arguments[0], arguments.data());
  return errno;
}

Spawned spawn(const Spawn& what) {
  Pipe start, report;
  if (!start.open() || !report.open()) {
    const int error = errno;
    start.close();
    return {0, error};
  }
  const pid_t pid = ::fork();
  if (pid == 0) exec_child(what, start, report.in);
  int error = pid < 0 ? errno : 0;
  if (pid > 0 && what.in_parent) what.in_parent(pid);
  start.close();
  ::close(report.in);
  if (pid > 0) error = read_int(report.out);
  ::close(report.out);
  if (error == 0) return {pid, 0};
  if (pid > 0) ::waitpid(pid, nullptr, 0);
  return {0, error};
}

}  // namespace cli
