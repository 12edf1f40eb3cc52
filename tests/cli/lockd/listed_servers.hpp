// Real servers with numbered addresses and data directories, which start with --members by default.
#pragma once

#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <memory>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {

class ListedServers : public testing::Test {
 protected:
  ListedServers() { std::filesystem::create_directories(directory_); }

  std::string data(int server) const { return directory_ + "/" + std::to_string(server); }
  static std::string at(int server) {
    return testing_net::own_loopback_address() + ":" + std::to_string(7900 + server);
  }
  static std::string list() { return at(1) + "," + at(2) + "," + at(3); }

  Program& start(int server, std::vector<std::string> words = {"--members", list()}) {
    words.insert(words.begin(), {"--data", data(server), "--listen", at(server)});
    servers_.erase(server);
    return *(servers_[server] = std::make_unique<Program>(std::move(words)));
  }
  void start_all(const std::vector<std::string>& words = {"--members", list()}) {
    for (int server = 1; server <= 3; ++server) start(server, words);
    for (auto& [id, server] : servers_) ASSERT_TRUE(server->says("serving on")) << server->output();
    ASSERT_EQ(ctl({"health", "--wait", "30s"}).code, 0);
  }
  void lose_volume(int server) {
    servers_.erase(server);
    std::filesystem::remove_all(data(server));
  }
  world::Outcome ctl(std::vector<std::string> words) const {
    words.insert(words.begin(), {world::lockctl(), "--endpoints", list()});
    return world::Running(std::move(words), {}, directory_).wait();
  }
  void expect_end(Program& server, int code, const std::string& text) {
    EXPECT_EQ(server.exit_code(), code) << server.output();
    EXPECT_THAT(server.output(), testing::HasSubstr(text));
  }

  std::string directory_ = world::folder() + "/" + world::fresh_name();
  std::map<int, std::unique_ptr<Program>> servers_;
};

}  // namespace lockd_test
