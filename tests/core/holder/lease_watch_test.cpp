#include "core/holder/lease_watch.hpp"

#include <gmock/gmock.h>

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

TEST(LeaseWatches, WarnWhenSigtermWouldBeSentAndReportEachChangeOnce) {
  using Kind = Notice::Kind;
  FakeLoop loop;
  auto deadline = loop.now() + 15s;
  std::vector<std::pair<Kind, Duration>> notices;
  LeaseWatch watch(loop, {[&] { return deadline; }}, 15s, kill_plan(15s, std::nullopt).value(),
                   [&](const Notice& notice) { notices.emplace_back(notice.kind, loop.now().since_origin); });
  watch.start();
  loop.pass(20s);
  deadline = loop.now() + 15s;
  watch.check();
  loop.pass(5s);
  EXPECT_THAT(notices, testing::ElementsAre(std::pair(Kind::lease_ends_soon, Duration(9700ms)),
                                            std::pair(Kind::lease_expired, Duration(15s)),
                                            std::pair(Kind::renewed, Duration(20s))));
}

}  // namespace
}  // namespace holder
