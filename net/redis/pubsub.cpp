// What a client says of messages: to whom he listens, and who listens.
#include "net/redis/protocol/pattern.hpp"
#include "net/redis/session.hpp"

namespace net::redis {
namespace {

constexpr std::int64_t kSubscriptionsMax = 1'000;  // of one client

}  // namespace

void Conversation::subscribe(const Words& words) {
  if (words.size() < 2) return answer(error("wrong number of arguments for 'subscribe' command"));
  if (static_cast<std::int64_t>(words.size()) > kSubscriptionsMax)
    return answer(error("that are too many subscriptions"));
  subscribe_from(std::make_shared<const Words>(words), 1);
}

// One after the other: each is confirmed once nothing that happens later can be missed.
void Conversation::subscribe_from(const std::shared_ptr<const Words>& command, std::size_t at) {
  const auto& words = *command;
  if (at == words.size()) return go_on();
  if (subscriptions_->size() >= kSubscriptionsMax) return answer(error("that are too many subscriptions"));
  const bool is_pattern = capitals(words.front()) == "PSUBSCRIBE";
  if (auto mistake = mistake_in_pattern(words[at])) return answer(*mistake);
  subscriptions_->add(words[at], is_pattern, [this, command, at, is_pattern](bool stands) {
    if (stands)
      surroundings_.tell(
          {Push{{{is_pattern ? "psubscribe" : "subscribe"}, {(*command)[at]}, {subscriptions_->size()}}}},
          protocol_);
    subscribe_from(command, at + 1);
  });
}

void Conversation::unsubscribe(const Words& words) {
  const bool is_pattern = capitals(words.front()) == "PUNSUBSCRIBE";
  auto channels = words.size() > 1 ? Words(words.begin() + 1, words.end()) : subscriptions_->all(is_pattern);
  const std::string kind = is_pattern ? "punsubscribe" : "unsubscribe";
  for (const auto& channel : channels)
    surroundings_.tell({Push{{{kind}, {channel}, {subscriptions_->remove(channel, is_pattern)}}}}, protocol_);
  if (channels.empty()) surroundings_.tell({Push{{{kind}, {Nil{}}, {std::int64_t{0}}}}}, protocol_);
  go_on();
}

void Conversation::pubsub(const Words& words) {
  const auto& audience = surroundings_.shared.audience;
  const auto what = words.size() > 1 ? capitals(words[1]) : "";
  if (what == "NUMSUB") {
    Map counts;
    for (std::size_t i = 2; i < words.size(); ++i) {
      counts.items.push_back({words[i]});
      counts.items.push_back({audience.by_name(words[i])});
    }
    return answer({std::move(counts)});
  }
  if (what == "NUMPAT") return answer({audience.patterns()});
  if (words.size() > 2 && mistake_in_pattern(words[2])) return answer(*mistake_in_pattern(words[2]));
  if (what == "CHANNELS" && words.size() < 4)
    return answer(texts(audience.channels(words.size() > 2 ? words[2] : "*")));
  answer(error(
      "unknown subcommand or wrong number of arguments for 'pubsub': there are CHANNELS, NUMSUB and NUMPAT"));
}

}  // namespace net::redis
