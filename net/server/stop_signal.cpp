#include "net/server/stop_signal.hpp"

#include <atomic>
#include <cerrno>
#include <csignal>
#include <sys/eventfd.h>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace net {

namespace {

std::atomic<int> stop_event{-1};  // the descriptor of the current StopSignal
std::atomic<bool> has_stop_signal{false};

void on_stop_signal(int) {
  has_stop_signal = true;
  const int event = stop_event;
  const std::uint64_t one = 1;
  if (event < 0 || ::write(event, &one, sizeof one) < 0) ::_exit(0);
}

}  // namespace

void handle_stop_signals() {
  struct sigaction action = {};
  action.sa_handler = on_stop_signal;
  action.sa_flags = SA_RESTART;
  for (const int number : {SIGTERM, SIGINT}) ::sigaction(number, &action, nullptr);
}

StopSignal::StopSignal(boost::asio::io_context& io) : event_(io) {
  const int event = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE);
  if (event < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
  event_.assign(event);
  stop_event = event;
}

void StopSignal::await(std::function<void()> stop) {
  event_.async_read_some(boost::asio::buffer(&count_, sizeof count_),
                         [stop = std::move(stop)](const boost::system::error_code& cancelled, std::size_t) {
                           if (!cancelled) stop();
                         });
}

bool StopSignal::finish() {
  stop_event = -1;
  boost::system::error_code ignored;
  event_.close(ignored);
  return has_stop_signal;
}

}  // namespace net
