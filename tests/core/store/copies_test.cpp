// A data directory is copied in two passes, so its files are from two moments.
#include <gmock/gmock.h>
#include <rapidcheck.h>

#include "core/store/stored.hpp"
#include "tests/core/store/scratch.hpp"

namespace store {
namespace {

using FileContents = std::map<std::string, std::string>;
// The term and the last index of each group.
using LogEnds = std::map<std::uint64_t, std::pair<std::uint64_t, std::uint64_t>>;

FileContents files_in(const std::string& folder) {
  FileContents files;
  for (const auto& entry : std::filesystem::directory_iterator(folder))
    files[entry.path().filename()] = content_of(entry.path());
  return files;
}

LogEnds ends_of(Store& store) {
  LogEnds ends;
  for (const auto group : store.groups()) {
    const auto log = store.recover(group);
    const auto last = log.entries.empty() ? log.snapshot.at : log.entries.back().at;
    ends[group.value] = {log.hard_state.term.value, last.index.value};
  }
  return ends;
}

// The store of a server that has two groups.
class CopiedStore {
 public:
  CopiedStore() {
    for (const std::uint64_t group : {0, 5}) elect(group);
  }

  void elect(std::uint64_t group) {
    write(group, voting(++ends_[group].first, base::NodeId(2)));
    append(group, 1);
  }
  void append(std::uint64_t group, std::size_t bytes) {
    auto& [term, index] = ends_[group];
    write(group, appending({an_entry(++index, term, std::string(bytes, 'x'))}));
  }
  void compact(std::uint64_t group) {
    append(group, 1);
    const auto [term, index] = ends_[group];
    auto snapshot = staging(0, std::string(2000, 's'), a_meta(index, term));
    snapshot.compact_to = raft::Index(index);
    write(group, snapshot);
  }
  void checkpoint() { ASSERT_FALSE(store_->checkpoint()); }
  void stop() { store_.reset(); }
  void restart() {
    stop();
    store_ = must(Store::open(scratch_.folder(), options_));
  }

  const LogEnds& ends() const { return ends_; }
  FileContents files() const { return files_in(scratch_.folder()); }
  std::string copy_with(const FileContents& files) const {
    auto copy = scratch_.folder("copy");
    std::filesystem::remove_all(copy);
    std::filesystem::create_directory(copy);
    for (const auto& [name, content] : files) put_content(std::filesystem::path(copy) / name, content);
    return copy;
  }

 private:
  void write(std::uint64_t group, raft::Write write) {
    write.group = base::GroupId(group);
    if (group != 0) write.replica = base::NodeId(2);
    ASSERT_FALSE(write_one(*store_, write));
  }

  Scratch scratch_;
  Options options_{.checkpoint_pages = 12};
  std::unique_ptr<Store> store_ =
      must(Store::create(scratch_.folder(), some_identity(), some_members(), options_));
  LogEnds ends_;
};

void work_at_random(CopiedStore& store) {
  for (int steps = *rc::gen::inRange(0, 25); steps > 0; --steps) {
    const auto group = *rc::gen::element<std::uint64_t>(0, 5);
    const int choice = *rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, 16));
    if (choice == 0) store.restart();
    if (choice == 1) store.elect(group);
    if (choice == 2) store.compact(group);
    if (choice == 3 || choice == 4) store.checkpoint();
    if (choice > 4) store.append(group, *rc::gen::element<std::size_t>(1, 20, 3000));
  }
}

TEST(Copies, OfAnyMixWithACleanStopHaveAllThatTheirNewestFileKnowsOrAreRefusedUnchanged) {
  EXPECT_TRUE(rc::check([] {
    CopiedStore store;
    work_at_random(store);
    const auto early = store.files();
    const auto early_ends = store.ends();
    work_at_random(store);
    store.stop();
    auto late = store.files();
    for (unsigned mix = 0; mix < 8; ++mix) {
      const bool database = (mix & 1U) != 0, wal = (mix & 2U) != 0, mark = (mix & 4U) != 0;
      auto files = early;
      if (database) files["lockd.db"] = late["lockd.db"];
      if (wal) files["lockd.db-wal"] = late["lockd.db-wal"];
      if (mark) files["committed"] = late["committed"];
      const auto copy = store.copy_with(files);
      auto opened = Store::open(copy);
      if (const auto* failure = base::get_if<Failure>(&opened)) {
        RC_ASSERT(failure->fault == Fault::damaged && !(database && wal) && mix != 0U);
        RC_ASSERT(files_in(copy) == files);
        continue;
      }
      RC_ASSERT(ends_of(*must(std::move(opened))) == (database || mark ? store.ends() : early_ends));
    }
  }));
}

// rsync skips a file that has the same size and the same second of modification, and deletes none.
TEST(Copies, GetTheWalAndTheMarkOfACleanStopByTheirSizes) {
  CopiedStore store;
  for (int run = 0; run < 2; ++run) {
    store.append(0, 1);
    const auto running = store.files();
    store.stop();
    const auto stopped = store.files();
    EXPECT_EQ(stopped.at("lockd.db-wal"), "");
    EXPECT_NE(stopped.at("committed").size(), running.at("committed").size());
    store.restart();
  }
}

TEST(Copies, WithAnOldWalNameItAndShowARecoveryTheDatabaseAlone) {
  for (const std::size_t bytes : {1, 30'000}) {
    CopiedStore store;
    auto files = store.files();
    store.append(0, bytes);
    store.stop();
    files["lockd.db"] = store.files().at("lockd.db");
    const auto copy = store.copy_with(files);
    EXPECT_THAT(refusal(Store::open(copy), Fault::damaged), testing::HasSubstr("from different moments"));
    const auto stored = base::get<Stored>(read_store(copy));
    EXPECT_TRUE(stored.loss);
    EXPECT_EQ(stored.logs.at({}).entries.size(), 2U);
    EXPECT_EQ(files_in(copy), files);
  }
}

TEST(Copies, AreReadWithoutAChangeWhateverTheyLack) {
  const CopiedStore store;
  auto without_wal = store.files(), emptied = store.files();
  without_wal.erase("lockd.db-wal");
  emptied["lockd.db"].clear();
  for (const auto& files : {store.files(), without_wal, emptied}) {
    const auto copy = store.copy_with(files);
    EXPECT_EQ(base::holds_alternative<Stored>(read_store(copy)), files != emptied);
    EXPECT_EQ(files_in(copy), files);
  }
}

TEST(Copies, OpenUnderANameThatMeansSomethingInAUri) {
  const Scratch scratch;
  const auto folder = scratch.folder("a?mode=memory#%41");
  must(Store::create(folder, some_identity(), some_members())).reset();
  EXPECT_EQ(must(Store::open("/" + folder))->identity(), some_identity());
}

}  // namespace
}  // namespace store
