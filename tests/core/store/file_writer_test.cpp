// What a transaction costs the file system.
#include <fstream>
#include <set>
#include <sqlite3.h>
#include <sys/stat.h>

#include "tests/core/store/scratch.hpp"

namespace store {
namespace {

// Returns the number of system calls by which this process has written.
std::uint64_t write_calls() {
  std::ifstream counters("/proc/self/io");
  std::uint64_t value = 0;
  for (std::string name; counters >> name >> value;) {
    if (name == "syscw:") return value;
  }
  throw std::runtime_error("/proc/self/io has no count of writes");
}

TEST(FileWriter, ASmallTransactionIsOneWriteAndRarelyGrowsTheFile) {
  const Scratch scratch;
  const auto store = must(Store::create(scratch.folder(), some_identity(), some_members()));
  ASSERT_FALSE(write_one(*store, voting(1)));
  std::set<std::uintmax_t> sizes;
  const auto before = write_calls();
  for (std::uint64_t index = 1; index <= 50; ++index) {
    ASSERT_FALSE(write_one(*store, appending({an_entry(index)})));
    sizes.insert(std::filesystem::file_size(scratch.folder() + "/lockd.db-wal"));
  }
  // Each commit also writes its mark.
  EXPECT_EQ(write_calls() - before, 2 * 50u);
  EXPECT_EQ(sizes.size(), 2u);
  EXPECT_EQ(reopened(scratch.crashed_copy()).entries.size(), 50u);
}

TEST(FileWriter, ASmallTransactionCallsNoFstat) {
  const Scratch scratch;
  const auto store = must(Store::create(scratch.folder(), some_identity(), some_members()));
  ASSERT_FALSE(write_one(*store, voting(1)));
  static int calls;
  calls = 0;
  const auto counting = +[](int file, struct stat* status) { return ++calls, ::fstat(file, status); };
  auto* vfs = sqlite3_vfs_find(nullptr);
  ASSERT_EQ(vfs->xSetSystemCall(vfs, "fstat", reinterpret_cast<sqlite3_syscall_ptr>(counting)), SQLITE_OK);
  for (std::uint64_t index = 1; index <= 50; ++index)
    EXPECT_FALSE(write_one(*store, appending({an_entry(index)})));
  (void)vfs->xSetSystemCall(vfs, "fstat", nullptr);
  EXPECT_EQ(calls, 0);
}

}  // namespace
}  // namespace store
