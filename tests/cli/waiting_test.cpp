// Tests that a waiting client reports what blocks it, during the wait and after a timeout.
#include <csignal>
#include <gtest/gtest.h>

#include "lockctl_world.hpp"
#include "status_json.hpp"

namespace {

using namespace std::chrono_literals;
using world::ctl;
using world::eventually;

// Holds a lock for its lifetime. Its note contains a terminal escape sequence.
struct Holder {
  explicit Holder(const std::string& name, const std::string& note = "moving \x1b[2Jhouse")
      : running(world::ctl_words({"run", "--note", note, name, "--", "sleep", "300"}), {}, world::folder()) {
    EXPECT_TRUE(eventually([&] { return ctl({"status", name}).code == 0; })) << running.err();
  }
  world::Running running;
};

const std::string kNote = "(note: moving ?[2Jhouse)";

std::size_t count(const std::string& text, const std::string& what) {
  std::size_t times = 0;
  for (auto at = text.find(what); at != std::string::npos; at = text.find(what, at + 1)) ++times;
  return times;
}

TEST(WaitingReport, NamesTheBlockerAfterATimeout) {
  const auto name = world::fresh_name();
  const Holder holder(name);
  const std::vector<std::vector<std::string>> callers = {
      {"run", "-w", "200ms", name, "--", "true"},
      {"run", "-n", name, "--", "true"},
      {"acquire", "-w", "200ms", name},
      {"acquire", "-n", name},
      {"elect", "-w", "200ms", name, "--", "true"},
      {"once", "-w", "200ms", name, "--", "true"},
      {"once", "-n", name, "--", "true"},
  };
  for (const auto& arguments : callers) {
    const auto end = ctl(arguments);
    EXPECT_EQ(end.out, "") << arguments[0] << arguments[1];
    EXPECT_NE(end.err.find(" was not acquired"), std::string::npos) << end.err;
    EXPECT_NE(end.err.find(": held for "), std::string::npos)
        << arguments[0] << arguments[1] << ": " << end.err;
    EXPECT_NE(end.err.find(kNote), std::string::npos) << arguments[0] << arguments[1] << ": " << end.err;
    EXPECT_TRUE(end.err.ends_with("; see `lockctl status " + name + "`\n")) << end.err;
  }
}

TEST(WaitingReport, QuotesTheStatusCommandAndKeepsTheNamespace) {
  const auto name = world::fresh_name() + "$x";
  world::acquired("team/" + name);
  const auto end = ctl({"--ns", "team", "acquire", "-n", name});
  EXPECT_TRUE(end.err.ends_with("`lockctl --ns team status '" + name + "'`\n")) << end.err;
}

TEST(WaitingReport, NamesTheCauseOfABlock) {
  const auto delayed = world::fresh_name(), broken = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", "-t", "9s", "--lock-delay", "1h", delayed}).code, 0);
  ASSERT_EQ(ctl({"break", broken, "--token", world::acquired(broken), "--reason", "test"}).code, 0);
  ASSERT_TRUE(eventually([&] { return !world::status(delayed)["blocked_for_ms"].is_null(); }));
  for (const auto& [name, cause] :
       {std::pair(delayed, " by a lock delay;"), std::pair(broken, " by a broken hold;")}) {
    const auto end = ctl({"acquire", "-n", name});
    EXPECT_NE(end.err.find("was not acquired: blocked for another "), std::string::npos) << end.err;
    EXPECT_NE(end.err.find(cause), std::string::npos) << end.err;
  }
}

// The first waiter needs two names. It keeps the one from all later requests, and the other from readers.
TEST(WaitingReport, NamesAnEarlierWaiterIfNoHolderConflicts) {
  const auto free = world::fresh_name(), shared = world::fresh_name();
  ASSERT_EQ(ctl({"acquire", "-s", shared}).code, 0);
  const world::Running first(world::ctl_words({"run", free + "," + shared, "--", "true"}), {},
                             world::folder());
  ASSERT_TRUE(world::waits(free));
  const std::string waiter = "run true, which is first in the wait queue";
  const auto unheld = ctl({"acquire", "-n", free}).err;
  EXPECT_NE(unheld.find("was not acquired: reserved for "), std::string::npos) << unheld;
  EXPECT_NE(unheld.find(waiter), std::string::npos) << unheld;
  const auto reader = ctl({"acquire", "-n", "-s", shared}).err;
  EXPECT_NE(reader.find(waiter), std::string::npos) << reader;
  const auto writer = ctl({"acquire", "-n", shared}).err;
  EXPECT_EQ(writer.find(waiter), std::string::npos) << writer;
}

TEST(WaitingReport, IsSuppressedByQuiet) {
  const auto name = world::fresh_name();
  const Holder holder(name);
  EXPECT_EQ(ctl({"-q", "run", "-w", "5s", name, "--", "true"}).err, "");
  EXPECT_EQ(ctl({"-q", "run", "-n", name, "--", "true"}).err, "");
}

// Without a terminal, one line is printed after a few seconds and another after a change.
TEST(WaitingReport, IsRareWithoutATerminal) {
  const auto name = world::fresh_name();
  const Holder holder(name);
  world::Running next(world::ctl_words({"run", name, "--", "sleep", "300"}), {}, world::folder());
  ASSERT_TRUE(eventually([&] { return ctl({"status", name}).out.find("waiting   1") != std::string::npos; }));
  world::Running last(world::ctl_words({"run", name, "--", "true"}), {}, world::folder());
  ASSERT_TRUE(eventually([&] { return !last.err().empty(); }));
  EXPECT_NE(last.err().find("waiting for " + name + ": held for "), std::string::npos) << last.err();
  EXPECT_NE(last.err().find(kNote + "; 1 ahead in the queue"), std::string::npos) << last.err();
  holder.running.signal(SIGTERM);
  ASSERT_TRUE(eventually([&] { return last.err().find("; next in the queue") != std::string::npos; }, 30s))
      << last.err();
  EXPECT_LE(count(last.err(), "\n"), 3u) << last.err();
  EXPECT_EQ(last.out(), "");
}

TEST(WaitingReport, NamesTheHeldOneOfSeveralNames) {
  const auto free = world::fresh_name(), held = world::fresh_name();
  const Holder holder(held);
  const auto end = ctl({"run", "-w", "200ms", free + "," + held, "--", "true"});
  EXPECT_NE(end.err.find(": " + held + " is held for "), std::string::npos) << end.err;
}

}  // namespace
