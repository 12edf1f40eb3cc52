// The WAL is lost after a crash, files are deleted under an open store, or the store is marked as outdated.
#include <gmock/gmock.h>

#include "core/store/folder.hpp"
#include "core/store/outdated.hpp"
#include "core/store/stored.hpp"
#include "tests/core/store/scratch.hpp"

namespace store {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

struct LostFiles : testing::Test {
  LostFiles() { write(voting(1)); }
  void write(const raft::Write& write) const { ASSERT_FALSE(write_one(*store, write)); }
  void append(std::uint64_t from, std::uint64_t to, std::uint64_t term = 1) const {
    for (auto index = from; index <= to; ++index) write(appending({an_entry(index, term)}));
  }
  // Returns a copy whose WAL is as it was before `change`.
  std::string copy_without(const std::function<void()>& change) const {
    const auto wal = content_of(wal_path(scratch.folder()));
    change();
    auto copy = scratch.crashed_copy();
    put_content(wal_path(copy), wal);
    return copy;
  }

  Scratch scratch;
  OsFiles files;
  std::unique_ptr<Store> store = must(Store::create(scratch.folder(), some_identity(), some_members()));
};

TEST_F(LostFiles, NoLengthOfTheWalOpensWithoutAnAcknowledgedEntry) {
  append(1, 8);
  const auto used = content_of(wal_path(scratch.folder())).find_last_not_of('\0');
  for (std::size_t length = 0; length < used; length += 700) {
    const auto copy = scratch.crashed_copy();
    fs::resize_file(wal_path(copy), length);
    EXPECT_THAT(refusal(Store::open(copy), Fault::damaged), HasSubstr("had reached entry 8 of term 1"));
  }
}

TEST_F(LostFiles, AMissingWalIsRefusedAgainAfterARecoveryHasOnlyLooked) {
  append(1, 2);
  const auto copy = scratch.crashed_copy();
  fs::remove(wal_path(copy));
  EXPECT_THAT(refusal(Store::open(copy), Fault::damaged), HasSubstr("lockd recover"));
  EXPECT_TRUE(base::get<Stored>(read_store(copy)).logs.at({}).entries.empty());
  refusal(Store::open(copy), Fault::damaged);
}

TEST_F(LostFiles, ALostTermOrVoteIsRefused) {
  refusal(Store::open(copy_without([&] { write(voting(2)); })), Fault::damaged);
  refusal(Store::open(copy_without([&] { write(voting(2, base::NodeId(3))); })), Fault::damaged);
}

TEST_F(LostFiles, ALostSnapshotFromTheLeaderIsRefused) {
  raft::Write installing;
  installing.parts = {{0, base::Bytes("state"), raft::SnapshotMeta{an_entry(40).at, {}, some_members()}}};
  installing.compact_to = raft::Index(40);
  EXPECT_THAT(refusal(Store::open(copy_without([&] { write(installing); })), Fault::damaged),
              HasSubstr("had reached entry 40"));
}

TEST_F(LostFiles, ALostEntryOfAnotherGroupIsRefused) {
  const auto in_group = [&](raft::Write its) {
    its.group = base::GroupId(5);
    its.replica = base::NodeId(2);
    write(its);
  };
  in_group(voting(1));
  const auto copy = copy_without([&] { in_group(appending({an_entry(1)})); });
  EXPECT_THAT(refusal(Store::open(copy), Fault::damaged), HasSubstr("group 5 had reached entry 1"));
}

// A power loss can leave such a mark, and so can an older version that has used the store.
TEST_F(LostFiles, AnOlderOrTornMarkIsNoLossEvenIfTheLogHasBecomeShorter) {
  append(1, 5);
  write(voting(2));
  const auto mark = content_of(scratch.folder() + "/committed");
  auto shorter = appending({an_entry(3, 2)});
  shorter.truncate_from = raft::Index(3);
  write(shorter);
  for (const auto& content : {mark, mark.substr(0, 17), std::string(mark.size(), '\x7f'), std::string()}) {
    const auto copy = scratch.crashed_copy();
    put_content(copy + "/committed", content);
    EXPECT_EQ(reopened(copy).entries.size(), 3U);
  }
}

TEST_F(LostFiles, ADeletedWalStopsTheStoreAndLosesNothing) {
  append(1, 3);
  fs::remove(wal_path(scratch.folder()));
  EXPECT_THAT(write_one(*store, appending({an_entry(4)})).value().message,
              HasSubstr("start the server again"));
  store.reset();
  EXPECT_EQ(reopened(scratch.folder()).entries.size(), 3U);
}

TEST_F(LostFiles, ATruncatedWalStopsAnIdleStore) {
  append(1, 3);
  fs::resize_file(wal_path(scratch.folder()), 0);
  EXPECT_THAT(store->shrink().value().message, HasSubstr("was truncated"));
  store.reset();
  refusal(Store::open(scratch.folder()), Fault::identity);
}

TEST_F(LostFiles, FilesThatAreReplacedWithAnOlderCopyStopTheStoreForGood) {
  const auto older = scratch.crashed_copy();
  append(1, 2);
  for (const std::string name : {"/lockd.db", "/lockd.db-wal", "/committed"})
    fs::rename(older + name, scratch.folder() + name);
  ASSERT_TRUE(write_one(*store, voting(2)));
  store.reset();
  refusal(Store::open(scratch.folder()), Fault::identity);
}

TEST_F(LostFiles, AWalThatIsReplacedWithAnOlderCopyStopsTheStoreForGood) {
  const auto older = scratch.crashed_copy();
  append(1, 2);
  for (const std::string name : {"/lockd.db-wal", "/committed"})
    fs::rename(older + name, scratch.folder() + name);
  ASSERT_TRUE(write_one(*store, voting(2)));
  store.reset();
  refusal(Store::open(scratch.folder()), Fault::identity);
}

TEST_F(LostFiles, AStoreThatHasTakenThePlaceOfAnOpenOneIsNotMarked) {
  const Scratch other;
  auto identity = some_identity();
  identity.cluster = identity.cluster.next();
  must(Store::create(other.folder(), identity, some_members())).reset();
  fs::rename(scratch.folder(), other.folder() + ".old");
  fs::rename(other.folder(), scratch.folder());
  ASSERT_TRUE(write_one(*store, voting(2)));
  store.reset();
  EXPECT_FALSE(check_not_outdated(files, scratch.folder()));
}

TEST_F(LostFiles, AStoreIsMarkedAsOutdatedOnAFullDisk) {
  store.reset();
  TestFiles full;
  full.write_error = ENOSPC;
  ASSERT_FALSE(mark_outdated(full, scratch.folder(), some_identity()));
  EXPECT_THAT(refusal(Store::open(scratch.folder()), Fault::identity), HasSubstr("must never vote again"));
  EXPECT_TRUE(base::holds_alternative<std::string>(set_aside(files, scratch.folder(), some_identity())));
}

TEST_F(LostFiles, AReplacedDatabaseStopsTheStore) {
  fs::rename(database_path(scratch.crashed_copy()), database_path(scratch.folder()));
  EXPECT_THAT(write_one(*store, voting(2)).value().message,
              HasSubstr("lockd.db was deleted, moved or replaced"));
}

TEST_F(LostFiles, ATruncatedDatabaseStopsAnIdleStore) {
  const auto path = database_path(scratch.folder());
  fs::resize_file(path, fs::file_size(path) - 1024);
  EXPECT_THAT(store->shrink().value().message, HasSubstr("lockd.db was overwritten or truncated"));
}

TEST_F(LostFiles, OnlyACheckpointMayChangeTheSizeOfTheDatabase) {
  for (const int change : {-1024, 1024}) {
    const Scratch other;
    store = must(Store::create(other.folder(), some_identity(), some_members(), {.checkpoint_pages = 1}));
    const auto path = database_path(other.folder());
    const auto before = fs::file_size(path);
    write(voting(1));
    write(appending({an_entry(1, 1, std::string(10'000, 'x'))}));
    ASSERT_FALSE(store->checkpoint());
    ASSERT_GT(fs::file_size(path), before + 1024);
    append(2, 2);
    fs::resize_file(path, fs::file_size(path) + change);
    EXPECT_THAT(write_one(*store, voting(2)).value_or(Failure()).message,
                HasSubstr("lockd.db was overwritten or truncated"));
    store.reset();
  }
}

TEST_F(LostFiles, ADatabaseThatIsOverwrittenWithAnOlderCopyStopsTheStore) {
  const auto path = database_path(scratch.folder());
  auto older = content_of(path);
  append(1, 200);
  store.reset();
  store = must(Store::open(scratch.folder()));
  older.resize(fs::file_size(path));
  put_content(path, older);
  EXPECT_THAT(write_one(*store, voting(2)).value().message,
              HasSubstr("lockd.db was overwritten or truncated"));
}

TEST_F(LostFiles, AWalThatIsOverwrittenWithAnOlderCopyStopsTheStoreForGood) {
  const auto wal = wal_path(scratch.folder()), mark = scratch.folder() + "/committed";
  const auto older_wal = content_of(wal), older_mark = content_of(mark);
  append(1, 2);
  ASSERT_EQ(fs::file_size(wal), older_wal.size());
  put_content(wal, older_wal);
  put_content(mark, older_mark);
  EXPECT_THAT(write_one(*store, voting(2)).value_or(Failure()).message,
              HasSubstr("lockd.db-wal was overwritten"));
  store.reset();
  refusal(Store::open(scratch.folder()), Fault::identity);
}

TEST_F(LostFiles, AnOutdatedStoreStaysRefusedWhileAndAfterItIsSetAside) {
  append(1, 3);
  store.reset();
  const auto folder = scratch.folder();
  ASSERT_FALSE(mark_outdated(files, folder, some_identity()));
  EXPECT_THAT(refusal(Store::open(folder), Fault::identity), HasSubstr("must never vote again"));
  // The move is interrupted after its first file.
  fs::create_directory(folder + "/outdated-server-2");
  fs::rename(database_path(folder), database_path(folder + "/outdated-server-2"));
  refusal(Store::create(folder, some_identity(), some_members()), Fault::identity);

  const auto aside = base::get<std::string>(set_aside(files, folder, some_identity()));
  EXPECT_FALSE(Store::check_unused(folder));
  refusal(Store::open(aside), Fault::identity);
  EXPECT_EQ(base::get<Stored>(read_store(aside)).logs.at({}).entries.size(), 3U);
  ASSERT_FALSE(mark_outdated(files, folder, some_identity()));
  EXPECT_EQ(base::get<std::string>(set_aside(files, folder, some_identity())), aside + ".2");
}

}  // namespace
}  // namespace store
