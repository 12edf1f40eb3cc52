// lockctl dev up: a server that starts late, and the choice of ports.
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <set>

#include "cli/lockctl/dev/addresses.hpp"
#include "tests/cli/lockctl_world.hpp"

namespace {

namespace fs = std::filesystem;

TEST(DevUp, WaitsUntilEveryServerOfANewClusterHasItsDatabase) {
  const auto directory = fs::path(world::folder()) / world::fresh_name();
  const auto lockd = fs::path(world::lockctl()).parent_path() / "lockd";
  fs::create_directories(directory);
  // lockctl prefers the lockd in its own directory. This one delays the third server for longer than the
  // other two need for an election.
  fs::copy_file(world::lockctl(), directory / "lockctl");
  std::ofstream(directory / "lockd") << "#!/bin/sh\ncase $2 in */node3) sleep 2;; esac\nexec " << lockd
                                     << " \"$@\"\n";
  fs::permissions(directory / "lockd", fs::perms::owner_all);

  const auto up =
      world::Running({directory / "lockctl", "dev", "up", "--dir", ".", "--servers", "3"}, {}, directory)
          .wait();
  EXPECT_EQ(up.code, 0) << up.err;
  EXPECT_TRUE(fs::exists(directory / ".lockd-dev" / "node3" / "lockd.db"));
  EXPECT_EQ(world::Running({directory / "lockctl", "dev", "down"}, {}, directory).wait().code, 0);
}

// Without a reservation, about 8 of these ports would be chosen twice.
TEST(DevPorts, AreNotChosenAgainBeforeTheirServersListen) {
  std::set<std::uint16_t> chosen;
  for (int cluster = 0; cluster < 150; ++cluster) {
    const auto ports = lockctl::free_ports(3);
    ASSERT_TRUE(ports.ok()) << ports.error();
    chosen.insert(ports.value().begin(), ports.value().end());
  }
  EXPECT_EQ(chosen.size(), 450u);
}

}  // namespace
