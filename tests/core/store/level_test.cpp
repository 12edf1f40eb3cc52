// A store's format follows the level of its log, so that a program that doesn't know it refuses the folder.
#include "tests/core/store/scratch.hpp"

namespace store {
namespace {

const base::Level kNext(2);

struct LevelOfStore : testing::Test {
  Scratch scratch;
  const Options old{.newest = base::kLevelFirst};

  LevelOfStore() {
    const auto store = must(Store::create(scratch.folder(), some_identity(), some_members()));
    EXPECT_FALSE(write_one(*store, voting(2)));
    EXPECT_FALSE(write_one(*store, appending({an_entry(1), an_entry(2)})));
  }
  static raft::Write raising(std::uint64_t index) {
    auto members = some_members();
    members.level = kNext;
    auto write = appending({{{raft::Index(index), raft::Term(1)}, {index * 10}, members}});
    write.level = kNext;
    return write;
  }
  void write(const raft::Write& write) {
    EXPECT_FALSE(write_one(*must(Store::open(scratch.folder())), write));
  }
  std::string refused() { return refusal(Store::open(scratch.folder(), old), Fault::identity); }
};

TEST_F(LevelOfStore, IsOpenToOldProgramsUntilItRises) {
  EXPECT_EQ(reopened(scratch.folder(), old).entries.size(), 2u);
  write(raising(3));
  EXPECT_EQ(refused(), scratch.folder() +
                           " has storage format 3, but this version reads only 2; use the version of lockd "
                           "that wrote it, or create a new cluster");
  EXPECT_EQ(reopened(scratch.folder()).entries.size(), 3u);
}

TEST_F(LevelOfStore, IsOpenToThemAgainWhenTheEntryWasNeverCommitted) {
  write(raising(3));
  auto cut = appending({an_entry(3, 2)});
  cut.truncate_from = raft::Index(3);
  cut.level = base::kLevelFirst;
  write(cut);
  EXPECT_EQ(reopened(scratch.folder(), old).entries.size(), 3u);
}

TEST_F(LevelOfStore, RisesWithASnapshot) {
  auto meta = a_meta(9);
  meta.configuration.level = kNext;
  auto last = staging(0, "all", meta);
  last.truncate_from = raft::Index(1);
  last.compact_to = raft::Index(9);
  last.level = kNext;
  write(last);
  EXPECT_NE(refused(), "");
  EXPECT_EQ(reopened(scratch.folder()).snapshot.at.index, raft::Index(9));
}

}  // namespace
}  // namespace store
