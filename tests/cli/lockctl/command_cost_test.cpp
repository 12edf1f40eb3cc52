// What the everyday commands cost, in counts that do not depend on the speed of the machine.
#include <algorithm>
#include <filesystem>
#include <gmock/gmock.h>
#include <limits>
#include <regex>
#include <sys/wait.h>

#include "cli/lockctl/held_work/watched_script.hpp"
#include "cli/lockctl/process/abstract_sockets.hpp"
#include "cli/lockctl/script/recent_processes.hpp"
#include "tests/cli/lockctl/script_fixture.hpp"

namespace {

using testing::HasSubstr;
using testing::Not;

class CommandCost : public ScriptFixture {
 protected:
  // The script runs the commands to be traced as `traced ARG...`, on the lock $M. See trace/preload.cpp.
  std::string trace_of(const std::string& script) {
    std::filesystem::remove(file_ + ".trace");
    const auto outcome = start("set -e; M=" + world::fresh_name() +
                               "; traced() { TRACE_FILE=$F.trace ASAN_OPTIONS=verify_asan_link_order=0 "
                               "LD_PRELOAD=" LOCKD_BINARY_DIR "/tests/libtrace_preload.so $L \"$@\"; }; " +
                               script)
                             .wait();
    EXPECT_EQ(outcome.code, 0) << outcome.err;
    return read("trace");
  }

  // A slow reply makes the client repeat requests, so this is the minimum of several runs. The first round
  // trip is the hello with a read, and each further one a commit unless the test says otherwise.
  std::size_t round_trips_of(const std::string& script) {
    // This caches the leader, which not every command does. Otherwise each run begins at a random server.
    trace_of("$L run $M -- true");
    auto least = std::numeric_limits<std::size_t>::max();
    for (int run = 0; run < 5; ++run) {
      auto trace = trace_of(script);
      std::erase(trace, 'c');
      std::size_t trips = 0;
      for (auto at = trace.find("><"); at != std::string::npos; at = trace.find("><", at + 1)) ++trips;
      least = std::min(least, trips);
    }
    return least;
  }
};

TEST_F(CommandCost, RunWaitsForTheGrantAndTheRelease) {
  EXPECT_EQ(round_trips_of("traced run $M -- true"), 3U);
}

TEST_F(CommandCost, AcquireWaitsForTheGrantAndItsConfirmation) {
  EXPECT_EQ(round_trips_of("traced acquire $M"), 3U);
}

TEST_F(CommandCost, ReleaseWaitsForOneCommit) {
  EXPECT_EQ(round_trips_of("t=$($L acquire $M); traced release $M --token $t"), 2U);
  EXPECT_EQ(round_trips_of("t=$($L acquire $M); traced release $M"), 2U);
  EXPECT_EQ(round_trips_of("$L acquire $M --while-pid $$; traced release $M; :"), 2U);
  EXPECT_EQ(round_trips_of("$L acquire $M --owner $M; traced release $M --owner $M"), 2U);
}

// The listing follows its own hello.
TEST_F(CommandCost, ReleaseOfAnOwnerAlsoWaitsForAListing) {
  EXPECT_EQ(round_trips_of("$L acquire $M --owner $M; traced release --owner $M"), 4U);
}

TEST_F(CommandCost, ReleaseOfAnOwnerDoesNotConnectForEachLock) {
  const auto trace =
      trace_of("for n in $(seq 12); do $L acquire $M/$n --owner $M; done; traced release --owner $M");
  EXPECT_LT(std::ranges::count(trace, 'c'), 12) << trace;
}

TEST_F(CommandCost, AReadTravelsWithTheHello) {
  EXPECT_EQ(round_trips_of("$L status $M --set done; traced status $M"), 1U);
  EXPECT_EQ(round_trips_of("$L kv put $M 1; traced kv get $M"), 1U);
  EXPECT_EQ(round_trips_of("t=$($L acquire $M); traced check $M --token $t"), 1U);
}

TEST_F(CommandCost, FindingTheTokenOfAHoldAddsNoRoundTripToAWrite) {
  EXPECT_EQ(round_trips_of("$L acquire $M; traced renew $M -t 1m"), 2U);
  EXPECT_EQ(round_trips_of("$L acquire $M; traced status $M --set done"), 2U);
  EXPECT_EQ(round_trips_of("$L acquire $M --owner $M; traced status $M --owner $M --set done"), 2U);
}

TEST_F(CommandCost, WritingAKeyWaitsForOneCommit) {
  EXPECT_EQ(round_trips_of("traced kv put $M 1"), 2U);
}

// A request can travel with the opening of its session only to the leader.
TEST_F(CommandCost, ASingleEndpointAddsARoundTripOnlyAtAFollower) {
  const auto only = [](const std::string& role) {
    return "LOCKD_ENDPOINTS=$($L -o json members | jq -ers 'map(select(.role == \"" + role +
           "\"))[0].address'); ";
  };
  EXPECT_EQ(round_trips_of(only("leader") + "traced acquire $M"), 3U);
  EXPECT_EQ(round_trips_of(only("leader") + "$L acquire $M; traced release $M"), 2U);
  EXPECT_LE(round_trips_of(only("voter") + "traced acquire $M"), 4U);
  EXPECT_LE(round_trips_of(only("voter") + "$L acquire $M; traced release $M"), 3U);
}

// Without -t it also reads the hold's lease. Whether that overlaps the commit depends on the servers' timing.
TEST_F(CommandCost, RenewWaitsForOneCommit) {
  EXPECT_EQ(round_trips_of("t=$($L acquire $M); traced renew $M --token $t -t 1m"), 2U);
  EXPECT_THAT(round_trips_of("t=$($L acquire $M); traced renew $M --token $t"), testing::AnyOf(2U, 3U));
}

TEST_F(CommandCost, SettingAStatusWaitsForOneCommit) {
  EXPECT_EQ(round_trips_of("traced status $M --set done"), 2U);
}

// The keys that the command has put with --with-run must be gone when lockctl exits.
TEST_F(CommandCost, OnceWaitsForItsSessionTheGrantTheResultAndTheClose) {
  EXPECT_EQ(round_trips_of("traced once $M -- true"), 5U);
}

// Its lease would end it after 15 s.
TEST_F(CommandCost, ASessionIsClosedAlthoughTheCommandDoesNotWaitForThat) {
  const auto sessions = [] {
    const auto metrics = world::ctl({"metrics"}).out;
    const std::string label = "\nlockd_sessions ";
    return std::stoi(metrics.substr(metrics.find(label) + label.size()));
  };
  const auto before = sessions();
  trace_of("$L status $M/a --set done; $L once $M/b -- true; $L once $M/b -- true; $L flock $F true");
  EXPECT_TRUE(world::eventually([&] { return sessions() <= before; }, std::chrono::seconds(10)));
}

TEST_F(CommandCost, DoesNotDependOnTheListOfAllUnixSockets) {
  const auto trace = trace_of("t=$($L acquire $M); traced release $M --token $t; traced run $M -- true");
  EXPECT_THAT(trace, HasSubstr("><"));
  EXPECT_THAT(trace, Not(HasSubstr("u")));
}

// Without netlink, the trace shows whether the sockets are listed.
TEST_F(CommandCost, ReleaseListsNoRenewers) {
  for (const std::string flags : {"", "--while-pid $$"}) {
    EXPECT_THAT(trace_of("$L acquire $M " + flags + "; DENY_NETLINK=1 traced release $M; :"),
                AllOf(HasSubstr("><"), Not(HasSubstr("u"))));
  }
}

// The shell's counter includes the reads of the children that it has reaped. A busy machine can make a
// release search, so this is the minimum of several runs.
TEST_F(CommandCost, AcquireAndReleaseReadNothingAboutOtherScripts) {
  const auto reads_of_pair = [&] {
    const auto outcome = start(R"(reads() { { read; read; read _ count; } </proc/$$/io; }
      for run in 1 2 3 4 5; do
        reads; before=$count; $L acquire --while-pid $$ $N >&2 && $L release $N || exit
        reads; echo $((count - before))
      done >$F.reads; sort -n $F.reads)")
                             .wait();
    EXPECT_EQ(outcome.code, 0) << outcome.err;
    return std::stoi(outcome.out);
  };
  const auto reads_beside = [&](int scripts) {
    auto others = start("count=" + std::to_string(scripts) + R"(; rm -f $F.end $F.pipe $F.tokens
      mkfifo $F.end $F.pipe; exec 8<>$F.end 9<$F.end
      for i in $(seq $count); do
        bash -c '$L acquire --while-pid $$ $N/$0 && read <&9' $count/$i >>$F.tokens 8>&- &
      done
      read <$F.pipe; exec 8>&-; wait)");
    EXPECT_TRUE(world::eventually([&] { return std::ranges::count(read("tokens"), '\n') == scripts; }));
    const int reads = reads_of_pair();
    create("pipe");
    EXPECT_EQ(others.wait().code, 0);
    return reads;
  };
  // If the machine has any other renewer, `acquire` reads its own ancestors once more.
  const int beside_one = reads_beside(1);
  EXPECT_LE(reads_beside(41), beside_one + 20);
}

TEST(RecentProcesses, AreTestedOnlyIfTheirPidsCannotHaveWrappedAround) {
  if (!std::filesystem::exists("/proc/sys/kernel/ns_last_pid")) GTEST_SKIP() << "no ns_last_pid";
  const auto start_process = [] {
    const pid_t pid = ::fork();
    if (pid == 0) ::_exit(0);
    return ::waitpid(pid, nullptr, 0);
  };
  const auto none = [](pid_t) { return false; };
  EXPECT_TRUE(world::eventually([&] {
    const auto forks = lockctl::count_forks();
    const pid_t first = start_process(), second = start_process();
    EXPECT_TRUE(lockctl::may_have_started_since(first, forks, [&](pid_t pid) { return pid == second; }));
    EXPECT_TRUE(lockctl::may_have_started_since(first, forks - 30'000, none));
    EXPECT_TRUE(lockctl::may_have_started_since(first, 0, none));
    return !lockctl::may_have_started_since(first, forks, [&](pid_t pid) { return pid == first; });
  }));
}

TEST_F(CommandCost, IncludesThatListIfNetlinkIsDenied) {
  EXPECT_THAT(trace_of("export DENY_NETLINK=1; $L acquire --while-pid $$ $M; traced run -n $M -- true; :"),
              HasSubstr("u"));
}

TEST(ListeningSockets, AreAllFoundIfTheyNeedSeveralReplies) {
  const auto kind = "test-" + std::to_string(::getpid());
  std::vector<int> sockets(500);
  for (std::uint64_t i = 0; i < sockets.size(); ++i) sockets[i] = lockctl::listen_on({kind, {i}});
  sockets.push_back(lockctl::connect_to({kind, {0}}));
  EXPECT_EQ(lockctl::listening_sockets(kind).size(), 500U);
  std::ranges::for_each(sockets, ::close);
}

#if defined(__x86_64__) && !defined(LOCKD_UNOPTIMIZED)
TEST_F(CommandCost, IncludesOpenSslOnlyIfItIsUsed) {
  const auto libraries_of = [&](const std::string& command) {
    return start("LD_DEBUG=libs $L " + command).wait().err;
  };
  EXPECT_THAT(libraries_of("run $N -- true"),
              AllOf(HasSubstr("libc.so"), Not(HasSubstr("libcrypto")), Not(HasSubstr("libm.so"))));
  EXPECT_THAT(libraries_of("cert ca --dir $F.ca"), HasSubstr("libcrypto"));
}

TEST_F(CommandCost, AMissingOpenSslIsOneClearError) {
  const auto outcome =
      start("mkdir $F.lib; echo >$F.lib/libssl.so.3; LD_LIBRARY_PATH=$F.lib $L cert ca --dir $F.ca").wait();
  EXPECT_EQ(outcome.code, 125);
  EXPECT_THAT(outcome.err, HasSubstr("cannot load OpenSSL"));
}

TEST_F(CommandCost, TheStubsOfOpenSslAreVisibleToPackagersAndDebuggers) {
  EXPECT_THAT(start("readelf -p .note.dlopen $L").wait().out, HasSubstr(R"("soname":["libssl.so.3"])"));
  const auto frames = start("readelf --debug-dump=frames $L | grep FDE").wait().out;
  for (const std::string function : {"lockd_first_openssl_call", "SSL_new"}) {
    const auto address = start("nm $L | grep -w " + function + " | head -c 16").wait().out;
    EXPECT_NE(frames.find("pc=" + address + ".."), std::string::npos) << function;
  }
}
#endif

std::uint64_t reads_of_this_thread() {
  const auto counts = world::read_file("/proc/thread-self/io");
  std::smatch reads;
  return std::regex_search(counts, reads, std::regex("syscr: (\\d+)")) ? std::stoull(reads[1]) : 0;
}

TEST_F(CommandCost, AScriptIsNotScannedUntilItHasExited) {
  auto script =
      start("mkfifo $F.pipe; echo $$ >$F.ready; read <$F.pipe; sleep 60 >&- 2>&- & echo $! >$F.job");
  written_pid("ready");
  auto watched = lockctl::WatchedScript::open(script.pid()).value();
  watched.mark();
  const auto before = reads_of_this_thread();
  for (int scan = 0; scan < 100; ++scan) watched.scan();
  EXPECT_LE(reads_of_this_thread() - before, 5U);

  create("pipe");
  const pid_t job = written_pid("job");
  EXPECT_EQ(script.wait().code, 0);
  EXPECT_TRUE(world::eventually([&] { return watched.scan(), watched.list().size() == 1; }));
  ::kill(job, SIGKILL);
  EXPECT_TRUE(world::eventually([&] { return watched.scan(), watched.is_over(); }));
  ::close(watched.descriptor());
}

}  // namespace
