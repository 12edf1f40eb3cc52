// One test for each target that the program links, and the tests of the driver itself.
#include <csignal>
#include <filesystem>
#include <gtest/gtest.h>

#include "tests/fuzz/driver.hpp"

namespace fuzz {

void PrintTo(const Target& target, std::ostream* out) {
  *out << target.name;
}

namespace {

class Parser : public testing::TestWithParam<Target> {};

TEST_P(Parser, KeepsItsPropertiesOnMutatedAndLargeInputs) {
  const auto budget = budget_from_environment();
  const auto failure = run_target(GetParam(), budget);
  if (failure) FAIL() << report(GetParam(), budget, *failure, LOCKD_BINARY_DIR "/tests/fuzz/failures");
}

INSTANTIATE_TEST_SUITE_P(Fuzz, Parser, testing::ValuesIn(targets()), testing::PrintToStringParamName());

// No program links all targets, so the names are looked up in the sources.
TEST(FuzzCorpus, IsSmallAndEachFolderBelongsToATarget) {
  const std::filesystem::path root = LOCKD_SOURCE_DIR "/tests/fuzz";
  std::string sources;
  for (const auto& file : std::filesystem::directory_iterator(root))
    if (file.path().extension() == ".cpp") sources += read_file(file.path());
  std::uintmax_t bytes = 0;
  for (const auto& folder : std::filesystem::directory_iterator(root / "corpus")) {
    const auto name = folder.path().filename().string();
    EXPECT_NE(sources.find(".name = \"" + name + "\""), sources.npos) << name;
    for (const auto& file : std::filesystem::directory_iterator(folder)) bytes += file.file_size();
  }
  EXPECT_LT(bytes, 300'000u);
}

Target example(bool (*run)(std::string_view)) {
  return {.name = "example", .run = run, .samples = [] { return Inputs{"width 17"}; }};
}

Failure failure_of(const Target& target, Budget budget = {}) {
  return run_target(target, budget).value_or(Failure{});
}

bool fails_on_negative_width(std::string_view bytes) {
  if (bytes.starts_with("width -")) throw std::runtime_error("negative");
  return true;
}

TEST(FuzzDriver, ReportsAnExceptionAndSavesTheInput) {
  const auto target = example(fails_on_negative_width);
  const auto failure = failure_of(target, {.seed = 7});
  ASSERT_TRUE(failure.step.starts_with("mutation "));
  EXPECT_TRUE(failure.input.starts_with("width -"));
  const auto text = report(target, {.seed = 7}, failure, scratch_folder());
  EXPECT_TRUE(text.starts_with("target example, seed 7, " + failure.step + ": negative\n")) << text;
  EXPECT_EQ(read_file(scratch_folder() + "/example-seed-7-mutation-" + failure.step.substr(9)),
            failure.input);
}

TEST(FuzzDriver, RepeatsAFailureWithTheSameSeedOnly) {
  const auto target = example(fails_on_negative_width);
  const auto first = failure_of(target, {.seed = 1});
  EXPECT_EQ(failure_of(target, {.seed = 1}).step, first.step);
  EXPECT_NE(failure_of(target, {.seed = 2}).step, first.step);
}

TEST(FuzzDriver, ReportsACrashOnALargeInput) {
  auto target =
      example([](std::string_view bytes) { return bytes.size() < 99'000 || ::raise(SIGKILL) != 0; });
  target.bytes_max = 10'000'000;
  const auto failure = failure_of(target, {.cases = Budget().cases / 100});
  EXPECT_EQ(failure.step, "large input 0");
  EXPECT_EQ(failure.reason, "signal 9");
  EXPECT_LE(failure.input.size(), 10'000'000u);
}

TEST(FuzzDriver, ReportsALimitThatIsOffByOne) {
  auto target = example([](std::string_view bytes) { return bytes.size() <= 100; });
  target.limits = {{"bytes", 99, [](std::size_t n) { return repeat("x", n); }}};
  EXPECT_EQ(failure_of(target).reason, "accepted over the limit");
  target.limits[0].most = 101;
  EXPECT_EQ(failure_of(target).reason, "refused within the limit");
}

TEST(FuzzDriver, ReportsATargetThatAcceptsNothing) {
  EXPECT_EQ(failure_of(example([](std::string_view) { return false; })).reason,
            "the target accepts no input of its corpus");
}

}  // namespace
}  // namespace fuzz
