// Tests how lockctl::Work lists and stops processes, on a table that needs no real ones.
#include "cli/lockctl/held_work/work.hpp"

#include <functional>
#include <gtest/gtest.h>

namespace lockctl {
namespace {

constexpr pid_t kInit = 1, kScript = 10;
constexpr pid_t kSession = 5;

struct Row {
  cli::Process process;
  bool is_marked = false;
  bool is_foreign = false;  // It may not be signaled.
  bool is_lockctl = false;
  bool is_starved = false;  // It gets no processor.
};

// A killed process exits at once, and init adopts its children. SIGTERM is only recorded.
class Table : public ProcessTable {
 public:
  Row& fork(pid_t parent, pid_t pid) {
    const bool is_marked = pid == kScript || (rows_.contains(parent) && rows_.at(parent).is_marked);
    return rows_[pid] = {{.pid = pid, .parent = parent, .session = kSession, .started = ++clock_}, is_marked};
  }
  void exit(pid_t pid) const {
    rows_.erase(pid);
    for (auto& [other, row] : rows_) {
      if (row.process.parent == pid) row.process.parent = kInit;
    }
  }
  bool has(pid_t pid) const { return rows_.contains(pid); }
  bool is_marked(pid_t pid) const { return has(pid) && rows_.at(pid).is_marked; }

  std::optional<cli::Process> find(pid_t pid) const override {
    return has(pid) ? std::optional(rows_.at(pid).process) : std::nullopt;
  }
  std::vector<pid_t> children_of(pid_t pid, cli::Threads /*threads*/) const override {
    std::vector<pid_t> children;
    for (const auto& [child, row] : rows_) {
      if (row.process.parent == pid) children.push_back(child);
    }
    return children;
  }
  void terminate(const cli::Process& process) const override { terminated.push_back(process.pid); }
  bool has_yet_to_take_sigterm(pid_t pid) const override { return rows_.at(pid).is_starved; }
  cli::Signalled kill(pid_t pid) const override {
    if (!has(pid)) return cli::Signalled::gone;
    if (rows_.at(pid).is_foreign) return cli::Signalled::not_permitted;
    exit(pid);
    return cli::Signalled::yes;
  }
  bool keeps_a_lock(pid_t pid) const override { return has(pid) && rows_.at(pid).is_lockctl; }

  mutable std::vector<pid_t> terminated;

 private:
  mutable std::map<pid_t, Row> rows_;
  std::uint64_t clock_ = 0;
};

// Finds its members as a watched script does.
class TableWork : public Work {
 public:
  explicit TableWork(const Table& table) : Work(table), table_(table) {}

  std::vector<pid_t> pids() const {
    std::vector<pid_t> pids;
    for (const auto& process : list()) pids.push_back(process.pid);
    return pids;
  }

  mutable std::size_t tests = 0;
  std::function<void(int listing)> after_listing;

 private:
  bool is_running() override { return table_.has(kScript); }
  std::vector<pid_t> roots() const override { return {kScript}; }
  std::vector<pid_t> candidates() const override {
    auto orphans = table_.children_of(kInit, cli::Threads::first);
    if (after_listing) after_listing(listings_++);
    return orphans;
  }
  bool accepts(pid_t pid) const override { return ++tests, table_.is_marked(pid); }
  bool excludes(pid_t /*pid*/) const override { return false; }
  bool is_daemon(const cli::Process& process) const override { return process.session != kSession; }

  const Table& table_;
  mutable int listings_ = 0;
};

using Pids = std::vector<pid_t>;

class WorkOnATable : public testing::Test {
 protected:
  WorkOnATable() { table_.fork(kInit, kScript); }
  void add_strangers() {
    for (pid_t pid = 1000; pid < 6000; ++pid) table_.fork(kInit, pid);
  }
  void kill_until_calm() {
    while (work_.kill()) continue;
  }

  Table table_;
  TableWork work_{table_};
};

TEST_F(WorkOnATable, LastsUntilTheLastOrphanHasEndedButNotForADaemon) {
  table_.fork(kScript, 11);
  table_.fork(11, 12);
  table_.fork(kScript, 13).process.session = 13;
  table_.exit(kScript);
  work_.scan();
  EXPECT_EQ(work_.pids(), (Pids{11, 12}));
  table_.fork(12, 14);
  table_.exit(11);
  table_.exit(12);
  work_.scan();
  EXPECT_EQ(work_.pids(), Pids{14});
  EXPECT_FALSE(work_.is_over());
  table_.exit(14);
  work_.scan();
  EXPECT_TRUE(work_.is_over());
}

TEST_F(WorkOnATable, FindsTheChildOfAProcessThatExitsDuringTheSearch) {
  table_.fork(kScript, 11);
  table_.exit(kScript);
  work_.after_listing = [&](int listing) {
    if (listing >= 2) return;
    table_.fork(11 + listing, 12 + listing);
    table_.exit(11 + listing);
  };
  work_.scan();
  EXPECT_EQ(work_.pids(), Pids{13});
}

TEST_F(WorkOnATable, EndsWhileOtherOrphansKeepArriving) {
  table_.fork(kInit, 999);
  table_.exit(kScript);
  work_.after_listing = [&](int listing) { table_.fork(kInit, 1000 + listing); };
  work_.scan();
  EXPECT_TRUE(work_.is_over());
}

TEST_F(WorkOnATable, ForgetsAMemberWhosePidIsReused) {
  table_.fork(kScript, 11);
  table_.exit(kScript);
  work_.scan();
  table_.exit(11);
  table_.fork(kInit, 11);
  kill_until_calm();
  EXPECT_TRUE(table_.has(11));
  EXPECT_TRUE(work_.is_over());
}

TEST_F(WorkOnATable, SearchesNothingWhileAKnownProcessWorks) {
  add_strangers();
  table_.fork(kScript, 11);
  work_.scan();
  EXPECT_EQ(work_.tests, 0U);
  table_.exit(kScript);
  work_.scan();
  const auto first = work_.tests;
  for (int scan = 0; scan < 100; ++scan) work_.scan();
  EXPECT_EQ(work_.tests, first);
}

TEST_F(WorkOnATable, SignalsWhatItKnowsBeforeItSearches) {
  add_strangers();
  table_.fork(kScript, 11);
  work_.terminate();
  EXPECT_EQ(table_.terminated, (Pids{kScript, 11}));
  EXPECT_TRUE(work_.kill());
  EXPECT_FALSE(table_.has(kScript) || table_.has(11));
  EXPECT_EQ(work_.tests, 0U);
}

TEST_F(WorkOnATable, FindsOrphansInSmallStepsWhileTheScriptResists) {
  table_.fork(kScript, 11);
  table_.fork(11, 12).process.session = 12;
  table_.exit(11);
  add_strangers();
  for (int scan = 0; scan < 100; ++scan) {
    const auto before = work_.tests;
    work_.terminate();
    EXPECT_LT(work_.tests - before, 500U);
  }
  EXPECT_EQ(table_.terminated, (Pids{kScript, 12}));
}

TEST_F(WorkOnATable, LeavesTheProcessorToAMemberThatHasYetToTakeItsSignal) {
  add_strangers();
  auto& member = table_.fork(kScript, 11);
  member.is_starved = true;
  base::Duration pause{};
  for (int scan = 0; scan < 5; ++scan) {
    work_.terminate();
    pause = work_.next_pause();
  }
  EXPECT_EQ(work_.tests, 0U);
  EXPECT_GE(pause, 16 * Work::kShortestPause);
  member.is_starved = false;
  for (int scan = 0; scan < 5; ++scan) work_.terminate();
  EXPECT_GT(work_.tests, 0U);
}

TEST_F(WorkOnATable, KillsOrphansBesideAMemberThatNeverTakesItsSignal) {
  table_.fork(kScript, 11);
  table_.fork(11, 12);
  table_.exit(11);
  auto& blocked = table_.fork(kScript, 13);
  blocked.is_starved = blocked.is_foreign = true;
  work_.terminate();
  for (int step = 0; step < 5; ++step) work_.kill();
  EXPECT_FALSE(table_.has(12));
}

TEST_F(WorkOnATable, TracksItsMembersWithoutASearch) {
  add_strangers();
  table_.fork(kScript, 11).is_marked = false;
  work_.begin_stop();
  work_.track();
  table_.exit(kScript);
  work_.track();
  EXPECT_EQ(work_.pids(), Pids{11});
  table_.exit(11);
  work_.track();
  EXPECT_EQ(work_.tests, 0U);
  EXPECT_FALSE(work_.is_over());
}

TEST_F(WorkOnATable, SparesACleanupUntilItsShellHasExited) {
  work_.terminate();
  table_.fork(kScript, 11);
  table_.fork(11, 12);
  work_.terminate();
  EXPECT_EQ(table_.terminated, Pids{kScript});
  table_.exit(kScript);
  work_.terminate();
  work_.terminate();
  EXPECT_EQ(table_.terminated, (Pids{kScript, 11, 12}));
}

TEST_F(WorkOnATable, KillsChildrenThatHaveNoMark) {
  table_.fork(kScript, 11).is_marked = false;
  table_.fork(11, 12);
  kill_until_calm();
  EXPECT_FALSE(table_.has(11) || table_.has(12));
  EXPECT_TRUE(work_.is_over());
}

TEST_F(WorkOnATable, WaitsForAProcessOfAnotherUserUnlessItIsADaemon) {
  table_.fork(kScript, 11).is_foreign = true;
  auto& daemon = table_.fork(kScript, 12);
  daemon.is_foreign = true;
  daemon.process.session = 12;
  kill_until_calm();
  EXPECT_EQ(work_.pids(), Pids{11});
  EXPECT_TRUE(work_.is_unstoppable());
  EXPECT_FALSE(work_.is_over());
  table_.exit(11);
  kill_until_calm();
  EXPECT_TRUE(work_.is_over());
}

TEST_F(WorkOnATable, SparesANestedLockctlWhileAProcessCannotBeStopped) {
  table_.fork(kScript, 11).is_lockctl = true;
  table_.fork(11, 12).is_foreign = true;
  table_.fork(11, 13);
  kill_until_calm();
  EXPECT_EQ(work_.pids(), (Pids{11, 12}));
  table_.exit(12);
  kill_until_calm();
  EXPECT_TRUE(work_.is_over());
}

}  // namespace
}  // namespace lockctl
