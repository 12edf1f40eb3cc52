#include "net/server/connection_budget.hpp"

#include <gtest/gtest.h>

namespace testing_net {
namespace {

constexpr std::size_t kGiB = std::size_t{1} << 30;

TEST(ConnectionBudget, LeavesFilesForPeersAndOperators) {
  for (const std::size_t open_files : {256, 1'024, 4'096, 20'000}) {
    for (const bool has_services : {false, true}) {
      for (const auto port_max : {std::optional<std::size_t>(), std::optional<std::size_t>(1'000'000)}) {
        const auto [resources, limits, service] = net::budget_for({open_files, kGiB}, has_services, port_max);
        EXPECT_GE(open_files, limits.all_ports_max + limits.visitors_max + limits.strangers_max +
                                  2 * service.pending_max + 48);
        EXPECT_GT(limits.clients_max, open_files / 10);
        EXPECT_GE(limits.visitors_max, 4u);
      }
    }
  }
}

TEST(ConnectionBudget, LetsNoPortKeepOutAnotherByDefault) {
  for (const std::size_t open_files : {256, 1'024, 20'000, 65'536}) {
    const auto [resources, limits, service] = net::budget_for({open_files, kGiB}, true);
    EXPECT_LE(2 * service.admitted_max, limits.all_ports_max / 4 * 3);
    EXPECT_LE(limits.clients_max + 2 * service.pending_max, limits.all_ports_max);
  }
}

TEST(ConnectionBudget, LetsNoPortTakeAllFilesAtTheOperatorsRequest) {
  const auto [resources, limits, service] = net::budget_for({1'024, kGiB}, true, 1'000);
  EXPECT_LE(service.admitted_max + 2 * service.pending_max, limits.all_ports_max);
}

TEST(ConnectionBudget, AllowsThousandsOfRedisAndHttpClientsIfTheMemorySuffices) {
  EXPECT_GT(net::budget_for({20'000, kGiB}, true).service.admitted_max, 5'000u);
  EXPECT_EQ(net::budget_for({20'000, kGiB / 16}, true).service.admitted_max, 1'000u);
}

TEST(ConnectionBudget, ExceedsTheDefaultsOnlyAtTheOperatorsRequest) {
  const net::Resources plenty{1'000'000'000, 64 * kGiB};
  const auto usual = net::budget_for(plenty, true), raised = net::budget_for(plenty, true, 90'000);
  EXPECT_EQ(usual.limits.clients_max, net::ServerLimits().clients_max);
  EXPECT_EQ(usual.service.admitted_max, net::ServerLimits().clients_max);
  EXPECT_EQ(usual.limits.strangers_max, net::ServerLimits().strangers_max);
  EXPECT_EQ(raised.limits.clients_max, 90'000u);
  EXPECT_EQ(raised.service.admitted_max, 90'000u);
}

TEST(ConnectionBudget, AdmitsAClientHoweverFewTheFilesAre) {
  EXPECT_EQ(net::budget_for({10, kGiB}, false).limits.clients_max, 1u);
}

}  // namespace
}  // namespace testing_net
