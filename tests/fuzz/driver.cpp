#include "tests/fuzz/driver.hpp"

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/fuzz/mutator.hpp"

namespace fuzz {
namespace {

constexpr std::uint64_t kCasesPerLargeInput = 5'000;
constexpr std::uint64_t kGrowthTrials = 500;
// This is no budget. It ends an endless loop before ctest's timeout does, which would lose the input.
constexpr int kHangCpuSeconds = 60;

// The memory that the child shares with its parent. Only the pages that are touched exist.
struct Progress {
  char step[128];
  char reason[512];
  std::size_t input_bytes;
  char input[32u << 20];
};

class Child {
 public:
  Child(const Target& target, Budget budget, Progress& progress)
      : target_(target), budget_(budget), progress_(progress) {}

  [[noreturn]] void run() {
    try {
      begin("corpus", {});
      const auto corpus = corpus_of(target_);
      replay(corpus);
      for (const auto& limit : target_.limits) probe(limit);
      mutate(corpus);
      grow(corpus);
    } catch (const std::exception& error) {
      fail(error.what());
    } catch (...) {
      fail("an exception that is no std::exception");
    }
    // LeakSanitizer runs now.
    begin("exit", {});
    std::exit(0);
  }

 private:
  void replay(const Inputs& corpus) {
    bool is_any_accepted = false;
    for (std::size_t i = 0; i < corpus.size(); ++i)
      is_any_accepted |= accepts("corpus " + std::to_string(i), corpus[i]);
    if (!is_any_accepted) fail("the target accepts no input of its corpus");
  }

  void probe(const Limit& limit) {
    for (const auto size : {limit.most - 1, limit.most, limit.most + 1}) {
      const bool is_accepted = accepts(limit.name + (" " + std::to_string(size)), limit.input(size));
      if (is_accepted && size > limit.most) fail("accepted over the limit");
      if (!is_accepted && size <= limit.most) fail("refused within the limit");
    }
  }

  void mutate(const Inputs& corpus) {
    Mutator mutator(corpus, base::Random(budget_.seed, target_.name));
    for (std::uint64_t i = 0; i * target_.cost < budget_.cases; ++i) {
      const auto input = mutator.mutated();
      if (accepts("mutation " + std::to_string(i), input)) mutator.keep(input);
    }
  }

  // Every second input is one that stays valid as it grows, so that the parser reads it to its end.
  void grow(const Inputs& corpus) {
    if (target_.bytes_max == 0) return;
    Mutator mutator(corpus, base::Random(budget_.seed, target_.name));
    for (std::uint64_t i = 0; i * kCasesPerLargeInput < budget_.cases; ++i) {
      const auto step = "large input " + std::to_string(i);
      auto growth = mutator.any_growth();
      for (auto trials = i % 2 == 0 ? kGrowthTrials / target_.cost : 0;
           trials > 0 && !accepts(step, growth.with_repeats(3)); --trials)
        growth = mutator.any_growth();
      accepts(step, growth.up_to(target_.bytes_max));
    }
  }

  bool accepts(const std::string& step, const std::string& input) {
    begin(step, input);
    // AddressSanitizer notices a read past the end only if the allocation ends there.
    const auto exact = std::make_unique_for_overwrite<char[]>(input.size());
    std::memcpy(exact.get(), input.data(), input.size());
    return target_.run({exact.get(), input.size()});
  }

  void begin(const std::string& step, const std::string& input) {
    CHECK(input.size() <= sizeof progress_.input);
    std::snprintf(progress_.step, sizeof progress_.step, "%s", step.c_str());
    progress_.input_bytes = input.copy(progress_.input, input.size());
    const itimerval timer{.it_interval = {}, .it_value = {.tv_sec = kHangCpuSeconds, .tv_usec = 0}};
    ::setitimer(ITIMER_VIRTUAL, &timer, nullptr);
  }

  [[noreturn]] void fail(const char* reason) {
    std::snprintf(progress_.reason, sizeof progress_.reason, "%s", reason);
    std::exit(1);
  }

  const Target& target_;
  Budget budget_;
  Progress& progress_;
};

std::string describe_exit(int status) {
  if (WIFEXITED(status)) return "exit code " + std::to_string(WEXITSTATUS(status)) + "; see the output above";
  if (WTERMSIG(status) != SIGVTALRM) return "signal " + std::to_string(WTERMSIG(status));
  return "no result after " + std::to_string(kHangCpuSeconds) + " s of CPU time";
}

std::string escaped(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) {
    char code[8];
    const bool is_plain = c >= ' ' && c <= '~' && c != '\\';
    std::snprintf(code, sizeof code, is_plain ? "%c" : "\\x%02x", static_cast<unsigned char>(c));
    text += code;
  }
  return text;
}

std::uint64_t number_in(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  return text ? std::stoull(text) : otherwise;
}

}  // namespace

Budget budget_from_environment() {
  return {number_in("LOCKD_FUZZ_SEED", Budget().seed), number_in("LOCKD_FUZZ_CASES", Budget().cases)};
}

std::optional<Failure> run_target(const Target& target, Budget budget) {
  void* memory = ::mmap(nullptr, sizeof(Progress), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  CHECK(memory != MAP_FAILED);
  auto& progress = *static_cast<Progress*>(memory);
  std::fflush(nullptr);
  const pid_t child = ::fork();
  CHECK(child >= 0);
  if (child == 0) Child(target, budget, progress).run();
  int status = 0;
  CHECK(::waitpid(child, &status, 0) == child);
  std::optional<Failure> failure;
  if (status != 0 || std::string_view(progress.step) != "exit") {
    failure = Failure{progress.step, progress.reason[0] != '\0' ? progress.reason : describe_exit(status),
                      std::string(progress.input, progress.input_bytes)};
  }
  ::munmap(memory, sizeof(Progress));
  return failure;
}

std::string report(const Target& target, Budget budget, const Failure& failure, const std::string& folder) {
  const std::string name = target.name, seed = std::to_string(budget.seed);
  auto file = name + " seed " + seed + " " + failure.step;
  std::replace(file.begin(), file.end(), ' ', '-');
  std::filesystem::create_directories(folder);
  std::ofstream(folder + "/" + file, std::ios::binary) << failure.input;
  return "target " + name + ", seed " + seed + ", " + failure.step + ": " + failure.reason +
         "\ninput: " + std::to_string(failure.input.size()) + " bytes, saved as " + folder + "/" + file +
         "\nbegins: " + escaped(std::string_view(failure.input).substr(0, 400)) +
         "\nrepeat: LOCKD_FUZZ_SEED=" + seed + " LOCKD_FUZZ_CASES=" + std::to_string(budget.cases) + " " +
         program_invocation_name + " --gtest_filter='*/" + name + "'";
}

}  // namespace fuzz
