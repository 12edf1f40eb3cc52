#include "core/holder/once_run.hpp"

#include "tests/core/holder/fakes.hpp"

namespace holder {
namespace {

using namespace std::chrono_literals;

TEST(OnceRun, ShortensARefusedOutputOnceToTheLimitOfTheCluster) {
  FakeDriver driver;
  OnceRun run(driver, {"job", lock::Token(3), lock::Sequence(1), 15s, 10s});
  std::optional<JobResult> result;
  run.conclude({}, {"abcdef"}, store_in(result));
  const auto too_long = lock::refusal(lock::Code::output_too_long, 4, 6);
  EXPECT_FALSE(driver.reply<lock::FinishOnce>(too_long).cut);
  lock::Settings settings;
  auto& limit = settings.settings.emplace_back();
  limit.name = "value_bytes";
  limit.value = 4;
  driver.reply<lock::GetSettings>(settings);
  const auto second = driver.reply<lock::FinishOnce>(too_long);
  EXPECT_EQ(second.output.view(), "abcd");
  EXPECT_TRUE(second.cut);
  EXPECT_EQ(result.value().kind, JobResult::Kind::refused);
  EXPECT_EQ(result.value().cut_at, 4u);
}

}  // namespace
}  // namespace holder
