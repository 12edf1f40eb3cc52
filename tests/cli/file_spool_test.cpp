#include "cli/common/file_spool.hpp"

#include <csignal>
#include <cstdlib>
#include <gtest/gtest.h>
#include <sys/resource.h>

namespace cli {
namespace {

bool returns_its_blocks(FileSpool& spool) {
  const std::string large(100'000, 'x');
  const auto first = spool.put("one"), second = spool.put(large);
  return spool.get(second) == large && spool.get(first) == "one" && spool.status().ok();
}

TEST(FileSpool, ReturnsItsBlocksInAnyOrder) {
  FileSpool spool;
  EXPECT_TRUE(returns_its_blocks(spool));
}

// These change the environment or a limit of their process, so they run in a child.
TEST(FileSpool, UsesMemoryIfItCannotCreateAFile) {
  const auto run = [] {
    ::setenv("TMPDIR", "/dev/null/absent", 1);  // NOLINT(concurrency-mt-unsafe): the child has one thread
    FileSpool spool;
    std::_Exit(returns_its_blocks(spool) ? 0 : 1);
  };
  EXPECT_EXIT(run(), testing::ExitedWithCode(0), "");
}

TEST(FileSpool, ReportsAFailedWrite) {
  const auto run = [] {
    const rlimit limit{1'000, 1'000};
    if (std::signal(SIGXFSZ, SIG_IGN) == SIG_ERR || ::setrlimit(RLIMIT_FSIZE, &limit) != 0) std::_Exit(2);
    FileSpool spool;
    std::_Exit(!returns_its_blocks(spool) && !spool.status().ok() ? 0 : 1);
  };
  EXPECT_EXIT(run(), testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace cli
