#include "cli/common/staged_file.hpp"

#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <unistd.h>

namespace cli {
namespace {

TEST(StagedFiles, ReplaceWhatAKilledWriterLeftAndSpareARunningOne) {
  const auto path = testing::TempDir() + "staged-" + std::to_string(::getpid());
  std::ofstream(path + ".staged-0") << "left over";
  StagedFile first(path, 0600);
  first.write("first");
  ASSERT_TRUE(first.finish());
  StagedFile second(path, 0600);
  second.write("the second");
  ASSERT_TRUE(second.finish());
  ASSERT_TRUE(first.put_in_place(true));
  EXPECT_EQ(std::filesystem::file_size(path), 5U);
  ASSERT_TRUE(second.put_in_place(true));
  EXPECT_EQ(std::filesystem::file_size(path), 10U);
  EXPECT_FALSE(std::filesystem::exists(path + ".staged-0"));
  std::filesystem::remove(path);
}

}  // namespace
}  // namespace cli
