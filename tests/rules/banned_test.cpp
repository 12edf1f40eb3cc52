// Names that would make a run depend on more than its seed.
#include <gtest/gtest.h>
#include <regex>

#include "tests/rules/source_tree.hpp"

namespace rules {
namespace {

struct Ban {
  Ban(const char* text, const char* reason, std::vector<std::string> folders = {})
      : pattern(text), why(reason), allowed_in(std::move(folders)) {}
  std::regex pattern;
  std::string why;
  std::vector<std::string> allowed_in;
};

const std::vector<Ban> kBans = {
    {R"(\b(steady_clock|system_clock|high_resolution_clock|clock_gettime|gettimeofday)\b)",
     "time arrives as data"},
    {R"(\bstd::(this_thread|thread|jthread|mutex|condition_variable|async)\b)",
     "nothing runs beside the step"},
    // Another thread reads the measurements, and shares the bytes as it would through a std::shared_ptr. No
    // decision depends on either count.
    {R"(\bstd::atomic\b)",
     "nothing runs beside the step",
     {"core/redis/counters.hpp", "core/base/bytes.hpp"}},
    {R"(\b(random_device|mt19937|default_random_engine|drand48)\b)",
     "base::Random is the one source of chance"},
    {R"(\bstd::\w+_distribution\b)", "differs between standard libraries"},
    {R"(\bstd::(shuffle|sample)\b)", "differs between standard libraries"},
    {R"(\bstd::unordered_\w+)", "its order is not ours"},
    // Redis defines its scores, its timeouts and Lua's numbers as floating-point values.
    {R"(\b(double|float|long double)\b)", "no decision by floating point", {"core/redis/"}},
    {R"(\b(getenv|std::hash<\w+\s*\*>)\b)", "nothing from the process"},
    {R"(\bthread_local\b)", "no globals"},
    {R"(\bassert\()", "CHECK is on in every build"},
};

// Reports for people may compute with fractions; nothing that decides lies in them. The workers are processes
// that only run seeds side by side and bound their wall time.
// sim/real plays a scenario with real processes.
const std::vector<std::string> kNotSimulated = {"sim/campaign/report", "sim/campaign/workers", "sim/real/"};

TEST(BannedNames, AreNotInCoreAndSim) {
  for (const auto& source : sources_below({"core", "sim"})) {
    if (starts_with_any(source.path, kNotSimulated)) continue;
    for (const auto& line : source.lines) {
      const auto code = code_of(line.text);
      for (const auto& ban : kBans) {
        if (starts_with_any(source.path, ban.allowed_in)) continue;
        EXPECT_FALSE(std::regex_search(code, ban.pattern))
            << source.path << ":" << line.number << ": " << ban.why << ": " << line.text;
      }
    }
  }
}

TEST(BannedNames, HaveNoGlobalsThatChange) {
  const std::regex global(
      R"(^((static|inline|thread_local)\s+)*(std::)?\w+(<[^()]*>)?\s+\w+\s*(=|\{)[^()]*;)");
  for (const auto& source : sources_below({"core", "sim"})) {
    for (const auto& line : source.lines) {
      const auto code = code_of(line.text);
      if (starts_with_any(code, {"using ", "const", "namespace", "enum", "struct", "class", "template",
                                 "return", "concept", "}"}))
        continue;
      EXPECT_FALSE(std::regex_search(code, global)) << source.path << ":" << line.number << ": " << line.text;
    }
  }
}

TEST(Sources, DoNotSearchMessagesForPhrases) {
  const std::regex search(R"((text\(\)|error\(\)|\bwhy)\.(find|starts_with|ends_with)\()");
  for (const auto& source : sources_below({"core", "net", "sim", "cli"})) {
    for (const auto& line : source.lines) {
      if (line.text.find("_with(") == std::string::npos && line.text.find(".find(") == std::string::npos)
        continue;
      EXPECT_FALSE(std::regex_search(line.text, search))
          << source.path << ":" << line.number << ": use the error's code";
    }
  }
}

TEST(Sources, ParseJsonWithinLimits) {
  for (const auto& source : sources_below({"core", "net", "sim", "cli"})) {
    for (const auto& line : source.lines) {
      const auto code = code_of(line.text);
      const auto at = code.find("json::parse(");
      EXPECT_TRUE(at == std::string::npos || code.substr(0, at).ends_with("bounded_"))
          << source.path << ":" << line.number << ": use core/json/parse.hpp";
    }
  }
}

// The library's public header is the exception.
TEST(BannedNames, VariantsAreThoseOfCoreBase) {
  for (const auto& source : sources_below({"core", "net", "sim", "cli"})) {
    if (source.path.starts_with("net/library/include/")) continue;
    for (const auto& line : source.lines) {
      EXPECT_EQ(code_of(line.text).find("std::variant"), std::string::npos)
          << source.path << ":" << line.number << ": use core/base/variant.hpp, which compiles much faster";
    }
  }
}

TEST(BannedNames, CodeWithThreadsCallsNoFunctionWithASharedBuffer) {
  const std::regex shared(
      R"(\b(f?get(pw|gr)(ent|uid|gid|nam)|gethostby\w+|strtok|(local|gm|c|asc)time|inet_ntoa)\()");
  const std::regex of_fmt("fmt::gmtime");
  for (const auto& source : sources_below({"core", "net"})) {
    for (const auto& line : source.lines) {
      if (line.text.find('(') == std::string::npos) continue;
      // fmt::gmtime() calls gmtime_r(), and returns a copy.
      EXPECT_FALSE(std::regex_search(std::regex_replace(line.text, of_fmt, ""), shared))
          << source.path << ":" << line.number;
    }
  }
}

// Asio's timers may still report success after they were cancelled or destroyed.
TEST(BannedNames, AsioTimersAreUsedOnlyThroughNetTimer) {
  const std::regex timer(R"(\b(steady|system|deadline|high_resolution|basic_waitable)_timer\b)");
  for (const auto& source : sources_below({"net", "sim", "cli"})) {
    if (source.path.starts_with("net/os/timer.")) continue;
    for (const auto& line : source.lines) {
      if (line.text.find("_timer") == std::string::npos) continue;
      EXPECT_FALSE(std::regex_search(line.text, timer)) << source.path << ":" << line.number;
    }
  }
}

TEST(Sources, SpeakOfTheProjectAlone) {
  const std::regex foreign(R"((/(home|root|work)/|deb\.debian\.|registry\.npm))");
  for (const auto& source : sources_below({"core", "net", "sim", "cli", "tests"})) {
    if (source.path == "tests/rules/banned_test.cpp") continue;
    for (const auto& line : source.lines) {
      EXPECT_FALSE(std::regex_search(line.text, foreign))
          << source.path << ":" << line.number << ": " << line.text;
    }
  }
}

// What a program says to people may run on.
TEST(Sources, FitInAHundredAndTenColumns) {
  for (const auto& source : sources_below({"core", "net", "sim", "cli"})) {
    for (const auto& line : source.lines) {
      std::size_t columns = 0;
      for (const char c : code_of(line.text))
        columns += (static_cast<unsigned char>(c) & 0xC0) != 0x80 ? 1 : 0;
      EXPECT_LE(columns, 110u) << source.path << ":" << line.number;
    }
  }
}

}  // namespace
}  // namespace rules
