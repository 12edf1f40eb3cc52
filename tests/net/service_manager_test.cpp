#include "net/server/service_manager.hpp"

#include <cstdlib>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace {

using namespace std::chrono_literals;

// This fixture plays the part of systemd.
class ServiceManagerTest : public testing::Test {
 protected:
  void SetUp() override {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    path_.copy(address.sun_path, path_.size());
    ASSERT_EQ(::bind(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    ::setenv("NOTIFY_SOCKET", path_.c_str(), 1);
    ::setenv("WATCHDOG_USEC", "20000", 1);
  }
  void TearDown() override {
    for (const char* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) ::unsetenv(name);
    ::close(socket_);
    ::unlink(path_.c_str());
  }
  // Returns an empty text if no notification has arrived.
  std::string received() {
    char text[64];
    const auto size = ::recv(socket_, text, sizeof text, MSG_DONTWAIT);
    return {text, static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
  }

  std::string path_ = testing::TempDir() + "notify." + std::to_string(::getpid());
  int socket_ = ::socket(AF_UNIX, SOCK_DGRAM, 0);
  boost::asio::io_context io_;
};

TEST_F(ServiceManagerTest, IsNotifiedWhileTheEventLoopRuns) {
  net::ServiceManager manager(io_);
  EXPECT_EQ(received(), "");
  manager.ready();
  EXPECT_EQ(received(), "READY=1");
  EXPECT_EQ(received(), "WATCHDOG=1");
  EXPECT_EQ(received(), "");
  io_.run_one();
  EXPECT_EQ(received(), "WATCHDOG=1");
  manager.stopping();
  EXPECT_EQ(received(), "STOPPING=1");
}

TEST_F(ServiceManagerTest, KeepsNoWatchdogThatIsForAnotherProcess) {
  ::setenv("WATCHDOG_PID", "1", 1);
  net::ServiceManager manager(io_);
  manager.ready();
  EXPECT_EQ(received(), "READY=1");
  EXPECT_EQ(received(), "");
}

}  // namespace
