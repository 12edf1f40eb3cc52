// Tests how holder::LeaseRenewer treats the end of its hold, and of its script.
#include "core/holder/lease_renewer.hpp"

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

struct WhilePidRenewer : testing::Test {
  WhilePidRenewer() {
    renewer.start([] {});
  }
  void end_hold(const std::string& what) {
    driver.reply<lock::Renew>(lock::NotHeld{});
    lock::AuditTrail trail;
    trail.entries.emplace_back().what = what;
    driver.reply<lock::GetAudit>(trail);
  }

  FakeLoop loop;
  FakeDriver driver;
  FakeCommand script;
  std::optional<Notice> notice;
  const Grant grant{.name = "a", .ttl = 3s, .deadline = loop.now() + 3s};
  LeaseRenewer renewer{driver, loop, script, {grant, plan_for(grant, loop.now()), true, store_in(notice)}};
};

TEST_F(WhilePidRenewer, ReportsABreak) {
  end_hold("broken");
  EXPECT_EQ(notice.value().kind, Notice::Kind::taken);
  EXPECT_FALSE(renewer.dismiss());
}

TEST_F(WhilePidRenewer, TakesAReleaseFromElsewhereForALoss) {
  end_hold("released");
  EXPECT_EQ(notice.value().kind, Notice::Kind::taken);
}

TEST_F(WhilePidRenewer, ReportsNothingAfterItsDismissal) {
  ASSERT_TRUE(renewer.dismiss());
  driver.reply<lock::Renew>(lock::NotHeld{});
  loop.pass(5s);
  EXPECT_EQ(driver.find<lock::GetAudit>(), nullptr);
  EXPECT_FALSE(notice);
}

}  // namespace
}  // namespace holder
