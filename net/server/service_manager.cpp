#include "net/server/service_manager.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace net {

namespace {

std::string_view told(const char* variable) {
  const char* value = std::getenv(variable);
  return value ? value : "";
}

// 0: it is not there, or no number.
long long number_told(const char* variable) {
  const auto text = told(variable);
  long long number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// The variables reach those that the service starts, too.
base::Duration watchdog_of_this_process() {
  const auto process = number_told("WATCHDOG_PID");
  const bool is_meant = process == 0 || process == ::getpid();
  return std::chrono::microseconds(is_meant ? std::max(number_told("WATCHDOG_USEC"), 0ll) : 0);
}

}  // namespace

ServiceManager::ServiceManager(boost::asio::io_context& io)
    : socket_(told("NOTIFY_SOCKET")), watchdog_(watchdog_of_this_process()), timer_(io) {}

void ServiceManager::ready() {
  tell("READY=1");
  if (watchdog_.count() > 0) feed_watchdog();
}

void ServiceManager::stopping() {
  tell("STOPPING=1");
}

void ServiceManager::feed_watchdog() {
  tell("WATCHDOG=1");
  timer_.start(watchdog_ / 2, [this] { feed_watchdog(); });
}

void ServiceManager::tell(std::string_view state) {
  sockaddr_un to{};
  if (socket_.empty() || socket_.size() >= sizeof to.sun_path) return;
  to.sun_family = AF_UNIX;
  std::memcpy(to.sun_path, socket_.data(), socket_.size());
  if (to.sun_path[0] == '@') to.sun_path[0] = '\0';  // in no file system
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_.size());
  const int fd = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return;
  ::sendto(fd, state.data(), state.size(), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&to), size);
  ::close(fd);
}

}  // namespace net
