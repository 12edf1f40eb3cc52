// Tests in real shells which commands of a script re-acquire a hold of `acquire --while-pid`.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/script/announced_holds.hpp"
#include "tests/cli/lockctl_world.hpp"

namespace lockctl {
namespace {

// Runs the script and returns its output. In it:
//   ACQUIRE  takes the lock $N for as long as the script lives, and prints the token
//   PROBE    prints "in" if a command gets the lock at once, and "waits" if not
//   PAUSE    blocks a job until the script has passed AWAIT and RESUME
std::string run_owner_script(const std::string& shell, std::string script) {
  const auto name = world::fresh_name();
  const auto files = world::folder() + "/owners" + name.substr(name.rfind('/') + 1);
  const std::pair<std::string, std::string> macros[] = {
      {"ACQUIRE", "$L acquire -q -n --while-pid $P $N"},
      {"PROBE", "sh $F.probe"},
      {"PAUSE", "sh -c 'echo >$F.paused; cat $F.resumed >/dev/null'"},
      {"AWAIT", "cat $F.paused >/dev/null"},
      {"RESUME", "echo >$F.resumed"},
  };
  for (const auto& [macro, text] : macros) {
    for (auto at = script.find(macro); at != std::string::npos; at = script.find(macro))
      script.replace(at, macro.size(), text);
  }
  std::ofstream(files + ".probe") << "$L run -q -n $N -- true\n"
                                     "case $? in 0) echo in;; 124) echo waits;; *) echo failed;; esac\n";
  std::ofstream(files) << (shell == "fish" ? "set -x P $fish_pid" : "export P=$$")
                       << "\nmkfifo $F.paused $F.resumed\n"
                       << script << "\nexit\n";
  const world::Environment environment{
      {"L", world::lockctl()}, {"LOCKD_ENDPOINTS", world::endpoints()}, {"N", name}, {"F", files}};
  const auto end =
      world::Running({"env", "--default-signal=INT", shell, files}, environment, world::folder()).wait();
  return end.out + end.err;
}

void expect_in_shells(const std::vector<std::string>& shells, const std::string& script,
                      const std::string& expected) {
  for (const auto& shell : shells) {
    if (!world::installed_or_skip(shell)) continue;
    EXPECT_EQ(run_owner_script(shell, script), expected) << shell << ": " << script;
  }
}

void expect_in_posix_shells(const std::string& script, const std::string& expected) {
  expect_in_shells({"sh", "bash", "zsh"}, script, expected);
}

constexpr const char* kWaysToAcquire[] = {
    "ACQUIRE >/dev/null",
    "t=$(ACQUIRE)",
    "t=$(ACQUIRE 2>/dev/null </dev/null)",
    "t=$(ACQUIRE >$F.token; cat $F.token)",
    "t=$(ACQUIRE | cat)",
    "t=$(timeout 60 ACQUIRE 2>/dev/null)",
    "timeout 60 ACQUIRE >/dev/null",
    R"sh(f() { u=$(ACQUIRE 2>&1) && echo "$u"; }; t=$(echo "$(f | cat)"))sh",
};

TEST(HoldOwners, TheShellThatTookALockAndItsJobsReenter) {
  for (const std::string acquire : kWaysToAcquire)
    expect_in_posix_shells(acquire + "; PROBE; ( PROBE; true ) & wait", "in\nin\n");
  expect_in_posix_shells("ACQUIRE | cat >/dev/null; PROBE", "in\n");
  expect_in_shells({"bash", "zsh"}, "read t < <(ACQUIRE 2>/dev/null; true); PROBE", "in\n");
  expect_in_shells({"fish"}, "set t (ACQUIRE 2>/dev/null); PROBE", "in\n");
  expect_in_shells({"fish"}, "function f; ACQUIRE; end; f | read t; PROBE", "in\n");
}

TEST(HoldOwners, ABackgroundJobKeepsItsHoldToItselfAlsoAfterItHasExited) {
  for (const std::string acquire : kWaysToAcquire) {
    expect_in_posix_shells("( " + acquire + "; PROBE; PAUSE; true ) & AWAIT; PROBE; RESUME; wait; PROBE",
                           "in\nwaits\nwaits\n");
  }
  expect_in_shells({"fish"},
                   "echo 'set t (ACQUIRE); PROBE' >$F.job\n"
                   "fish -c \"source $F.job; sh -c 'echo >$F.paused; cat $F.resumed >/dev/null'\" &\n"
                   "AWAIT; PROBE; RESUME; wait; PROBE",
                   "in\nwaits\nwaits\n");
}

TEST(HoldOwners, AcquireRunAndOnceAllWaitForASibling) {
  expect_in_posix_shells(
      "( t=$(ACQUIRE); PAUSE; true ) & AWAIT\n"
      "( t=$(ACQUIRE); echo $?; $L run -q -n $N -- true; echo $?; $L once -q -n $N -- true; echo $? )\n"
      "RESUME; wait",
      "124\n124\n124\n");
}

TEST(HoldOwners, ABackgroundAcquireIsNotTheScripts) {
  expect_in_shells({"sh", "bash", "zsh", "fish"}, "ACQUIRE >/dev/null &\nwait; PROBE", "waits\n");
  expect_in_posix_shells("exec <$F; ( ACQUIRE >/dev/null ) & wait; PROBE", "waits\n");
}

// Forks a process that has SIGINT blocked. After `busy_for` on the processor it restores the signal, unless
// `busy_for` is zero, and sleeps.
cli::Process fork_with_blocked_interrupt(std::chrono::milliseconds busy_for) {
  sigset_t interrupt, former;
  ::sigemptyset(&interrupt);
  ::sigaddset(&interrupt, SIGINT);
  ::sigprocmask(SIG_BLOCK, &interrupt, &former);
  const pid_t pid = ::fork();
  if (pid == 0) {
    ::signal(SIGINT, SIG_DFL);
    const auto end = std::chrono::steady_clock::now() + busy_for;
    while (std::chrono::steady_clock::now() < end) continue;
    if (busy_for.count() != 0) ::sigprocmask(SIG_UNBLOCK, &interrupt, nullptr);
    for (;;) ::pause();
  }
  ::sigprocmask(SIG_SETMASK, &former, nullptr);
  return *cli::find_process(pid);
}

TEST(HoldOwners, AShellThatIsStillStartingItsJobDoesNotHideThatItIsInTheBackground) {
  const auto job = fork_with_blocked_interrupt(std::chrono::milliseconds(0));
  const auto shell = fork_with_blocked_interrupt(std::chrono::milliseconds(100));
  EXPECT_EQ(job_kind_of(job, shell), JobKind::like_background);
  for (const pid_t pid : {job.pid, shell.pid}) {
    ::kill(pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
  }
}

TEST(HoldOwners, AStageOfAPipelineKeepsItsHoldToItself) {
  expect_in_posix_shells("{ t=$(ACQUIRE); PROBE; PAUSE; true; } | ( AWAIT; PROBE; RESUME; cat ); PROBE",
                         "waits\nin\nwaits\n");
  expect_in_posix_shells("ACQUIRE | { read t; PROBE; PAUSE; true; } & AWAIT; PROBE; RESUME; wait; PROBE",
                         "in\nwaits\nwaits\n");
}

TEST(HoldOwners, JobsInsideASubstitutionExcludeEachOther) {
  expect_in_posix_shells(
      R"sh(echo "$( { ACQUIRE >/dev/null; PAUSE; true; } & AWAIT; PROBE; RESUME; wait; PROBE )")sh",
      "waits\nwaits\n");
}

TEST(HoldOwners, AHoldStaysWithASubstitutionUntilThatHasExited) {
  expect_in_shells({"bash"}, "exec 3< <(t=$(ACQUIRE); PAUSE; true); AWAIT; PROBE; RESUME; wait $!; PROBE",
                   "waits\nin\n");
}

TEST(HoldOwners, JobsOfXargsAndMakeExcludeEachOther) {
  const std::string jobs =
      "cat >$F.a <<'END'\nt=$(ACQUIRE); PROBE; PAUSE; true\nEND\n"
      "cat >$F.b <<'END'\nAWAIT; PROBE; RESUME\nEND\n";
  expect_in_shells({"sh"}, jobs + "echo $F.a $F.b | xargs -n1 -P2 sh; PROBE", "in\nwaits\nwaits\n");
  if (!world::installed_or_skip("make")) return;
  expect_in_shells({"sh"}, jobs + R"(printf 'a b:\n\t@sh $F.$@\n' | MAKEFLAGS= make -s -j2 -f - a b; PROBE)",
                   "in\nwaits\nwaits\n");
  // Here make itself is the parent of lockctl.
  expect_in_shells({"sh"}, R"(printf 'a:\n\t@ACQUIRE\n\t@PROBE\n' | MAKEFLAGS= make -s -f - | tail -n 1)",
                   "waits\n");
}

TEST(HoldOwners, AJobThatLeftTheScriptDoesNotShareItsHoldWithIt) {
  expect_in_posix_shells(
      "( ( cat $F.resumed >/dev/null; t=$(ACQUIRE); PAUSE; true ) & ); RESUME; AWAIT; PROBE; RESUME",
      "waits\n");
}

TEST(HoldOwners, AHoldThatIsTakenForAJobBelongsToThatJob) {
  expect_in_posix_shells("( PAUSE; PROBE; true ) & P=$!; AWAIT; t=$(ACQUIRE 2>&1); PROBE; RESUME; wait",
                         "waits\nin\n");
}

bool finds_hold_of(const OwnerChain& chain) {
  const AnnouncedHold hold{base::ClusterId(1), lock::Token(1)};
  const auto sockets = announce_hold(chain, hold);
  EXPECT_EQ(sockets.size(), chain.size());
  const auto found = announced_holds();
  for (const int socket : sockets) ::close(socket);
  return std::ranges::count(found, hold.cluster, &AnnouncedHold::cluster) > 0;
}

TEST(HoldOwners, AProcessThatReusesAPidIsNeitherOwnerNorPredecessor) {
  const auto self = cli::find_process(::getpid()).value_or(cli::Process());
  auto previous = self;
  --previous.started;
  EXPECT_TRUE(finds_hold_of({{self, true}}));
  EXPECT_FALSE(finds_hold_of({{previous, true}}));
  EXPECT_TRUE(finds_hold_of({{previous, false}, {self, true}}));
}

}  // namespace
}  // namespace lockctl
