#include <gtest/gtest.h>

#include "core/wire/archive.hpp"

namespace {

TEST(RefusalOnTheWire, IsTheReleasedSentenceBelowLevel3AndACodeFromThere) {
  const auto refused = refusal(lock::Code::foreign_token, 7);
  EXPECT_EQ(wire::write(refused, base::kLevelSecond),
            wire::write(std::string("token 7 is another account's")));
  EXPECT_EQ(wire::write(refused, base::kLevelThird),
            "\x08\x01\x01"
            "7");
  for (const auto level : {base::kLevelFirst, base::kLevelSecond, base::kLevelThird})
    EXPECT_EQ(wire::read<lock::Refused>(wire::write(refused, level), "a refusal", level).value(), refused);
}

TEST(RefusalOnTheWire, IsRejectedWithAnUnknownCode) {
  const auto bytes = wire::write(std::uint64_t{lock::kCodeCount}) + '\0';
  EXPECT_FALSE(wire::read<lock::Refused>(bytes, "a refusal").ok());
}

}  // namespace
