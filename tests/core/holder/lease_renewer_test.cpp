// Tests how holder::LeaseRenewer distinguishes its script's release from a loss of the lock.
#include "core/holder/lease_renewer.hpp"

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

// Each test begins with a pending renewal.
struct RenewerDuringARelease : testing::Test {
  RenewerDuringARelease() {
    renewer.start([] {});
  }

  FakeLoop loop;
  FakeDriver driver;
  FakeCommand script;
  std::optional<Notice> notice;
  const Grant grant{.name = "a", .ttl = 3s, .deadline = loop.now() + 3s};
  LeaseRenewer renewer{driver, loop, script, {grant, plan_for(grant, loop.now()), false, store_in(notice)}};
};

TEST_F(RenewerDuringARelease, RenewsTheHoldIfOnlyItsEntryIsGone) {
  driver.reply<lock::Renew>(lock::Renewed{});
  renewer.on_release_begun();
  renewer.on_release_of_entry();
  loop.pass(1s);
  renewer.on_release_withdrawn();
  ASSERT_TRUE(driver.reply<lock::Renew>(lock::NotHeld{}).entry);
  EXPECT_EQ(driver.find<lock::GetAudit>(), nullptr);
  EXPECT_FALSE(driver.reply<lock::Renew>(lock::Renewed{}).entry);
  EXPECT_FALSE(notice);
}

TEST_F(RenewerDuringARelease, EndsIfAnInterruptedReleaseHasEndedItsEntry) {
  driver.reply<lock::Renew>(lock::Renewed{});
  renewer.on_release_begun();
  renewer.on_release_of_entry();
  renewer.on_release_ended();
  ASSERT_TRUE(driver.reply<lock::Renew>(lock::NotHeld{}).entry);
  loop.pass(5s);
  EXPECT_EQ(driver.find<lock::Renew>(), nullptr);
  EXPECT_FALSE(notice);
}

TEST_F(RenewerDuringARelease, ReportsALossOnlyAfterTheReleaseHasFailed) {
  driver.reply<lock::Renew>(lock::NotHeld{});
  renewer.on_release_begun();
  driver.reply<lock::GetAudit>(lock::AuditTrail{});
  ASSERT_FALSE(notice);
  driver.reply<lock::Renew>(lock::NotHeld{});
  renewer.on_release_withdrawn();
  driver.reply<lock::Renew>(lock::NotHeld{});
  driver.reply<lock::GetAudit>(lock::AuditTrail{});
  EXPECT_EQ(notice.value().kind, Notice::Kind::taken);
}

}  // namespace
}  // namespace holder
