// Tests `once --every` on machines whose crontabs differ or have several lines for one job.
#include <gmock/gmock.h>

#include "tests/cli/lockctl_world.hpp"

namespace {

using testing::HasSubstr;

class ChangedSchedule : public testing::Test {
 protected:
  world::Outcome call(const std::string& every, const std::string& flag = "--keep-stderr") const {
    return world::ctl({"once", "--zone", "UTC", "--every", every, flag, name_, "--", "echo", "ran"});
  }

  const std::string name_ = world::fresh_name();
};

TEST_F(ChangedSchedule, RefusesTheFormerOneInAnySpellingUntilItIsDeclared) {
  ASSERT_EQ(call("1 0 1 1 *").out, "ran\n");
  ASSERT_EQ(call("2 0 1 1 *").out, "ran\n");
  for (const auto* flag : {"--keep-stderr", "--dry-run"})
    EXPECT_EQ(call("01 00 1 jan *", flag).code, 125) << flag;
  const auto refused = call("1 0 1 1 *");
  EXPECT_THAT(refused.err,
              testing::AllOf(HasSubstr("--declare"), testing::Not(HasSubstr("changes the job"))));
  EXPECT_EQ(refused.out, "");
  const auto failed = world::ctl({"jobs", "--failed", name_});
  EXPECT_EQ(failed.code, 1);
  EXPECT_THAT(failed.out, HasSubstr("former schedule"));
  EXPECT_THAT(call("01 00 1 jan *", "--declare").err, HasSubstr("changes back"));
  EXPECT_THAT(call("1 0 1 1 *").err, HasSubstr("changes the job"));
}

TEST_F(ChangedSchedule, HasEveryLineThatIsGiven) {
  ASSERT_EQ(call("2 0 1 1 *", "--every=1 0 1 1 *").out, "ran\n");
  EXPECT_THAT(world::ctl({"jobs", name_}).out, HasSubstr("1 0 1 1 *; 2 0 1 1 *, UTC"));
  EXPECT_THAT(call("1 0 1 1 *; 2 0 1 1 *; 1 0 1 1 *").err, HasSubstr("was run by"));
}

}  // namespace
