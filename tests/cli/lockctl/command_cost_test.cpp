// What the everyday commands cost, in counts that do not depend on the speed of the machine.
#include <algorithm>
#include <filesystem>
#include <gmock/gmock.h>
#include <limits>
#include <regex>

#include "cli/lockctl/held_work/watched_script.hpp"
#include "cli/lockctl/process/abstract_sockets.hpp"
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
  // trip is the hello, and each further one a commit.
  std::size_t round_trips_of(const std::string& script) {
    // This caches the leader, which not every command does. Otherwise each run begins at a random server.
    trace_of("$L run $M -- true");
    auto least = std::numeric_limits<std::size_t>::max();
    for (int run = 0; run < 5; ++run) {
      const auto trace = trace_of(script);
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

// One read lists the entries, and one shows that the leader has a majority.
TEST_F(CommandCost, ReleaseWaitsForTwoReadsAndOneCommit) {
  EXPECT_EQ(round_trips_of("t=$($L acquire $M); traced release $M --token $t"), 4U);
  EXPECT_EQ(round_trips_of("t=$($L acquire $M); traced release $M"), 4U);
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
