// Tests that raftsim reports and writes its results after Ctrl-C or SIGTERM.
#include "cli/raftsim/interruption.hpp"

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <functional>
#include <gmock/gmock.h>
#include <iterator>
#include <nlohmann/json.hpp>
#include <poll.h>
#include <sstream>
#include <string>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

#include "tests/cli/raftsim/tags.hpp"

namespace {

using testing::HasSubstr;

// The clients' clocks are far slower than the drift limit allows, and the seeds are too many to finish.
constexpr const char* kFailingScenario =
    R"({"raftsim": 1, "name": "planted", "seeds": {"first": 1, "count": 100000},
 "cluster": {"servers": 3, "clients": 5}, "clock": {"drift_ppm": 300000, "client_drift_ppm": -300000},
 "workload": [{"program": "locks", "keys": 2, "ttl": "1s", "hold": {"uniform": ["10ms", "2s"]}}],
 "timeline": [{"random": {"rate": "20/m"}, "do": "crash", "select": "one", "for": {"uniform": ["100ms", "2s"]}},
   {"random": {"rate": "20/m"}, "do": "pause", "select": "client:any", "for": "3s"}, {"at": "20s", "do": "heal"}],
 "checks": ["raft_invariants", {"linearizable": "*"}, {"converge_within": "15s"}], "limits": {"sim": "60s"}})";

// Returns false if the condition is not met within a minute.
bool poll_until(const std::function<bool()>& condition) {
  for (int i = 0; i < 6000; ++i) {
    if (condition()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

// raftsim installs its handler for SIGTERM after that for SIGINT. The shell that starts it has none.
bool handles_signals(pid_t pid) {
  std::ifstream status("/proc/" + std::to_string(pid) + "/status");
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("SigCgt:")) return (std::stoull(line.substr(7), nullptr, 16) >> (SIGTERM - 1)) & 1;
  }
  return false;
}

class Interrupted : public testing::Test {
 protected:
  Interrupted() {
    folder_ = std::filesystem::temp_directory_path() / ("raftsim-interrupted-" + std::to_string(getpid()));
    std::filesystem::create_directories(folder_);
    std::ofstream(folder_ / "planted.json") << kFailingScenario;
  }
  ~Interrupted() override { std::filesystem::remove_all(folder_); }

  std::string text(const std::string& name) const {
    std::ifstream file(folder_ / name);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  // Starts raftsim in the folder, sends the signal once `ready` holds, and returns the wait status.
  int run(const std::string& arguments, int signal, const std::function<bool(pid_t)>& ready) {
    const pid_t pid = fork();
    if (pid == 0) {
      std::filesystem::current_path(folder_);
      std::signal(SIGINT, SIG_DFL);
      const auto command = "exec >said 2>&1 " LOCKD_BINARY_DIR "/raftsim " + arguments;
      execl("/bin/sh", "sh", "-c", command.c_str(), nullptr);
      _exit(127);
    }
    EXPECT_TRUE(poll_until([&] { return ready(pid); })) << text("said");
    kill(pid, signal);
    int status = 0;
    waitpid(pid, &status, 0);
    return status;
  }
  // Returns a condition that holds once the results contain `count` seeds.
  std::function<bool(pid_t)> seeds(int count) const {
    return [this, count](pid_t) {
      std::istringstream lines(text("report/results.jsonl"));
      int seen = 0;
      for (std::string line; std::getline(lines, line);) seen += line.starts_with("{\"of\"") ? 1 : 0;
      return seen >= count;
    };
  }

  std::filesystem::path folder_;
};

TEST_F(Interrupted, RunsReportAndWriteTheirResults) {
  const auto status =
      run("run planted.json --jobs 2 --report report --junit junit.xml --trace trace.json", SIGINT, seeds(8));
  ASSERT_TRUE(WIFSIGNALED(status));
  EXPECT_EQ(WTERMSIG(status), SIGINT) << "so that a shell stops its loop, too";
  EXPECT_THAT(text("said"), HasSubstr("violates linearizable"));
  EXPECT_THAT(text("said"), HasSubstr("of 100000 seeds finished"));
  EXPECT_THAT(text("said"), HasSubstr("the run was interrupted: 0 of 1 scenario finished"));
  EXPECT_THAT(text("junit.xml"), HasSubstr("<failure type=\"linearizable\""));
  EXPECT_EQ(raftsim::wrong_tags(text("junit.xml")), "");
  EXPECT_THAT(text("report/index.html"), HasSubstr("</html>"));
  EXPECT_THAT(text("report/summary.md"), HasSubstr("the run was interrupted"));
  std::istringstream lines(text("report/results.jsonl"));
  for (std::string line; std::getline(lines, line);) EXPECT_TRUE(nlohmann::json::accept(line)) << line;
  EXPECT_THAT(text("trace.json"), HasSubstr("violates linearizable"));
  EXPECT_TRUE(nlohmann::json::accept(text("trace.json")));
}

TEST_F(Interrupted, BudgetedRunsDoSoOnTerm) {
  const auto status = run("run planted.json --budget 10m --report report", SIGTERM, seeds(4));
  ASSERT_TRUE(WIFSIGNALED(status));
  EXPECT_EQ(WTERMSIG(status), SIGTERM);
  EXPECT_THAT(text("said"), HasSubstr("interrupted before --budget was used up"));
  EXPECT_THAT(text("report/index.html"), HasSubstr("</html>"));
}

// The scenario is enlarged, so that most of the shrinking is still ahead after its first step.
TEST_F(Interrupted, ShrinksKeepTheSmallestRun) {
  std::string larger = kFailingScenario;
  for (const auto& [part, other] :
       {std::pair("\"clients\": 5", "\"clients\": 12"), std::pair("\"at\": \"20s\"", "\"at\": \"40s\""),
        std::pair("\"sim\": \"60s\"", "\"sim\": \"90s\"")})
    larger.replace(larger.find(part), std::string(part).size(), other);
  std::ofstream(folder_ / "planted.json") << larger;
  std::uint64_t seed = 0;
  for (std::uint64_t next = 1; next < 50 && seed == 0; ++next) {
    const auto command = LOCKD_BINARY_DIR "/raftsim run --seeds " + std::to_string(next) + " " +
                         (folder_ / "planted.json").string() + " >/dev/null 2>&1";
    const int status = std::system(command.c_str());
    if (WIFEXITED(status) && WEXITSTATUS(status) == 1) seed = next;
  }
  ASSERT_NE(seed, 0u);
  // On a terminal, raftsim reports each smaller run that it finds.
  const int terminal = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
  ASSERT_TRUE(terminal >= 0 && unlockpt(terminal) == 0);
  const auto reports_progress = [&](pid_t) {
    pollfd readable{terminal, POLLIN, 0};
    return poll(&readable, 1, 0) == 1 && (readable.revents & POLLIN) != 0;
  };
  const auto arguments = "shrink planted.json --budget 10m -o small.json --seed " + std::to_string(seed);
  const auto status = run(arguments + " 2>" + ptsname(terminal), SIGINT, reports_progress);
  close(terminal);
  ASSERT_TRUE(WIFSIGNALED(status));
  EXPECT_THAT(text("said"), HasSubstr("interrupted; wrote the smallest run so far"));
  EXPECT_TRUE(nlohmann::json::accept(text("small.json")));
}

TEST_F(Interrupted, ARunThatWouldNeverEndIsAbandoned) {
  std::ofstream(folder_ / "long.json")
      << R"({"raftsim": 1, "name": "long", "workload": [{"program": "locks"}], "checks": ["raft_invariants"],
             "limits": {"sim": "1000h", "events": 9000000000000000}})";
  EXPECT_TRUE(WIFSIGNALED(run("sweep long.json", SIGINT, handles_signals)));
  EXPECT_THAT(text("said"), HasSubstr("interrupted before the first run finished"));
  EXPECT_TRUE(WIFSIGNALED(run("run long.json", SIGINT, handles_signals)));
  EXPECT_THAT(text("said"), HasSubstr("the run was interrupted"));
}

// A signal right after the first one counts as the same, so the second is repeated until it has an effect.
[[noreturn]] void interrupt_twice() {
  std::signal(SIGINT, SIG_DFL);
  std::signal(SIGTERM, SIG_DFL);
  const raftsim::Interruption interruption;
  std::raise(SIGINT);
  if (raftsim::interrupted()) poll_until([] { return std::raise(SIGTERM) != 0; });
  _exit(0);
}

TEST(InterruptedTwice, TheProcessEndsWithoutFinishingItsWork) {
  EXPECT_EXIT(interrupt_twice(), testing::KilledBySignal(SIGTERM), "");
}

}  // namespace
