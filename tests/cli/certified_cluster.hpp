// A fixture for real servers and clients whose certificates the test chooses.
#pragma once

#include <filesystem>
#include <gtest/gtest.h>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/lockd_program.hpp"
#include "tests/net/loopback.hpp"
#include "tests/net/test_ca.hpp"

namespace certified {

using Arguments = std::vector<std::string>;

inline Arguments operator+(Arguments first, const Arguments& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

// Starts with the certificates "server", shaped as `lockctl cert server` makes them, and "alice".
class CertifiedCluster : public testing::Test {
 protected:
  CertifiedCluster() {
    std::filesystem::create_directories(folder_);
    issue("server", with_both_usages(host_));
    issue("alice", {.name = "alice", .alternatives = "", .usage = "clientAuth"});
  }

  testing_net::CertificateSpec with_both_usages(const std::string& name) const {
    return {.name = name, .alternatives = "IP:" + host_, .usage = "serverAuth,clientAuth"};
  }
  std::string file(const std::string& name) const { return folder_ + "/" + name; }
  void issue(const std::string& name, const testing_net::CertificateSpec& spec) {
    testing_net::write_files(file(name), ca_.issue(spec), ca_.certificate());
  }
  Arguments flags_of(const std::string& name) const {
    return {"--cert", file(name + ".crt"), "--key", file(name + ".key"), "--ca", file(name + ".ca")};
  }
  std::string address(int server) const { return host_ + ":" + std::to_string(7700 + server); }

  // Replaces the server of that number.
  lockd_test::Program& start(int server, const Arguments& arguments,
                             const world::Environment& environment = {}) {
    servers_.erase(server);
    return *(servers_[server] = std::make_unique<lockd_test::Program>(arguments, environment));
  }
  Arguments place_of(int server) const {
    return {"--data", file("data" + std::to_string(server)), "--listen", address(server)};
  }
  testing::AssertionResult logs(int server, const std::string& text) {
    if (servers_.at(server)->says(text)) return testing::AssertionSuccess();
    return testing::AssertionFailure() << "no '" << text << "' in:\n" << servers_.at(server)->output();
  }
  testing::AssertionResult start_alone(const Arguments& more = {}) {
    start(1, place_of(1) + flags_of("server") + Arguments{"--members", address(1)} + more);
    return logs(1, "feature level is now 6");
  }

  world::Outcome run(const Arguments& command, world::Environment environment = {}) const {
    environment.try_emplace("LOCKD_ENDPOINTS", address(1));
    environment["XDG_CONFIG_HOME"] = environment["XDG_CACHE_HOME"] = folder_;
    return world::Running(command, environment, folder_).wait();
  }
  world::Outcome as(const std::string& name, const Arguments& arguments) const {
    return run(Arguments{world::lockctl()} + flags_of(name) + arguments);
  }
  testing::AssertionResult alice_runs(const Arguments& arguments) const {
    const auto outcome = as("alice", arguments);
    return outcome.code == 0 ? testing::AssertionSuccess() : testing::AssertionFailure() << outcome.err;
  }

  const std::string host_ = testing_net::own_loopback_address();
  const std::string folder_ = world::folder() + "/" + world::fresh_name();
  const testing_net::TestCa ca_{"authority"};
  std::map<int, std::unique_ptr<lockd_test::Program>> servers_;
};

}  // namespace certified
