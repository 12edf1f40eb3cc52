// Tests with real processes that the next holder waits until stopped work has ended.
#include <algorithm>
#include <csignal>
#include <cstddef>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;

class StoppedWork : public ScriptFixture {
 protected:
  StoppedWork() { create("job", work_); }
  int next_holder(const std::string& wait) const {
    return world::ctl({"run", "-w", wait, name_, "--", "true"}).code;
  }
  // Each of these takes a lock with a short lease, and runs the rest of its line.
  const std::vector<std::string> forms_{"$L run -t 2s $N -- ",
                                        "$L acquire -t 2s --while-pid $$ $N >/dev/null; ",
                                        "exec 9>$F.lock; $L flock --ttl 2s --name $N 9; "};
};

// In place of sudo, lockctl lacks CAP_KILL and the command changes its user.
TEST_F(StoppedWork, OfAnotherUserKeepsABrokenLockBlockedBeyondItsLease) {
  if (::geteuid() != 0) GTEST_SKIP() << "changing the user needs root";
  for (const auto& form : forms_) {
    SCOPED_TRACE(form);
    create("sh", form + "sh -c 'echo $$ >$F.work; exec setpriv --reuid 65534 --clear-groups sleep 60'; exit");
    create("work", "");
    auto holder = start("exec setpriv --bounding-set -kill bash $F.sh");
    const pid_t work = written_pid("work");
    break_hold();
    EXPECT_EQ(next_holder("4s"), 124);
    ::kill(work, SIGKILL);
    EXPECT_EQ(next_holder("20s"), 0);
    EXPECT_THAT(holder.wait().err, HasSubstr("cannot stop 1 of the processes"));
  }
}

class UnstoppableWork : public StoppedWork {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "changing the user needs root";
  }
  // Breaks the test's lock, which `form` holds for a command of another user.
  void expect_kept(const std::string& lock, const std::string& form) const {
    create("sh",
           "exec " + form + " sh -c 'echo $$ >$F.work; exec setpriv --reuid 65534 --clear-groups sleep 60'");
    const auto holder = start("exec setpriv --bounding-set -kill bash $F.sh");
    const pid_t work = written_pid("work");
    break_hold();
    EXPECT_EQ(world::ctl({"run", "-w", "5s", lock, "--", "true"}).code, 124);
    ::kill(work, SIGKILL);
  }
};

TEST_F(UnstoppableWork, KeepsANestedLockWhenTheOuterOneIsBroken) {
  expect_kept(name_ + "-inner", "$L run --kill-mode mixed -t 2s $N -- $L run -t 2s $N-inner --");
}

TEST_F(UnstoppableWork, KeepsTheLockOfAnElectionAsADaemon) {
  expect_kept(name_, "$L elect -t 2s $N -- setsid -f");
}

TEST_F(StoppedWork, CompletesTheCleanupUnderANestedRun) {
  create("inner", "trap 'sh -c \"sleep 0.3; echo cleaned >$F.cleanup\"' EXIT; " + work_);
  for (int round = 0; round < 3; ++round) {
    create("sh", "$L acquire -t 6s --while-pid $$ $N; $L run $N-inner -- bash $F.inner; exit");
    for (const auto* file : {"work", "cleanup"}) create(file, "");
    auto script = start("exec bash $F.sh");
    written_pid("work");
    break_hold();
    ASSERT_EQ(next_holder("20s"), 0);
    EXPECT_EQ(read("cleanup"), "cleaned\n");
  }
}

TEST_F(StoppedWork, CompletesTheCleanupOfItsExitTrap) {
  for (int round = 0; round < 5; ++round) {
    create("sh",
           "$L acquire -t 3s --while-pid $$ $N; trap 'sh -c \"sleep 0.2; echo cleaned\"' EXIT; " + work_);
    create("work", "");
    auto script = start("exec bash $F.sh");
    written_pid("work");
    break_hold();
    EXPECT_THAT(script.wait().out, HasSubstr("cleaned"));
    ASSERT_EQ(next_holder("20s"), 0);
  }
}

TEST_F(StoppedWork, IsFollowedByTheLockDelayUnlikeWorkThatEndsByItself) {
  const std::string acquire = "$L acquire --lock-delay 10m --while-pid $$ $N; ";
  for (const auto& script :
       {std::string("$L run --lock-delay 10m $N -- false"), acquire + "$L release $N; exit"}) {
    (void)start(script).wait();
    ASSERT_EQ(next_holder("20s"), 0) << script;
  }
  int number = 0;
  for (const auto& script :
       {std::string("exec $L run --lock-delay 10m $N -- sleep 60"), acquire + "while :; do sleep 0.02; done",
        acquire + "trap '$L release --canceled $N; exit' TERM; while :; do sleep 0.02; done"}) {
    const auto name = name_ + "-" + std::to_string(++number);
    const auto field = [&](const char* key) {
      return nlohmann::json::parse(world::ctl({"status", name, "-o", "json"}).out)[key];
    };
    auto holder = start("N=" + name + "; " + script);
    ASSERT_TRUE(world::eventually([&] {
      return std::ranges::any_of(cli::descendants_of(holder.pid()), [](const auto& one) {
        return lockctl::command_name_of(one.pid) == "sleep";
      });
    }));
    ::kill(holder.pid(), SIGTERM);
    (void)holder.wait();
    ASSERT_TRUE(world::eventually([&] { return field("holder").is_null(); }));
    EXPECT_GT(field("blocked_for_ms"), 500'000) << script;
  }
}

TEST_F(StoppedWork, OfAnElectionIncludesADaemon) {
  auto election = start("exec $L elect $N -- setsid -f sh $F.job >/dev/null 2>&1");
  const pid_t daemon = written_pid("work");
  EXPECT_TRUE(stays_held());
  ::kill(election.pid(), SIGTERM);
  EXPECT_EQ(election.wait().code, 143);
  EXPECT_TRUE(world::dead(daemon));
  EXPECT_TRUE(becomes_free());
}

TEST_F(StoppedWork, OfAnElectionEndsWhenItsCommandFails) {
  auto election = start(
      "exec $L elect $N -- sh -c 'setsid -f sh $F.job >/dev/null 2>&1; "
      "until [ -s $F.work ]; do sleep 0.02; done; exit 3'");
  const pid_t helper = written_pid("work");
  EXPECT_EQ(election.wait().code, 3);
  EXPECT_TRUE(world::dead(helper));
}

TEST_F(StoppedWork, OfAnElectionGetsAReloadAfterItHasDetachedItself) {
  create("daemon",
         "trap 'echo >$F.resized' WINCH; trap 'echo $$ >$F.reloaded; exit' USR1; echo $$ >$F.work; "
         "until [ -e $F.finish ]; do sleep 0.02; done");
  auto election = start(
      "exec $L elect $N -- sh -c 'echo $$ >$F.starter; setsid -f sh $F.daemon' </dev/null >/dev/null 2>&1");
  const pid_t daemon = written_pid("work"), starter = written_pid("starter");
  ASSERT_TRUE(world::eventually([&] { return !cli::find_process(starter); }));
  ::kill(election.pid(), SIGWINCH);
  EXPECT_TRUE(stays_held());
  ::kill(election.pid(), SIGUSR1);
  EXPECT_EQ(written_pid("reloaded"), daemon);
  EXPECT_EQ(read("resized"), "");
}

class WatchedProcess : public StoppedWork {
 protected:
  void SetUp() override {
    if (start("unshare --pid --fork --mount-proc true").wait().code != 0)
      GTEST_SKIP() << "a PID namespace needs root";
  }
};

TEST_F(WatchedProcess, LeavesWorkThatIsNotTakenForAWaiterWithItsPidInAnotherContainer) {
  create("work", "echo $$ >$F.pid; until [ -e $F.finish ]; do sleep 0.02; done");
  auto script = start("$L acquire --while-pid $$ $N >/dev/null; sh $F.work & wait");
  const auto work = std::to_string(written_pid("pid"));
  script.signal(SIGKILL);
  create("init", "echo $((" + work + " - 1)) >/proc/sys/kernel/ns_last_pid; $L run -w 4s $N -- true; exit");
  auto waiter = start("unshare --pid --fork --mount-proc bash $F.init");
  ASSERT_TRUE(gets_a_waiter());
  EXPECT_THAT(status()["line"][0]["who"].get<std::string>(), testing::HasSubstr(":" + work + " "));
  EXPECT_EQ(waiter.wait().code, 124);
  create("finish");
  EXPECT_TRUE(becomes_free());
}

TEST_F(WatchedProcess, IsRefusedIfItCannotBeWatchedOrStopped) {
  const std::string container = "unshare --pid --fork --mount-proc ";
  create("acquire", "$L acquire --while-pid $$ $1 $N >/dev/null && $L release $N; exit");
  create("flock", "exec 9>$F.lock; $L flock -n $1 --name $N 9 && $L flock -u --name $N 9; exit");
  create("hidden",
         "mount -o remount,hidepid=2 /proc; mkdir -p $F.home; cd $F.home; cp $L $F.acquire .; "
         "L=./lockctl setpriv --reuid 65534 --regid 65534 --clear-groups bash *.acquire \"$1\"; exit");
  for (const auto& [script, reason] : std::vector<std::pair<std::string, std::string>>{
           {container + "bash $F.acquire ", "first process of a container"},
           {container + "bash $F.flock ", "first process of a container"},
           {container + "bash $F.hidden ", "hidepid"},
           {"ulimit -x 100; bash $F.acquire ", "ulimit -x"}}) {
    SCOPED_TRACE(script);
    const auto refused = start(script + "''").wait();
    EXPECT_NE(refused.code, 0);
    EXPECT_THAT(refused.err, testing::AllOf(HasSubstr(reason), HasSubstr("--on-lost warn")));
    const auto accepted = start(script + "--on-lost=warn").wait();
    EXPECT_EQ(accepted.code, 0) << accepted.err;
    ASSERT_TRUE(becomes_free());
  }
}

TEST_F(WatchedProcess, ThatHasEnteredAContainerKeepsItsLockForItsOrphans) {
  create("init", "echo 1 >$F.ready; until [ -e $F.finish ]; do sleep 0.02; done");
  auto container = start("exec unshare --pid --fork --mount-proc sh $F.init");
  written_pid("ready");
  create("sh", "$L acquire --while-pid $$ $N; sh $F.job >/dev/null 2>&1 & exit");
  const auto init = std::to_string(cli::children_of(container.pid()).at(0));
  ASSERT_EQ(start("nsenter --target " + init + " --pid --mount bash $F.sh").wait().code, 0);
  EXPECT_TRUE(stays_held());
  create("finish");
  (void)container.wait();
}

// The guard of `run` adopts the orphans in place of process 1.
TEST_F(StoppedWork, IncludesOrphansThatAnAncestorHasAdopted) {
  create("sh", "$L acquire --while-pid $$ $N; sh $F.job >/dev/null 2>&1 & exit");
  auto outer = start("exec $L run $N.outer -- bash -c 'bash $F.sh; echo 1 >$F.ended'");
  written_pid("ended");
  EXPECT_TRUE(stays_held());
  create("finish");
  EXPECT_TRUE(becomes_free());
  EXPECT_EQ(outer.wait().code, 0);
}

TEST_F(StoppedWork, NeedsAKernelThatCanWatchProcesses) {
  for (const auto& [call, number] :
       {std::pair("pidfd_open", SYS_pidfd_open), {"close_range", SYS_close_range}}) {
    for (const char* request :
         {"run $N -- true", "acquire --while-pid $$ $N", "flock -n --name $N $F.lock true"}) {
      world::Outcome end;
      // A filter applies to the thread that installs it, and to the processes that this thread starts.
      std::thread([&, refused = static_cast<std::uint32_t>(number)] {
        sock_filter rules[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                               BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, refused, 0, 1),
                               BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS),
                               BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
        const sock_fprog filter{std::size(rules), rules};
        ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
        ASSERT_EQ(::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter), 0);
        end = start(std::string("$L ") + request + "; exit").wait();
      }).join();
      EXPECT_NE(end.code, 0) << request;
      EXPECT_THAT(end.err, HasSubstr(call)) << request;
      EXPECT_FALSE(is_held());
    }
  }
}

}  // namespace
