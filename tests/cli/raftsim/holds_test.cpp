#include "cli/raftsim/histories/holds.hpp"

#include <gmock/gmock.h>

#include "sim/check/history/drawing.hpp"

namespace raftsim::history_holds {
namespace {

using testing::ElementsAre;

::check::Operation call(std::uint64_t client, ::check::Op op, std::int64_t start,
                        ::check::Ret ret = ::check::Done{}) {
  return {client, "a", std::move(op), start, start + 2, std::move(ret)};
}

std::vector<std::string> holds(const ::check::History& history, bool anyone_releases = false) {
  std::vector<std::string> texts;
  for (const auto& [acquisition, until] : holds_of(history, "a", anyone_releases))
    texts.push_back(std::to_string(acquisition->client) + " until " +
                    (until ? std::to_string(*until) : "the end"));
  return texts;
}

const ::check::MutexAcquire kAcquire;
const ::check::MutexRelease kRelease;

TEST(HistoryHolds, EndWithTheReleaseOfTheirOwnClient) {
  const ::check::History history{call(1, kAcquire, 0), call(2, kAcquire, 10),
                                 call(3, kAcquire, 15, ::check::NotGranted{}), call(2, kRelease, 20),
                                 call(3, kRelease, 30)};
  EXPECT_THAT(holds(history), ElementsAre("1 until the end", "2 until 20"));
  EXPECT_THAT(holds(history, true), ElementsAre("1 until 30", "2 until 20"));
}

TEST(HistoryHolds, AreNotDrawnIfTheirOwnerReleasesBeforeTheReply) {
  const auto acquire = call(1, ::check::MutexAcquire{"ann"}, 0);
  EXPECT_THAT(holds({acquire, call(2, ::check::MutexRelease{"ann"}, 1)}), ElementsAre());
  EXPECT_THAT(holds({acquire, call(2, ::check::MutexRelease{"ann"}, 5)}), ElementsAre("1 until 5"));
}

std::size_t excess_of(const std::vector<::check::Op>& acquisitions,
                      const std::vector<std::uint64_t>& clients) {
  ::check::History history;
  for (std::size_t i = 0; i < clients.size(); ++i)
    history.push_back(call(clients[i], acquisitions[i], 0, ::check::Granted{i + 1}));
  return excess_holds(holds_of(history, "a", false), 10).size();
}

TEST(HistoryHolds, AreInExcessOnlyBeyondWhatTheirLockAllows) {
  const ::check::MutexAcquire permit{{}, 2};
  ::check::Acquire shared;
  shared.mode = ::check::Mode::shared;
  EXPECT_EQ(excess_of({kAcquire, kAcquire, kAcquire}, {1, 2, 3}), 3u);
  EXPECT_EQ(excess_of({kAcquire, kAcquire}, {1, 1}), 0u);
  EXPECT_EQ(excess_of({permit, permit}, {1, 2}), 0u);
  EXPECT_EQ(excess_of({permit, permit, permit}, {1, 1, 2}), 3u);
  EXPECT_EQ(excess_of({shared, shared}, {1, 2}), 0u);
  EXPECT_EQ(excess_of({shared, ::check::Acquire{}}, {1, 2}), 2u);
}

TEST(HistoryHolds, OfLockdEndWhenTheirLeaseMayExpire) {
  const ::check::Operation expiry{4, "a", ::check::Expire{1}, 7, {}, {}};
  EXPECT_THAT(
      holds({call(4, ::check::Acquire{}, 0, ::check::Granted{1}), expiry, call(4, ::check::Release{1}, 9)}),
      ElementsAre("4 until 7"));
  EXPECT_EQ(::check::describe_call(expiry), "client 4's lease of token 1, which could first expire at 7");
}

}  // namespace
}  // namespace raftsim::history_holds
