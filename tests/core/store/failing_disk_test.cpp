#include <cerrno>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/core/store/failing_calls.hpp"
#include "tests/core/store/failing_vfs.hpp"
#include "tests/core/store/scratch.hpp"

namespace store {
namespace {

using failing_vfs::Trouble;

class StoreOnAFailingDisk : public testing::Test {
 protected:
  StoreOnAFailingDisk() {
    failing_vfs::install();
    files_->vfs_name = failing_vfs::kName;
    files_->boot = "first-boot";
    options_.checkpoint_pages = 1;
    store_ = must(Store::create(scratch_.folder(), some_identity(), some_members(), options_));
    EXPECT_FALSE(write_one(*store_, voting(1)));
  }
  ~StoreOnAFailingDisk() override { failing_vfs::set(Trouble::none); }

  std::string mark() const { return scratch_.folder() + "/failed-sync"; }
  void fail_a_sync() {
    failing_vfs::set(Trouble::sync_fails);
    EXPECT_TRUE(write_one(*store_, appending({an_entry(1)})));
    failing_vfs::set(Trouble::none);
  }

  Scratch scratch_;
  std::shared_ptr<TestFiles> files_ = std::make_shared<TestFiles>();
  Options options_{.files = files_};
  std::unique_ptr<Store> store_;
};

TEST_F(StoreOnAFailingDisk, RefusesEverythingAfterAFailedSync) {
  failing_vfs::set(Trouble::sync_fails);
  const auto failure = write_one(*store_, appending({an_entry(1)}));
  ASSERT_TRUE(failure);
  EXPECT_EQ(static_cast<int>(failure->fault), static_cast<int>(Fault::disk));
  EXPECT_EQ(failure->message, "I/O error on " + scratch_.folder() + "/lockd.db: disk I/O error");
  failing_vfs::set(Trouble::none);
  EXPECT_TRUE(write_one(*store_, appending({an_entry(1)})));
  EXPECT_TRUE(store_->checkpoint());
}

TEST_F(StoreOnAFailingDisk, IsNotOpenedAgainInTheSameBoot) {
  fail_a_sync();
  store_.reset();
  EXPECT_EQ(refusal(Store::open(scratch_.folder(), options_), Fault::disk),
            "an earlier write or sync failed in " + scratch_.folder() + " (I/O error on " +
                scratch_.folder() + "/lockd.db: disk I/O error); reboot the machine, or remove " + mark() +
                " if you are sure that the disk is healthy");
}

TEST_F(StoreOnAFailingDisk, IsOpenedAfterTheMachineHasRestarted) {
  fail_a_sync();
  store_.reset();
  files_->boot = "second-boot";
  EXPECT_TRUE(must(Store::open(scratch_.folder(), options_)));
  EXPECT_FALSE(std::filesystem::exists(mark()));
}

TEST_F(StoreOnAFailingDisk, IsOpenedOnceAnOperatorHasRemovedTheMark) {
  fail_a_sync();
  store_.reset();
  std::filesystem::remove(mark());
  EXPECT_TRUE(must(Store::open(scratch_.folder(), options_)));
}

TEST_F(StoreOnAFailingDisk, RespectsAMarkThatCouldNotBeFilled) {
  store_.reset();
  put_content(mark(), "");
  refusal(Store::open(scratch_.folder(), options_), Fault::disk);
}

TEST_F(StoreOnAFailingDisk, TakesAFailedCheckpointForAFailedWrite) {
  failing_vfs::set(Trouble::sync_fails);
  EXPECT_TRUE(store_->checkpoint());
  failing_vfs::set(Trouble::none);
  EXPECT_TRUE(write_one(*store_, appending({an_entry(1)})));
  EXPECT_TRUE(std::filesystem::exists(mark()));
}

TEST_F(StoreOnAFailingDisk, LeavesNoMarkWhenTheDiskIsFull) {
  failing_vfs::set(Trouble::disk_is_full);
  const auto failure = write_one(*store_, appending({an_entry(1)}));
  failing_vfs::set(Trouble::none);
  ASSERT_TRUE(failure);
  EXPECT_EQ(failure->message, "disk full: " + scratch_.folder() + "/lockd.db cannot grow");
  EXPECT_TRUE(write_one(*store_, appending({an_entry(1)})));
  store_.reset();
  EXPECT_FALSE(std::filesystem::exists(mark()));
  EXPECT_TRUE(must(Store::open(scratch_.folder(), options_))->recover().entries.empty());
}

TEST_F(StoreOnAFailingDisk, LeavesTheMarkWhenASyncFailsWhileItIsOpened) {
  const auto crashed = scratch_.crashed_copy();
  failing_vfs::set(Trouble::sync_fails);
  refusal(Store::open(crashed, options_), Fault::disk);
  failing_vfs::set(Trouble::none);
  EXPECT_THAT(refusal(Store::open(crashed, options_), Fault::disk), testing::HasSubstr("reboot the machine"));
  files_->boot = "second-boot";
  EXPECT_EQ(reopened(crashed, options_).hard_state.term, raft::Term(1));
}

TEST_F(StoreOnAFailingDisk, LeavesTheMarkWhenASyncFailsWhileItIsClosed) {
  failing_vfs::set(Trouble::sync_fails);
  store_.reset();
  failing_vfs::set(Trouble::none);
  EXPECT_TRUE(std::filesystem::exists(mark()));
  files_->boot = "second-boot";
  EXPECT_EQ(reopened(scratch_.folder(), options_).hard_state.term, raft::Term(1));
}

// SQLite has made its log anew, and would not say that the log's name isn't durable.
TEST_F(StoreOnAFailingDisk, IsNotOpenedWhereItsFolderCanNotBeSynced) {
  store_.reset();
  files_->folder_sync_error = EIO;
  EXPECT_EQ(refusal(Store::open(scratch_.folder(), options_), Fault::disk),
            "cannot sync " + scratch_.folder() + ": Input/output error");
  files_->folder_sync_error = 0;
  EXPECT_THAT(refusal(Store::open(scratch_.folder(), options_), Fault::disk),
              testing::HasSubstr("reboot the machine"));
}

TEST_F(StoreOnAFailingDisk, IsNotMadeWhereItsNameIsNotDurableAndIsAfterARestart) {
  const auto folder = scratch_.folder("new");
  std::filesystem::create_directory(folder);
  files_->folder_sync_error = EIO;
  refusal(Store::create(folder, some_identity(), some_members(), options_), Fault::disk);
  files_->folder_sync_error = 0;
  EXPECT_FALSE(Store::exists(folder, options_));
  EXPECT_THAT(refusal(Store::create(folder, some_identity(), some_members(), options_), Fault::disk),
              testing::HasSubstr("reboot the machine"));
  files_->boot = "second-boot";
  EXPECT_TRUE(must(Store::create(folder, some_identity(), some_members(), options_)));
}

// Whoever made it, by mkdir(1) or in a start that was cut short, may not have seen to that.
TEST_F(StoreOnAFailingDisk, IsMadeOnlyOnceTheNameOfItsFolderIsDurable) {
  const auto folder = scratch_.folder("new");
  std::filesystem::create_directory(folder);
  files_->synced.clear();
  must(Store::create(folder, some_identity(), some_members(), options_));
  EXPECT_EQ(files_->synced.front(), folder + "/..");
}

class StoreWithoutRoom : public testing::TestWithParam<int> {
 protected:
  StoreWithoutRoom() {
    options_.checkpoint_pages = 1;
    store_ = must(Store::create(scratch_.folder(), some_identity(), some_members(), options_));
    EXPECT_FALSE(write_one(*store_, voting(1)));
  }
  // It says so, and goes on as soon as there is room.
  void expect_full(const std::string& message) {
    EXPECT_THAT(message, testing::StartsWith("disk full: "));
    EXPECT_THAT(message, testing::HasSubstr(scratch_.folder()));
    store_.reset();
    EXPECT_FALSE(std::filesystem::exists(scratch_.folder() + "/failed-sync"));
    EXPECT_EQ(reopened(scratch_.folder()).hard_state.term, raft::Term(1));
  }

  Scratch scratch_;
  std::shared_ptr<TestFiles> files_ = std::make_shared<TestFiles>();
  Options options_{.files = files_};
  std::unique_ptr<Store> store_;
};

TEST_P(StoreWithoutRoom, LeavesNoMarkWhenAWriteFindsNone) {
  std::optional<Failure> failure;
  {
    const failing_calls::Failing failing(GetParam());
    failure = write_one(*store_, voting(2));
  }
  ASSERT_TRUE(failure);
  expect_full(failure->message);
}

TEST_P(StoreWithoutRoom, LeavesNoMarkWhenACheckpointFindsNone) {
  std::optional<Failure> failure;
  {
    const failing_calls::Failing failing(GetParam());
    failure = store_->checkpoint();
  }
  ASSERT_TRUE(failure);
  expect_full(failure->message);
}

TEST_P(StoreWithoutRoom, LeavesNoMarkWhenItsLogCanNotBeMade) {
  store_.reset();
  files_->write_error = GetParam();
  std::string message;
  {
    const failing_calls::Failing failing(GetParam());
    message = refusal(Store::open(scratch_.folder(), options_), Fault::disk);
  }
  expect_full(message);
}

TEST_P(StoreWithoutRoom, LeavesNoMarkWhenAnotherIsMade) {
  files_->write_error = GetParam();
  std::string message;
  {
    const failing_calls::Failing failing(GetParam());
    message = refusal(Store::create(scratch_.folder("new"), some_identity(), some_members(), options_),
                      Fault::disk);
  }
  files_->write_error = 0;
  EXPECT_THAT(message, testing::StartsWith("disk full: "));
  EXPECT_TRUE(must(Store::create(scratch_.folder("new"), some_identity(), some_members(), options_)));
}

INSTANTIATE_TEST_SUITE_P(Errors, StoreWithoutRoom, testing::Values(ENOSPC, EDQUOT, EFBIG));

class StoreThatWaits : public StoreWithoutRoom {
 protected:
  StoreThatWaits() {
    store_->wait_when_full([this](const Failure& failure) {
      EXPECT_THAT(failure.message, testing::StartsWith("disk full: "));
      if (++waits_ % 3 == 0) failing_calls::set(0);
      return goes_on_;
    });
  }
  ~StoreThatWaits() override {
    failing_calls::set(0);
    store_.reset();
  }

  int waits_ = 0;
  bool goes_on_ = true;
};

TEST_P(StoreThatWaits, CompletesAWriteAndACheckpointOnceThereIsRoom) {
  failing_calls::set(GetParam());
  EXPECT_FALSE(write_one(*store_, appending({an_entry(1)})));
  EXPECT_EQ(reopened(scratch_.crashed_copy()).entries.size(), 1u);
  failing_calls::set(GetParam());
  EXPECT_FALSE(store_->checkpoint());
  EXPECT_EQ(waits_, 6);
  EXPECT_FALSE(write_one(*store_, appending({an_entry(2)})));
  EXPECT_EQ(reopened(scratch_.crashed_copy()).entries.size(), 2u);
}

TEST_P(StoreThatWaits, LeavesNoMarkWhenItGivesUp) {
  goes_on_ = false;
  failing_calls::set(GetParam());
  const auto failure = write_one(*store_, voting(2));
  failing_calls::set(0);
  ASSERT_TRUE(failure);
  expect_full(failure->message);
}

TEST_P(StoreThatWaits, DoesNotTakeALaterErrorForALackOfRoom) {
  failing_calls::set(GetParam());
  ASSERT_FALSE(write_one(*store_, voting(2)));
  failing_calls::set(EIO);
  EXPECT_TRUE(store_->checkpoint());
  EXPECT_EQ(waits_, 3);
  EXPECT_TRUE(std::filesystem::exists(scratch_.folder() + "/failed-sync"));
}

INSTANTIATE_TEST_SUITE_P(Errors, StoreThatWaits, testing::Values(ENOSPC, EDQUOT));

TEST(FullDisk, IsRefusedBeforeItIsMet) {
  const Scratch scratch;
  Options options;
  const auto files = std::make_shared<TestFiles>();
  files->free = 1'000'000;
  options.files = files;
  options.reserve_bytes = 500'000;
  auto store = must(Store::create(scratch.folder(), some_identity(), some_members(), options));
  EXPECT_FALSE(write_one(*store, voting(1)));
  EXPECT_FALSE(write_one(*store, appending({an_entry(1)})));
  files->free = 500'269;
  const auto failure = write_one(*store, appending({an_entry(2)}));
  ASSERT_TRUE(failure);
  EXPECT_EQ(static_cast<int>(failure->fault), static_cast<int>(Fault::full));
  EXPECT_EQ(failure->message, "disk full: " + scratch.folder() + " has 500269 bytes free, 500270 needed");
  EXPECT_EQ(store->room(), 269u);
  files->free = 1'000'000;
  EXPECT_FALSE(write_one(*store, appending({an_entry(2)}))) << "nothing was begun, and now there is room";
  store.reset();
  EXPECT_EQ(must(Store::open(scratch.folder(), options))->recover().entries.size(), 2u);
}

struct FreeSpace : testing::Test {
  // Returns how many of `count` writes succeed before one is refused.
  int append(int count, const std::string& command = "content") {
    int done = 0;
    for (; done < count && !write_one(*store, appending({an_entry(last + 1, 1, command)})); ++done) ++last;
    return done;
  }
  void start_with(std::uint64_t free) {
    files->free = free;
    ASSERT_FALSE(write_one(*store, voting(1)));
    files->measurements = 0;
  }

  static constexpr std::uint64_t kAmple = std::uint64_t{2} << 30;
  Scratch scratch;
  std::shared_ptr<TestFiles> files = std::make_shared<TestFiles>();
  std::unique_ptr<Store> store =
      must(Store::create(scratch.folder(), some_identity(), some_members(), {.files = files}));
  std::uint64_t last = 0;
};

TEST_F(FreeSpace, IsMeasuredOnceForManySmallWritesWhileItIsAmple) {
  start_with(kAmple);
  EXPECT_EQ(append(102), 102);
  EXPECT_EQ(files->measurements, 2);
}

TEST_F(FreeSpace, IsMeasuredBeforeEachWriteBelowOneGibibyte) {
  start_with(1u << 30);
  EXPECT_EQ(append(5), 5);
  EXPECT_EQ(files->measurements, 5);
}

TEST_F(FreeSpace, ThatVanishesAtOnceIsNoticedWithin64Kibibytes) {
  start_with(kAmple);
  files->free = 0;
  EXPECT_LE(append(100), 50);
  EXPECT_EQ(append(1), 0);
}

TEST_F(FreeSpace, IsMeasuredBeforeALargeWrite) {
  start_with(kAmple);
  files->free = 0;
  EXPECT_EQ(append(1, std::string(32 << 10, 'x')), 0);
  EXPECT_EQ(append(1), 0);
}

TEST_F(FreeSpace, ThatThePeriodicCheckFindsGoneRefusesTheNextWrite) {
  start_with(kAmple);
  files->free = 0;
  (void)store->room();
  EXPECT_EQ(append(1), 0);
}

}  // namespace
}  // namespace store
