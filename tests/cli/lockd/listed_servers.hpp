// A fixture with real servers, and lockctl for the first three of them.
#pragma once

#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/servers.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {

class ListedServers : public testing::Test, protected Servers {
 protected:
  void start_all() { start_all({"--members", list()}); }
  void start_all(const Arguments& flags) {
    for (int server = 1; server <= 3; ++server) start(server, flags);
    for (int server = 1; server <= 3; ++server) ASSERT_TRUE(logs(server, "serving on"));
    ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  }
  world::Outcome ctl(const Arguments& arguments) const {
    return world::Running(Arguments{world::lockctl(), "--endpoints", list()} + arguments, {}, directory())
        .wait();
  }
  static void expect_end(Program& server, int code, const std::string& text) {
    EXPECT_EQ(server.exit_code(), code) << server.output();
    EXPECT_THAT(server.output(), testing::HasSubstr(text));
  }
};

}  // namespace lockd_test
