// A fixture for real servers and clients whose certificates the test chooses.
#pragma once

#include <gtest/gtest.h>
#include <string>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/servers.hpp"
#include "tests/net/loopback.hpp"
#include "tests/net/test_ca.hpp"

namespace certified {

using lockd_test::Arguments;
using lockd_test::operator+;  // NOLINT(misc-unused-using-decls): the tests use it

// Starts with the certificates "server", shaped as `lockctl cert server` makes them, and "alice".
class CertifiedCluster : public testing::Test, protected lockd_test::Servers {
 protected:
  CertifiedCluster() {
    issue("server", with_both_usages(host_));
    issue("alice", {.name = "alice", .alternatives = "", .usage = "clientAuth"});
  }

  testing_net::CertificateSpec with_both_usages(const std::string& name) const {
    return {.name = name, .alternatives = "IP:" + host_, .usage = "serverAuth,clientAuth"};
  }
  std::string file(const std::string& name) const { return directory() + "/" + name; }
  void issue(const std::string& name, const testing_net::CertificateSpec& spec) {
    testing_net::write_files(file(name), ca_.issue(spec), ca_.certificate());
  }
  Arguments flags_of(const std::string& name) const {
    return {"--cert", file(name + ".crt"), "--key", file(name + ".key"), "--ca", file(name + ".ca")};
  }

  testing::AssertionResult start_alone(const Arguments& more = {}) {
    start(1, flags_of("server") + Arguments{"--members", at(1)} + more);
    return reaches_newest_level(1);
  }

  world::Outcome run(const Arguments& command, world::Environment environment = {}) const {
    environment.try_emplace("LOCKD_ENDPOINTS", at(1));
    environment["XDG_CONFIG_HOME"] = environment["XDG_CACHE_HOME"] = directory();
    return world::Running(command, environment, directory()).wait();
  }
  world::Outcome as(const std::string& name, const Arguments& arguments) const {
    return run(Arguments{world::lockctl()} + flags_of(name) + arguments);
  }
  testing::AssertionResult alice_runs(const Arguments& arguments) const {
    const auto outcome = as("alice", arguments);
    return outcome.code == 0 ? testing::AssertionSuccess() : testing::AssertionFailure() << outcome.err;
  }

  const std::string host_ = testing_net::own_loopback_address();
  const testing_net::TestCa ca_{"authority"};
};

}  // namespace certified
