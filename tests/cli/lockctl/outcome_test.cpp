// Crosses every way in which a command can end with every way to run it, and compares all who report on it.
#include <csignal>
#include <gmock/gmock.h>

#include "tests/cli/lockctl/script_fixture.hpp"

namespace outcome_test {
namespace {

using testing::HasSubstr;

struct Ending {
  std::string name;
  std::string arguments;  // that follow the name of the lock
  std::int64_t run_code;
  std::string run_state;  // under --status
  std::int64_t once_code;
  std::string once_state;    // The second caller runs the job itself if this is `pending`.
  std::string warning = {};  // a part of it; under `run`, only if both codes are equal
  std::string once_flags = {};
};
void PrintTo(const Ending& ending, std::ostream* out) {
  *out << ending.name;
}

const Ending kEndings[] = {
    {"Success", "-- true", 0, "done", 0, "done"},
    {"Failure", "-- sh -c 'exit 3'", 3, "failed", 3, "failed"},
    {"ExitCode137", "-- sh -c 'exit 137'", 137, "failed", 137, "failed"},
    {"OwnSigterm", "-- sh -c 'kill $$'", 143, "failed", 143, "failed"},
    {"Sigkill", "-- sh -c 'kill -9 $$'", 137, "failed", 137, "pending"},
    {"SigkillWithReplay", "-- sh -c 'kill -9 $$'", 137, "failed", 137, "failed", "", "--on-fail replay"},
    {"NotFound", "-- /no/such/command", 127, "failed", 127, "pending"},
    {"NotExecutable", "-- /dev/null", 126, "failed", 126, "pending"},
    {"Interrupt", "-- sh -c 'echo $$ >$F.work; exec sleep 600'", 143, "failed", 143, "pending"},
    {"LostLock", "-t 9s -- sh -c '$L break $N --token $LOCKD_TOKEN --reason test --now; exec sleep 600'", 122,
     "lost", 122, "pending"},
    {"MaxHold", "--max-hold 9s -- sleep 600", 122, "lost", 122, "failed"},
    {"StoppedWork", "--leftover-wait 100ms -- sh -c 'sleep 600 &'", 0, "done", 0, "done", "were stopped"},
    {"WorkStoppedAtMaxHold", "--max-hold 9s -- sh -c 'sleep 600 &'", 0, "done", 0, "done", "were stopped"},
    {"FullOutput", "-- /bin/echo out >/dev/full", 1, "failed", 125, "failed", "could not be written"},
};

class Outcomes : public ScriptFixture, public testing::WithParamInterface<Ending> {
 protected:
  int first_code(const std::string& subcommand) const {
    auto first = start("exec $L -q " + subcommand + " $N " + GetParam().arguments);
    if (GetParam().name == "Interrupt") {
      written_pid("work");
      first.signal(SIGTERM);
    }
    return first.wait().code;
  }
  void expect_record(const std::string& state, std::int64_t code, const std::string& warning) const {
    ASSERT_TRUE(becomes_free());
    const auto record = status()["record"];
    EXPECT_EQ(record["state"], state);
    if (state != "done" && state != "failed") return;
    EXPECT_EQ(record["code"], code);
    EXPECT_EQ(record.contains("warning"), !warning.empty());
    EXPECT_THAT(record.value("warning", ""), HasSubstr(warning));
  }
  void expect_second_caller(const std::string& subcommand) const {
    const Ending& ending = GetParam();
    const auto second = start("$L " + subcommand + " $N -- echo second").wait();
    const bool runs = ending.once_state == "pending";
    EXPECT_EQ(second.out == "second\n", runs);
    EXPECT_EQ(second.code, runs ? 0 : ending.once_code);
    EXPECT_THAT(second.err, HasSubstr(ending.warning));
    EXPECT_EQ(second.err.find("to run the job again") != std::string::npos, ending.once_state == "failed");
  }
};

TEST_P(Outcomes, OfRun) {
  EXPECT_EQ(first_code("run"), GetParam().run_code);
  EXPECT_TRUE(status()["record"].is_null());
  EXPECT_EQ(start("$L run -w 20s $N -- echo second").wait().out, "second\n");
}

TEST_P(Outcomes, OfRunWithStatus) {
  const Ending& ending = GetParam();
  EXPECT_EQ(first_code("run --status"), ending.run_code);
  expect_record(ending.run_state, ending.run_code, ending.run_code == ending.once_code ? ending.warning : "");
  EXPECT_EQ(start("$L status $N --wait -w 0").wait().code, ending.run_state == "done" ? 0 : 1);
}

TEST_P(Outcomes, OfOnce) {
  const Ending& ending = GetParam();
  EXPECT_EQ(first_code("once " + ending.once_flags), ending.once_code);
  expect_record(ending.once_state, ending.once_code, ending.warning);
  expect_second_caller("once");
}

TEST_P(Outcomes, OfAScheduledJob) {
  const Ending& ending = GetParam();
  EXPECT_EQ(first_code("once --every year " + ending.once_flags), ending.once_code);
  expect_record(ending.once_state, ending.once_code, ending.warning);
  const int check = ending.once_state == "done" ? 0 : 1;
  EXPECT_EQ(start("$L jobs --late --failed $N").wait().code, check);
  EXPECT_EQ(start("$L status $N --wait --current -w 20s").wait().code, check);
  EXPECT_THAT(start("$L jobs $N").wait().out, HasSubstr(ending.warning));
  expect_second_caller("once --every year");
  EXPECT_EQ(start("$L jobs --late --failed $N").wait().code, ending.once_state == "failed" ? 1 : 0);
}

INSTANTIATE_TEST_SUITE_P(Each, Outcomes, testing::ValuesIn(kEndings), testing::PrintToStringParamName());

class KilledCommand : public ScriptFixture {};

TEST_F(KilledCommand, UsesAnAttemptAndIsReplacedByAWaiter) {
  create("sh", "[ $LOCKD_ATTEMPT = 2 ] && echo second || { echo $$ >$F.work; exec sleep 600; }");
  auto first = start("exec $L once -t 10m $N -- sh $F.sh");
  const pid_t command = written_pid("work");
  auto waiter = start("exec $L once $N -- sh $F.sh");
  ASSERT_TRUE(gets_a_waiter());
  ::kill(command, SIGKILL);
  EXPECT_EQ(first.wait().code, 137);
  EXPECT_EQ(waiter.wait().out, "second\n");
}

TEST_F(KilledCommand, OfTheLastAttemptIsNamedAsTheCause) {
  EXPECT_EQ(start("$L once --retries 0 $N -- sh -c 'kill -9 $$'").wait().code, 137);
  const auto second = start("$L once --retries 0 $N -- true").wait();
  EXPECT_EQ(second.code, 120);
  EXPECT_THAT(second.err, HasSubstr("killed by SIGKILL"));
}

TEST_F(KilledCommand, OfARerunHasFailed) {
  EXPECT_EQ(start("$L once --every month $N -- true").wait().code, 0);
  EXPECT_EQ(start("$L once --every month --again $N -- sh -c 'kill -9 $$'").wait().code, 137);
  EXPECT_EQ(start("$L once --every month $N -- true").wait().code, 137);
}

TEST(HelpFlags, DoNotPassForTheSuccessOfACommand) {
  using Arguments = std::vector<std::string>;
  for (const Arguments& arguments : {Arguments{"run", "df", "-h"},
                                     {"run", "du", "-sh", "/"},
                                     {"run", "node", "--version"},
                                     {"run", "x", "du", "-h", "--", "file"},
                                     {"once", "x", "git", "--help", "--", "file"},
                                     {"elect", "x", "node", "--version", "--"},
                                     {"run", "-h", "x", "--", "true"},
                                     {"run", "x", "-c", "true", "-V"}}) {
    const auto end = world::ctl(arguments);
    EXPECT_EQ(end.code, 125) << testing::PrintToString(arguments);
    EXPECT_THAT(end.err, HasSubstr("nothing was run"));
  }
  for (const Arguments& arguments : {Arguments{"run", "-h"}, {"run", "x", "--help"}, {"status", "x", "-h"}})
    EXPECT_EQ(world::ctl(arguments).code, 0) << testing::PrintToString(arguments);
}

}  // namespace
}  // namespace outcome_test
