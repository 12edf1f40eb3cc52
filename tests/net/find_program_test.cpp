#include "net/os/find_program.hpp"

#include <filesystem>
#include <gtest/gtest.h>

namespace net {
namespace {

TEST(FindProgram, SearchesTheFolderOfThisProgramAndThePath) {
  const auto self = std::filesystem::read_symlink("/proc/self/exe");
  EXPECT_EQ(find_program(self.filename()), self.string());
  EXPECT_TRUE(find_program("sh"));
  EXPECT_FALSE(find_program("a-program-that-does-not-exist"));
}

}  // namespace
}  // namespace net
