// One store holds the logs of several groups.
#include <gtest/gtest.h>
#include <sqlite3.h>

#include "core/store/rows.hpp"
#include "tests/core/store/scratch.hpp"

namespace store {
namespace {

constexpr base::GroupId kFirst{0}, kOne{1}, kTwo{2};

raft::Write of(base::GroupId group, raft::Write write) {
  write.group = group;
  return write;
}

// Groups 1 and 2 have written by turns, three entries each.
class StoreOfGroups : public testing::Test {
 protected:
  StoreOfGroups() {
    const auto store = must(Store::create(scratch_.folder(), some_identity(), some_members()));
    for (const auto group : {kFirst, kOne, kTwo}) EXPECT_FALSE(write_one(*store, of(group, voting(2))));
    for (std::uint64_t index = 1; index <= 3; ++index) {
      const std::vector both{of(kOne, appending({an_entry(index)})),
                             of(kTwo, appending({an_entry(index, 2)}))};
      EXPECT_FALSE(store->write(both));
    }
  }

  void change(const std::string& sql) {
    sqlite3* database = nullptr;
    ASSERT_EQ(sqlite3_open((scratch_.folder() + "/lockd.db").c_str(), &database), SQLITE_OK);
    EXPECT_EQ(sqlite3_exec(database, sql.c_str(), nullptr, nullptr, nullptr), SQLITE_OK)
        << sqlite3_errmsg(database);
    sqlite3_close(database);
  }
  std::string row(int place) { return std::to_string(kSharedFrom + place); }
  std::string refusal_after(const std::string& sql) {
    change(sql);
    return refusal(Store::open(scratch_.folder()), Fault::damaged);
  }

  Scratch scratch_;
};

TEST_F(StoreOfGroups, GivesEachItsOwnLog) {
  const auto store = must(Store::open(scratch_.folder()));
  EXPECT_EQ(store->groups(), (std::vector{kFirst, kOne, kTwo}));
  EXPECT_EQ(store->recover(kFirst).entries, std::vector<raft::Entry>());
  EXPECT_EQ(store->recover(kOne).entries, (std::vector{an_entry(1), an_entry(2), an_entry(3)}));
  EXPECT_EQ(store->recover(kTwo).entries, (std::vector{an_entry(1, 2), an_entry(2, 2), an_entry(3, 2)}));
}

TEST_F(StoreOfGroups, HasNothingOfAReplicaThatWasErased) {
  auto erasure = of(kOne, {});
  erasure.erases = true;
  auto heir = of(kOne, voting(5));
  heir.replica = base::NodeId(65'537);
  EXPECT_FALSE(write_one(*must(Store::open(scratch_.folder())), erasure));
  {
    const auto store = must(Store::open(scratch_.folder()));
    EXPECT_EQ(store->groups(), (std::vector{kFirst, kTwo}));
    EXPECT_FALSE(store->write(std::vector{of(kOne, voting(3)), erasure, heir}));
  }
  const auto store = must(Store::open(scratch_.folder()));
  const auto found = store->recover(kOne);
  EXPECT_EQ(found.replica, heir.replica);
  EXPECT_EQ(found.hard_state, heir.hard_state);
  EXPECT_EQ(found.entries, std::vector<raft::Entry>());
  EXPECT_EQ(store->recover(kTwo).entries.size(), 3u);
}

TEST_F(StoreOfGroups, IsRefusedWhenAnEntryIsMissing) {
  EXPECT_NE(
      refusal_after("DELETE FROM entries WHERE idx = " + row(3)).find("group 1: log entry 2 is missing"),
      std::string::npos);
}
TEST_F(StoreOfGroups, IsRefusedWhenTheLastEntryIsMissing) {
  EXPECT_NE(refusal_after("DELETE FROM entries WHERE idx = " + row(6))
                .find("the groups have 5 log entries instead of 6"),
            std::string::npos);
}
TEST_F(StoreOfGroups, IsRefusedWhenAnEntryChanged) {
  EXPECT_NE(
      refusal_after("UPDATE entries SET crc = crc + 1 WHERE idx = " + row(1)).find("the checksum of row"),
      std::string::npos);
}
TEST_F(StoreOfGroups, IsRefusedWhenAGroupIsMissing) {
  EXPECT_NE(refusal_after("DELETE FROM groups WHERE id = 2")
                .find("a log entry belongs to group 2, which does not exist"),
            std::string::npos);
}

}  // namespace
}  // namespace store
