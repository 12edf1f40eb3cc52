#include "tests/cli/servers.hpp"

#include <filesystem>

#include "core/base/level.hpp"
#include "tests/net/loopback.hpp"

namespace lockd_test {
namespace {

// These lie above the ports that tests name, and below those that the kernel assigns.
int next_ports() {
  static int last = 20'000;
  return last += 20;
}

}  // namespace

Servers::Servers() : first_port_(next_ports()) {}

std::string Servers::at(int server) const {
  return testing_net::own_loopback_address() + ":" + std::to_string(port(server));
}

std::string Servers::list(int count) const {
  std::string addresses = at(1);
  for (int server = 2; server <= count; ++server) addresses += "," + at(server);
  return addresses;
}

Program& Servers::launch(int server, const Arguments& arguments,
                         const std::map<std::string, std::string>& environment, const std::string& lockd) {
  kill(server);
  return *(programs_[server] = std::make_unique<Program>(arguments, environment, lockd));
}

Program& Servers::start(int server, const Arguments& flags, const std::string& lockd) {
  return launch(server, place_of(server) + flags, {}, lockd);
}

void Servers::found(int count) {
  for (int server = 1; server <= count; ++server)
    start(server, {"--members", list(count), "--clock-tokens=false"});
  for (int server = 1; server <= count; ++server) EXPECT_TRUE(reaches_newest_level(server));
}

testing::AssertionResult Servers::logs(int server, const std::string& text) {
  if (program(server).says(text)) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "no '" << text << "' in:\n" << program(server).output();
}

testing::AssertionResult Servers::reaches_newest_level(int server) {
  return logs(server, "feature level is now " + std::to_string(base::kLevelNewest.value));
}

void Servers::lose_volume(int server) {
  kill(server);
  std::filesystem::remove_all(data(server));
}

}  // namespace lockd_test
