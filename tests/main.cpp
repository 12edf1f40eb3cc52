// The main function of every test program. It adds each test's CPU time to the report.
#include <cstdio>
#include <cstdlib>
#include <gmock/gmock.h>
#include <sys/resource.h>
#include <unistd.h>

namespace {

// Includes the child processes that have been waited for.
long cpu_ms() {
  long total = 0;
  for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage usage{};
    ::getrusage(who, &usage);
    for (const timeval& time : {usage.ru_utime, usage.ru_stime})
      total += time.tv_sec * 1000 + time.tv_usec / 1000;
  }
  return total;
}

class CpuTime : public testing::EmptyTestEventListener {
  void OnTestStart(const testing::TestInfo&) override { before_ = cpu_ms(); }
  void OnTestEnd(const testing::TestInfo&) override {
    testing::Test::RecordProperty("cpu_ms", std::to_string(cpu_ms() - before_));
  }

  long before_ = 0;
};

// The process that is running the tests, or 0.
pid_t testing_process = 0;

// Exit status 0 would make the remaining tests count as passed.
void fail_an_early_exit() {
  if (::getpid() != testing_process) return;
  std::fputs("exit() was called before all tests had run\n", stderr);
  std::fflush(nullptr);
  ::_exit(1);
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleMock(&argc, argv);
  // GoogleTest owns the listener.
  testing::UnitTest::GetInstance()->listeners().Append(new CpuTime);
  testing_process = ::getpid();
  if (std::atexit(fail_an_early_exit) != 0) return 1;
  const int status = RUN_ALL_TESTS();
  testing_process = 0;
  return status;
}
