#include "net/server/service_manager.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "core/base/parse_integer.hpp"

namespace net {

namespace {

std::string_view environment_text(const char* variable) {
  const char* value = std::getenv(variable);
  return value ? value : "";
}

// Returns 0 if the variable is unset or not a number.
long long environment_number(const char* variable) {
  return base::parse_integer<long long>(environment_text(variable)).value_or(0);
}

// Child processes of the service inherit the variables, so the watchdog may be for another process.
base::Duration watchdog_of_this_process() {
  const auto process = environment_number("WATCHDOG_PID");
  const bool is_this_process = process == 0 || process == ::getpid();
  return std::chrono::microseconds(is_this_process ? std::max(environment_number("WATCHDOG_USEC"), 0ll) : 0);
}

}  // namespace

ServiceManager::ServiceManager(boost::asio::io_context& io)
    : socket_(environment_text("NOTIFY_SOCKET")), watchdog_(watchdog_of_this_process()), timer_(io) {}

void ServiceManager::ready() {
  notify("READY=1");
  if (watchdog_.count() > 0) feed_watchdog();
}

void ServiceManager::stopping() {
  notify("STOPPING=1");
}

void ServiceManager::feed_watchdog() {
  notify("WATCHDOG=1");
  timer_.start(watchdog_ / 2, [this] { feed_watchdog(); });
}

void ServiceManager::notify(std::string_view state) {
  sockaddr_un to{};
  if (socket_.empty() || socket_.size() >= sizeof to.sun_path) return;
  to.sun_family = AF_UNIX;
  std::memcpy(to.sun_path, socket_.data(), socket_.size());
  if (to.sun_path[0] == '@') to.sun_path[0] = '\0';  // an abstract socket
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_.size());
  const int fd = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return;
  ::sendto(fd, state.data(), state.size(), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&to), size);
  ::close(fd);
}

}  // namespace net
