#include "net/server/open_files.hpp"

#include <gtest/gtest.h>

namespace testing_net {
namespace {

TEST(OpenFiles, AreSharedWithPeersAndOperatorsBeforeClients) {
  for (const std::size_t open_files : {64, 256, 1'024, 4'096, 20'000}) {
    const auto limits = net::limits_for(open_files);
    EXPECT_GE(open_files, limits.clients_max + limits.visitors_max + limits.strangers_max + 48);
    EXPECT_GT(limits.clients_max, open_files / 10);
    EXPECT_GE(limits.visitors_max, 4u);
  }
}

TEST(OpenFiles, BeyondWhatIsNeededRaiseNoLimit) {
  const auto limits = net::limits_for(1'000'000'000);
  EXPECT_EQ(limits.clients_max, net::ServerLimits().clients_max);
  EXPECT_EQ(limits.strangers_max, net::ServerLimits().strangers_max);
}

TEST(OpenFiles, ThatAreTooFewLeaveAClient) {
  EXPECT_EQ(net::limits_for(10).clients_max, 1u);
}

}  // namespace
}  // namespace testing_net
