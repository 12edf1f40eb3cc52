// What clients see of long moves, failed moves and the removal of groups.
#include "tests/core/host/remote_group.hpp"

namespace host {
namespace {

struct TinySteps : RemoteGroup {
  TinySteps()
      : RemoteGroup([](node::Config& config) {
          auto& limits = config.limits;
          limits.tuning.switch_names = limits.tuning.move_sessions = limits.tuning.tied_names = 1;
        }) {
    add_group();
  }

  void remove_groups() {
    move({}, 0);
    expect<lock::MapChanged>(lock::Admin(lock::ChangeMap{lock::RemoveGroups{}}));
  }
  // Reads the next page as `lockctl audit --follow` does.
  void follow(lock::GetAudit& query, std::vector<std::uint64_t>& numbers) {
    const auto trail = expect<lock::AuditTrail>(lock::Query(query));
    for (const auto& entry : trail.entries) numbers.push_back(entry.number);
    for (const auto& [group, position] : trail.positions) query.positions[group] = position;
    if (trail.entries.empty() || !trail.positions.empty()) return;
    query.after = trail.entries.back().number;
    query.positions.clear();
  }
};

TEST_F(TinySteps, ShowProgressWhileAMoveSwitches) {
  for (char name = 'n'; name <= 'z'; ++name) take({name});
  begin(1, lock::Admin(lock::MoveNames{{}, GroupId(0)}));
  std::vector<lock::MoveView> seen;
  for (const std::size_t switched : {2, 6}) {
    while (machine(1, 0).holds().size() < switched) ASSERT_TRUE(cluster.step());
    const auto call = begin(1, lock::Query(lock::GetGroups{}));
    while (replies_of(1, call).empty()) ASSERT_TRUE(cluster.step());
    seen.push_back(base::get<lock::Groups>(replies_of(1, call).at(0)).moves.at(0));
  }
  EXPECT_EQ(seen[0].phase, seen[1].phase);
  EXPECT_NE(seen[0], seen[1]);
}

TEST_F(TinySteps, ShowEachAuditEntryOfANameOnceAcrossTheRemoval) {
  const auto acquire_and_close = [&] {
    const auto session = open_near(1, "x");
    expect<lock::Granted>(sequenced(session, 1, lock_of("x")));
    expect<lock::SessionClosed>(lock::Command(lock::CloseSession{session}));
  };
  move(lock::only("x"), 0);
  acquire_and_close();
  move(lock::only("x"), 1);
  acquire_and_close();
  lock::GetAudit query;
  query.name = "x";
  query.after = 0;
  std::vector<std::uint64_t> numbers;
  follow(query, numbers);
  remove_groups();
  follow(query, numbers);
  EXPECT_EQ(numbers.size(), 4u);
}

TEST_F(TinySteps, DoNotDelayASessionThatWasRegisteredInARemovedGroup) {
  expect<lock::GroupAdded>(lock::Admin(lock::AddGroup{}));
  move({"", "m"}, 2);
  const auto session = open_near(1, "a");
  std::uint64_t sequence = 0;
  ASSERT_THAT(put_keys(session, sequence, 1'000), is_a<lock::Committed>());
  expect<lock::Granted>(sequenced(session, ++sequence, lock_of("n")));
  move({}, 0);
  begin(1, lock::Admin(lock::ChangeMap{lock::RemoveGroups{}}));
  const auto removed = [&] { return machine(1, 0).placement()->gone; };
  while (machine(1, 0).audit().entries().size() < 100) ASSERT_TRUE(cluster.step());
  ASSERT_EQ(removed(), GroupId(1));
  const auto call = begin(1, lock::Command(lock::CloseSession{session}));
  while (replies_of(1, call).empty()) ASSERT_TRUE(cluster.step());
  EXPECT_THAT(replies_of(1, call), testing::ElementsAre(is_a<lock::SessionClosed>()));
  EXPECT_EQ(removed(), GroupId(1));
}

TEST_F(TinySteps, AuditAFailedMoveWithANameOfTheSetThatIsTooLarge) {
  const lock::Acquire tied{{{"x1"}, {"x2"}, {"x3"}, {"x4"}}, true, std::nullopt, ""};
  expect<lock::Granted>(sequenced(open_near(1, "x1"), 1, tied));
  expect<lock::Refused>(lock::Admin(lock::MoveNames{{}, GroupId(0)}));
  std::vector<std::string> reasons;
  for (const auto& entry : expect<lock::AuditTrail>(lock::Query(lock::GetAudit{})).entries)
    reasons.push_back(entry.why);
  EXPECT_THAT(reasons, testing::Contains(testing::ContainsRegex("move . failed.*x2")));
}

TEST_F(TinySteps, AuditAnAutomaticMoveThatIsRefused) {
  const lock::Acquire tied{{{"n"}, {"o"}, {"p"}, {"q"}, {"r"}, {"s"}}, true, std::nullopt, ""};
  expect<lock::Granted>(sequenced(open_near(1, "n"), 1, tied));
  expect<lock::MapChanged>(lock::Admin(lock::ChangeMap{
      lock::SetPlacementPolicy{.is_manual = false, .replicas = 0, .groups_max = 2, .merge_after = 1s}}));
  cluster.run(8s);
  std::vector<std::string> failures;
  for (const auto& entry : expect<lock::AuditTrail>(lock::Query(lock::GetAudit{})).entries) {
    if (entry.why.starts_with("an automatic move")) failures.push_back(entry.why);
  }
  EXPECT_THAT(failures, testing::ElementsAre(testing::HasSubstr("failed, and the next one waits for 10s: ")));
}

}  // namespace
}  // namespace host
