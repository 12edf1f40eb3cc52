// Runs bash scripts against the test cluster.
#pragma once

#include <fstream>
#include <gtest/gtest.h>
#include <stdexcept>

#include "tests/cli/lockctl_world.hpp"
#include "tests/cli/status_json.hpp"

// Each test has one lock. Its scripts find lockctl as $L, the lock as $N and a prefix for files as $F.
class ScriptFixture : public testing::Test {
 protected:
  world::Running start(const std::string& script) const {
    return {{"bash", "-c", script},
            {{"L", world::lockctl()}, {"N", name_}, {"F", file_}, {"LOCKD_ENDPOINTS", world::endpoints()}},
            world::folder()};
  }
  nlohmann::json status() const {
    return nlohmann::json::parse(world::ctl({"status", name_, "-o", "json"}).out);
  }
  bool is_held() const { return !status()["holder"].is_null(); }
  [[nodiscard]] bool becomes_free() const {
    return world::eventually([&] { return !is_held(); });
  }
  // A second of rising time shows that the hold is not released.
  [[nodiscard]] bool stays_held() const {
    const auto held_for = [&] { return status()["holder"]["held_for_ms"]; };
    const auto first = held_for();
    return first.is_number() &&
           world::eventually([&] { return !is_held() || held_for() > first.get<std::int64_t>() + 1000; }) &&
           is_held();
  }
  // Also waits for a renewal after that second. It moves the end of the lease.
  [[nodiscard]] bool stays_renewed() const {
    const auto lease_end = [&] {
      const auto holder = status()["holder"];
      return holder.is_null() ? 0 : holder.at("held_for_ms").get<int>() + holder.at("left_ms").get<int>();
    };
    if (!stays_held()) return false;
    const int first = lease_end();
    return world::eventually([&] { return lease_end() > first + 1000; });
  }
  [[nodiscard]] bool gets_a_waiter() const {
    return world::eventually([&] { return status()["waiters"] == 1; });
  }
  // Waits for the pid that a script writes to $F.SUFFIX.
  pid_t written_pid(const std::string& suffix) const {
    // A signal to pid 0 would end the test program.
    if (!world::eventually([&] { return world::pid_in(file_ + "." + suffix) > 0; }))
      throw std::runtime_error("the script has not written " + suffix);
    return world::pid_in(file_ + "." + suffix);
  }
  std::string read(const std::string& suffix) const { return world::read_file(file_ + "." + suffix); }
  void create(const std::string& suffix, const std::string& text = "1\n") const {
    std::ofstream(file_ + "." + suffix) << text;
  }
  void break_hold() const {
    const auto token = status()["holder"]["token"].dump();
    ASSERT_EQ(world::ctl({"break", name_, "--token", token, "--reason", "a test"}).code, 0);
  }

  // Defines `keepers FLAG VALUE`, which prints the lease renewers of the lockctl that had these arguments.
  const std::string keepers_ =
      "keepers() { for p in $(pgrep -f -- \" $1 $2( |\\$)\"); do "
      "! grep -qsx lock-keeper /proc/$p/comm || echo $p; done; }\n";
  // A foreground command that runs until $F.finish exists.
  const std::string work_ = "sh -c 'echo $$ >$F.work; until [ -e $F.finish ]; do sleep 0.02; done'; true";
  const std::string name_ = world::fresh_name();
  const std::string file_ = world::folder() + "/" + name_.substr(name_.rfind('/') + 1);
};
