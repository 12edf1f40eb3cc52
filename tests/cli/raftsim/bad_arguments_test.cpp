// Tests raftsim's errors for invalid command lines.
#include <array>
#include <cstdio>
#include <filesystem>
#include <gmock/gmock.h>
#include <string>
#include <sys/wait.h>
#include <unistd.h>

namespace raftsim::bad_arguments {
namespace {

using testing::HasSubstr;

std::string output_of(const std::string& arguments, int code) {
  const auto command = LOCKD_BINARY_DIR "/raftsim " + arguments + " 2>&1";
  std::string text;
  FILE* const out = ::popen(command.c_str(), "r");
  std::array<char, 4096> chunk;
  for (std::size_t got; (got = std::fread(chunk.data(), 1, chunk.size(), out)) > 0;)
    text.append(chunk.data(), got);
  const int status = ::pclose(out);
  EXPECT_TRUE(WIFEXITED(status) && WEXITSTATUS(status) == code) << arguments << ": " << text;
  return text;
}

const std::string kScenario = LOCKD_SOURCE_DIR "/scenarios/short-day.json";

TEST(BadArguments, GetAnErrorWithTheRemedy) {
  EXPECT_THAT(output_of("", 64), HasSubstr("missing subcommand, such as `raftsim run FILE`"));
  EXPECT_THAT(output_of("run", 64), HasSubstr("run requires FILE; see raftsim run --help"));
  EXPECT_THAT(output_of("run x.json --budget", 64),
              HasSubstr("--budget requires a value; see raftsim run --help"));
  EXPECT_THAT(output_of("run x.json --jobs 0", 64),
              HasSubstr("--jobs: expected an integer from 1 to 1024, not '0'"));
  EXPECT_THAT(output_of("run x.json --output xml", 64),
              HasSubstr("--output: expected text or json, not 'xml'"));
  EXPECT_THAT(output_of("shrink " + kScenario + " --seed 1 -o /no/where/x.json", 64),
              HasSubstr("no such directory: /no/where"));
}

TEST(Check, WritesWhatItReads) {
  const auto path =
      (std::filesystem::temp_directory_path() / ("raftsim-" + std::to_string(getpid()))).string();
  (void)output_of("replay " + kScenario + " --seed 1 --history " + path + ".jsonl", 0);
  const auto first = output_of("check " + path + ".jsonl --write " + path + ".bin", 0);
  EXPECT_EQ(output_of("check " + path + ".bin", 0), first);
  EXPECT_LT(std::filesystem::file_size(path + ".bin") * 5, std::filesystem::file_size(path + ".jsonl"));
  EXPECT_THAT(output_of("check " + path + ".jsonl --write /dev/full", 64),
              HasSubstr("No space left on device"));
  for (const auto* form : {".jsonl", ".bin"}) std::filesystem::remove(path + form);
}

TEST(AHistoryOfSeveralGroups, IsCheckedAsSuchWithTheGroupsFlag) {
  const auto path = std::filesystem::temp_directory_path() / ("groups-" + std::to_string(::getpid()));
  (void)output_of(
      "replay " LOCKD_SOURCE_DIR "/scenarios/names-on-the-move.json --seed 1 --history " + path.string(), 0);
  EXPECT_THAT(output_of("check " + path.string(), 1), HasSubstr("use --groups"));
  EXPECT_THAT(output_of("check --groups " + path.string(), 0), HasSubstr("linearizable"));
  std::filesystem::remove(path);
}

}  // namespace
}  // namespace raftsim::bad_arguments
