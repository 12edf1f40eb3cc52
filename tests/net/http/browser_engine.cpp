#include "tests/net/http/browser_engine.hpp"

#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

namespace http_test {

BrowserProcess::BrowserProcess() {
  std::string pattern = (std::filesystem::temp_directory_path() / "lockd-browser-XXXXXX").string();
  EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
  profile_ = pattern;
}

BrowserProcess::~BrowserProcess() {
  if (pid_ > 0) {
    ::kill(-pid_, SIGKILL);
    ::waitpid(pid_, nullptr, 0);
  }
  std::error_code still_written;
  std::filesystem::remove_all(profile_, still_written);
}

void BrowserProcess::start(std::vector<std::string> command_line, std::map<int, int> descriptors) {
  std::vector<char*> arguments;
  for (auto& argument : command_line) arguments.push_back(argument.data());
  arguments.push_back(nullptr);
  pid_ = ::fork();
  if (pid_ != 0) return;
  ::setpgid(0, 0);
  // The files are first moved out of the way, because one may have the number that another needs.
  constexpr int kElsewhere = 100;
  for (auto& [number, file] : descriptors) file = ::fcntl(file, F_DUPFD_CLOEXEC, kElsewhere);
  const int null_fd = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
  ::dup2(null_fd, STDOUT_FILENO);
  ::dup2(null_fd, STDERR_FILENO);
  for (const auto& [number, file] : descriptors) ::dup2(file, number);
  ::execv(arguments[0], arguments.data());
  ::_exit(127);
}

bool read_from_browser(int descriptor, std::string& input) {
  pollfd ready{.fd = descriptor, .events = POLLIN, .revents = 0};
  if (::poll(&ready, 1, static_cast<int>(kBrowserTimeout.count()) * 1000) <= 0) return false;
  char bytes[16384];
  const auto got = ::read(descriptor, bytes, sizeof bytes);
  if (got > 0) input.append(bytes, static_cast<std::size_t>(got));
  return got > 0;
}

}  // namespace http_test
