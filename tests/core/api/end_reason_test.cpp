#include "core/api/end_reason.hpp"

#include <gtest/gtest.h>

namespace lock {
namespace {

TEST(EndReason, IsReadBackFromItsLogText) {
  for (const auto reason : {EndReason::released, EndReason::session_closed, EndReason::session_expired,
                            EndReason::lease_expired, EndReason::over_max, EndReason::broken}) {
    EXPECT_EQ(end_reason_logged_as(text_of(reason).logged), reason);
  }
  EXPECT_EQ(end_reason_logged_as("its end"), std::nullopt);
}

}  // namespace
}  // namespace lock
