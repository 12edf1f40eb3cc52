// A fixture that runs shell scripts in two projects, and deletes their local clusters afterwards.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <string>

#include "tests/cli/lockctl_world.hpp"

namespace dev_cluster_test {

class LocalCluster : public testing::Test {
 protected:
  LocalCluster() {
    std::filesystem::create_directories(directory_ / "project" / "src");
    std::filesystem::create_directories(directory_ / "other");
  }
  ~LocalCluster() override {
    static_cast<void>(in(".", "for d in * */src; do lockctl -q dev down --dir $d || :; done"));
  }

  world::Outcome in(const std::string& subdirectory, const std::string& script) const {
    const world::Environment environment{{"PATH", LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"))}};
    return world::Running({"sh", "-ec", script}, environment, (directory_ / subdirectory).string()).wait();
  }
  // Returns the output of a script that must succeed.
  std::string does(const std::string& subdirectory, const std::string& script) const {
    const auto end = in(subdirectory, script);
    EXPECT_EQ(end.code, 0) << script << ": " << end.err;
    return end.out;
  }
  void fails(const std::string& subdirectory, const std::string& script, const std::string& message) const {
    const auto end = in(subdirectory, script);
    EXPECT_NE(end.code, 0) << script << ": " << end.err;
    EXPECT_THAT(end.err, testing::HasSubstr(message)) << script;
  }
  // Returns the port of a server of the project's cluster.
  std::string port_of(int server) const {
    return does("project", "lockctl -q dev status | awk -F '[: ]+' '$1 == " + std::to_string(server) +
                               " {printf \"%s\", $3}'");
  }

  const std::filesystem::path directory_ = std::filesystem::path(world::folder()) / world::fresh_name();
};

}  // namespace dev_cluster_test
