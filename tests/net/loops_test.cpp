// Tests groups that step on their own threads while the server's loop moves and reads their names.
#include <atomic>
#include <gtest/gtest.h>
#include <thread>

#include "tests/net/support.hpp"

namespace testing_net {
namespace {

class GroupsOnLoops : public testing::Test {
 protected:
  template <class Reply>
  Reply reply_to(const lock::Request& request) {
    return base::get<Reply>(ask_leader(cluster_, {0, 1, 2}, request).value());
  }

  void acquire_and_release(const std::string& name) {
    const auto session = reply_to<lock::SessionOpened>(open_session()).session;
    lock::Sequence sequence;
    const auto next = [&](lock::Operation operation) {
      const auto acknowledged = std::exchange(sequence, sequence.next());
      return lock::Command(lock::Sequenced{session, sequence, acknowledged, std::move(operation)});
    };
    lock::Token last;
    do {
      const auto token = reply_to<lock::Granted>(next(lock::Acquire{{{name}}, true, std::nullopt, ""})).token;
      EXPECT_GT(token, std::exchange(last, token)) << name;
      reply_to<lock::Released>(next(lock::Release{name, token}));
    } while (!has_moved_all_);
  }

  Cluster cluster_{3};
  std::atomic<bool> has_moved_all_ = false;
};

TEST_F(GroupsOnLoops, GrantRisingTokensWhileTheirNamesMove) {
  // The level rises once the leader knows the version of every member.
  ASSERT_TRUE(cluster_.lines().wait_for("feature level is now " + std::to_string(base::kLevelNewest.value)));
  reply_to<lock::GroupAdded>(lock::Admin(lock::AddGroup{.count = 4}));
  const std::vector<std::string> names = {"a", "b", "c", "d"};
  {
    std::vector<std::jthread> clients;
    clients.reserve(names.size());
    for (const auto& name : names) clients.emplace_back([this, name] { acquire_and_release(name); });
    for (std::uint64_t move = 0; move < 15; ++move) {
      reply_to<lock::NamesMoved>(
          lock::Admin(lock::MoveNames{lock::only(names[move % 4]), lock::GroupId(1 + move % 3)}));
      reply_to<lock::Metrics>(lock::Admin(lock::GetMetrics{}));
      reply_to<lock::Listing>(lock::Query(lock::List{}));
    }
    has_moved_all_ = true;
  }
  EXPECT_EQ(reply_to<lock::Groups>(lock::Query(lock::GetGroups{})).groups.size(), 5u);
  EXPECT_TRUE(reply_to<lock::Listing>(lock::Query(lock::List{})).names.empty());
}

}  // namespace
}  // namespace testing_net
