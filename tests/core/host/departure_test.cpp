#include "core/host/departure.hpp"

#include <gmock/gmock.h>
#include <vector>

#include "tests/core/holder/fakes.hpp"

namespace host::departure_test {
namespace {

using namespace std::chrono_literals;

class ServerDeparture : public testing::Test {
 protected:
  holder::FakeLoop loop_;
  std::vector<Departure::Reason> reasons_;
  Departure departure_{loop_, [this](Departure::Reason reason) { reasons_.push_back(reason); }};
};

TEST_F(ServerDeparture, FollowsARemovalAfterHalfASecond) {
  departure_.noted({}, node::Removed{});
  loop_.pass(499ms);
  EXPECT_THAT(reasons_, testing::IsEmpty());
  loop_.pass(1ms);
  EXPECT_THAT(reasons_, testing::ElementsAre(Departure::Reason::removed));
}

TEST_F(ServerDeparture, DoesNotFollowTheRemovalOfAReplicaOfAnotherGroup) {
  departure_.noted(base::GroupId(1), node::Removed{});
  loop_.pass(1h);
  EXPECT_THAT(reasons_, testing::IsEmpty());
}

TEST_F(ServerDeparture, HappensOnceWithTheLastReason) {
  departure_.noted({}, node::Removed{});
  departure_.noted({}, node::Outdated{});
  loop_.pass(1h);
  EXPECT_THAT(reasons_, testing::ElementsAre(Departure::Reason::outdated));
}

}  // namespace
}  // namespace host::departure_test
