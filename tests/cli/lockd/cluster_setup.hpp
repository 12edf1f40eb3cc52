// A fixture for lockctl cluster and lockd setup with real servers, without systemd.
#pragma once

#include <fstream>

#include "tests/cli/lockd/listed_servers.hpp"

namespace lockd_test {

class ClusterSetup : public ListedServers {
 protected:
  static std::string host(int server) { return testing_net::own_loopback_address(server - 1); }
  static std::string address(int server) { return host(server) + ":7901"; }

  world::Outcome shell(const std::string& command) const {
    const std::string path = LOCKD_BINARY_DIR ":" + std::string(std::getenv("PATH"));
    return world::Running({"sh", "-ec", command},
                          {{"PATH", path},
                           {"XDG_CONFIG_HOME", directory() + "/home"},
                           {"LOCKD_ENDPOINTS", ""},
                           {"LOCKCTL_CONFIG", ""}},
                          directory())
        .wait();
  }
  // Returns both outputs.
  std::string exits(int code, const std::string& command) const {
    const auto end = shell(command);
    EXPECT_EQ(end.code, code) << command << ": " << end.out << end.err;
    return end.out + end.err;
  }
  std::string config(int server) const {
    return directory() + "/etc" + std::to_string(server) + "/lockd.toml";
  }
  std::string setup(int server, int bundle) const {
    return "lockd setup - --config " + config(server) + " --data " + data(server) + " <" + host(bundle) +
           ".bundle";
  }
  static std::string init(int servers) {
    return "lockctl cluster init production " + address(1) + (servers == 2 ? " " + address(2) : "");
  }
  Program& run(int server) { return launch(server, {"--config", config(server)}); }
  // Starts a server as the package does, and returns its address.
  std::string run_packaged(int server) {
    const auto own = host(server) + ":7902";
    std::filesystem::create_directories(std::filesystem::path(config(server)).parent_path());
    std::ofstream(config(server))
        << "# mine\ndata = \"" << data(server) << "\"\nlisten = \"" << own << "\"\nmembers = [\n  \"" << own
        << "\",\n]\nclock-tokens = true\n#cluster = \"example\"\nheartbeat = \"40ms\"";
    EXPECT_TRUE(run(server).says("leader of term")) << program(server).output();
    return own;
  }
};

}  // namespace lockd_test
