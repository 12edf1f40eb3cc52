#include "core/holder/session_hold.hpp"

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

TEST(SessionHold, IsNotAwaitedBeyondItsLeaseOnceItIsLost) {
  using Kind = CommandOutcome::Kind;
  for (const auto& [kind, expected] : {std::pair<Kind, Duration>(Kind::lost, 300ms), {Kind::failed, 2s}}) {
    FakeDriver driver;
    driver.open_session();
    release_hold(driver, {}, {kind}, driver.session_deadline().value() - 300ms, [](Release) {});
    ASSERT_NE(driver.find<lock::Leave>(), nullptr);
    EXPECT_EQ(driver.find<lock::Leave>()->within, expected);
  }
}

}  // namespace
}  // namespace holder
