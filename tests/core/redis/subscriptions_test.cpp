// The subscriptions of one Redis client, on a driver whose replies the test delivers.
#include "core/redis/subscriptions.hpp"

#include <gtest/gtest.h>

namespace redis {
namespace {

// Like a real driver, it ends a call only some time after give_up().
struct ManualDriver : client::Driver {
  void give_up(client::CallId) override {}
  void on_lost(OnLost) override {}
  const client::Client& protocol() const override { throw std::logic_error("not needed"); }
  client::CallId start(client::Question, std::optional<base::Duration>, lock::Consistency,
                       Handlers handlers) override {
    calls.push_back(std::move(handlers));
    return client::CallId(calls.size());
  }

  std::vector<Handlers> calls;
};

TEST(RedisSubscriptions, SendNoMessageThatArrivesAfterUnsubscribe) {
  lock::Changes message;
  auto& change = message.changes.emplace_back();
  change.what = "written";
  change.name = "kv:__message__/news/0";
  ManualDriver driver;
  SubscriberCounts counts;
  std::size_t sent = 0;
  Subscriptions subscriptions(driver, counts, [&](const Reply&) { ++sent; });
  const auto messages_from = [&](std::size_t call) {
    sent = 0;
    driver.calls.at(call).noticed(message);
    return sent;
  };
  const auto subscribe = [&] {
    subscriptions.subscribe({"SUBSCRIBE", "news"}, [](const std::optional<Reply>&) {});
    driver.calls.back().noticed(lock::Reset{});
  };

  subscribe();
  EXPECT_EQ(messages_from(0), 1u);
  subscriptions.unsubscribe({"UNSUBSCRIBE"});
  EXPECT_EQ(messages_from(0), 0u);
  subscribe();
  EXPECT_EQ(messages_from(0), 0u);
  EXPECT_EQ(messages_from(1), 1u);
}

}  // namespace
}  // namespace redis
