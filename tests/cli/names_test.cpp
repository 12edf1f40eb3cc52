// Tests lockctl and lockd in their own network namespace, with name servers that the test provides.
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <functional>
#include <gtest/gtest.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/name_server.hpp"

namespace names_test {
namespace {

using namespace std::chrono_literals;
using lockd_test::Program;

constexpr int kNotAllowed = 77;
// getaddrinfo(3) waits 30 s for a silent name server. No test here may take half of that.
const std::string kSlowOptions = "options timeout:30 attempts:1\n";
constexpr auto kPrompt = 15s;

void write_file(const std::string& path, const std::string& text) {
  std::ofstream(path) << text;
}

bool enter_own_network(const std::string& resolv_conf) {
  const auto user = ::getuid();
  const auto group = ::getgid();
  if (::unshare(CLONE_NEWNET | CLONE_NEWNS | (user == 0 ? 0 : CLONE_NEWUSER)) != 0) return false;
  if (user != 0) {
    write_file("/proc/self/setgroups", "deny");
    write_file("/proc/self/uid_map", "0 " + std::to_string(user) + " 1");
    write_file("/proc/self/gid_map", "0 " + std::to_string(group) + " 1");
  }
  const auto file = world::folder() + "/resolv.conf";
  write_file(file, resolv_conf);
  ifreq loopback{};
  std::strcpy(loopback.ifr_name, "lo");
  loopback.ifr_flags = IFF_UP;
  const int socket = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  const bool is_up = ::ioctl(socket, SIOCSIFFLAGS, &loopback) == 0;
  ::close(socket);
  return is_up && ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
         ::mount(file.c_str(), "/etc/resolv.conf", nullptr, MS_BIND, nullptr) == 0;
}

// Runs `test` in a child, so that this process keeps its namespaces.
void in_own_network(const std::string& resolv_conf, const std::function<void()>& test) {
  world::folder();
  const pid_t child = ::fork();
  if (child == 0) {
    if (!enter_own_network(resolv_conf)) {
      const bool not_allowed = errno == EPERM || errno == EACCES || errno == ENOSPC;
      std::perror("cannot create a network namespace");
      ::_exit(not_allowed ? kNotAllowed : 1);
    }
    test();
    ::_exit(testing::Test::HasFailure() ? 1 : 0);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  if (WIFEXITED(status) && WEXITSTATUS(status) == kNotAllowed)
    GTEST_SKIP() << "this user may not create a network namespace";
  EXPECT_EQ(status, 0);
}

enum class Slow { is_silent, replies };

// 127.0.0.53 replies to everything except slow.test, by default. 127.0.0.54 never replies.
class Servers {
 public:
  explicit Servers(Slow slow = Slow::is_silent)
      : answering_(io_, "127.0.0.53", 53), silent_(io_, "127.0.0.54", 53) {
    for (const std::string name : {"one", "two", "three"}) silent_.silence(name + ".test");
    silent_.silence("slow.test");
    slow == Slow::replies ? answering_.set("slow.test", {"127.0.0.1"}) : answering_.silence("slow.test");
    answering_.set("one.test", {"127.0.0.1"});
    answering_.set("two.test", {"127.0.0.2"});
    answering_.set("three.test", {"127.0.0.3"});
    thread_ = std::thread([this] { io_.run(); });
  }
  ~Servers() {
    io_.stop();
    thread_.join();
  }

 private:
  boost::asio::io_context io_;
  testing_net::NameServer answering_, silent_;
  std::thread thread_;
};

std::string data_directory_of(const std::string& server) {
  return world::folder() + "/names-" + server + "-" + std::to_string(::getpid());
}

class Stopwatch {
 public:
  auto elapsed() const { return std::chrono::steady_clock::now() - start_; }

 private:
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

world::Outcome run_lockctl(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), world::lockctl());
  return world::Running(arguments, {}, world::folder()).wait();
}

TEST(NamesOfServers, ThatDoNotResolveDoNotDelayLockctl) {
  in_own_network("nameserver 127.0.0.53\n" + kSlowOptions, [] {
    const Servers servers;
    const Stopwatch stopwatch;
    const auto end = run_lockctl({"--endpoints", "slow.test:7101", "--timeout", "300ms", "ls"});
    EXPECT_EQ(end.code, 124) << end.err;
    EXPECT_LT(stopwatch.elapsed(), kPrompt);
  });
}

TEST(NamesOfServers, AreFoundWhenTheFirstNameServerIsDown) {
  in_own_network("nameserver 127.0.0.54\nnameserver 127.0.0.53\n" + kSlowOptions, [] {
    const Servers servers;
    Program lockd(
        {"--data", data_directory_of("one"), "--members", "one.test:7101", "--listen", "one.test:7101"});
    ASSERT_TRUE(lockd.says("serving on")) << lockd.output();
    const auto end = run_lockctl({"--endpoints", "one.test:7101", "--timeout", "15s", "ls"});
    EXPECT_EQ(end.code, 0) << end.err;
  });
}

TEST(NamesOfServers, ThatDoNotResolveDoNotPreventAnElection) {
  in_own_network("nameserver 127.0.0.53\n" + kSlowOptions, [] {
    const std::string members = "slow.test:7101,two.test:7101,three.test:7101";
    const auto command_of = [&](const std::string& id) -> std::vector<std::string> {
      return {"--data",   data_directory_of("member" + id), "--members", members, "--id", id,
              "--listen", "127.0.0." + id + ":7101"};
    };
    {
      // A cluster is founded only while every name resolves.
      const Servers servers(Slow::replies);
      Program one(command_of("1")), two(command_of("2")), three(command_of("3"));
      for (auto* server : {&one, &two, &three}) ASSERT_TRUE(server->says("serving on")) << server->output();
    }
    const Servers servers;
    Program two(command_of("2")), three(command_of("3"));
    const auto end = run_lockctl({"--endpoints", members, "--timeout", "15s", "ls"});
    EXPECT_EQ(end.code, 0) << end.err;
    const Stopwatch stopwatch;
    for (auto* server : {&two, &three}) {
      server->signal(SIGTERM);
      EXPECT_EQ(server->exit_code(), 0) << server->output();
    }
    EXPECT_LT(stopwatch.elapsed(), kPrompt);
  });
}

}  // namespace
}  // namespace names_test
