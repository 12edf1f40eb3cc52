// What a client says of messages: to whom he listens, and who listens.
#include "net/redis/protocol/pattern.hpp"
#include "net/redis/session.hpp"

namespace net::redis {
namespace {

constexpr std::int64_t kSubscriptionsMax = 1'000;  // of one client

}  // namespace

void Session::subscribe(const Arguments& args) {
  if (args.size() < 2) return answer(error("wrong number of arguments for 'subscribe' command"));
  if (static_cast<std::int64_t>(args.size()) > kSubscriptionsMax)
    return answer(error("that are too many subscriptions"));
  subscribe_from(std::make_shared<const Arguments>(args), 1);
}

// One after the other: each is confirmed once nothing that happens later can be missed.
void Session::subscribe_from(const std::shared_ptr<const Arguments>& command, std::size_t at) {
  const auto& args = *command;
  if (at == args.size()) return go_on();
  if (subscriptions_->size() >= kSubscriptionsMax) return answer(error("that are too many subscriptions"));
  const bool is_pattern = to_upper(args.front()) == "PSUBSCRIBE";
  if (auto invalid = check_pattern(args[at])) return answer(*invalid);
  subscriptions_->add(args[at], is_pattern, [this, command, at, is_pattern](bool stands) {
    if (stands)
      context_.tell(
          {Push{{{is_pattern ? "psubscribe" : "subscribe"}, {(*command)[at]}, {subscriptions_->size()}}}},
          protocol_);
    subscribe_from(command, at + 1);
  });
}

void Session::unsubscribe(const Arguments& args) {
  const bool is_pattern = to_upper(args.front()) == "PUNSUBSCRIBE";
  auto channels = args.size() > 1 ? Arguments(args.begin() + 1, args.end()) : subscriptions_->all(is_pattern);
  const std::string kind = is_pattern ? "punsubscribe" : "unsubscribe";
  for (const auto& channel : channels)
    context_.tell({Push{{{kind}, {channel}, {subscriptions_->remove(channel, is_pattern)}}}}, protocol_);
  if (channels.empty()) context_.tell({Push{{{kind}, {Nil{}}, {std::int64_t{0}}}}}, protocol_);
  go_on();
}

void Session::pubsub(const Arguments& args) {
  const auto& subscribers = context_.shared.subscribers;
  const auto what = args.size() > 1 ? to_upper(args[1]) : "";
  if (what == "NUMSUB") {
    Map counts;
    for (std::size_t i = 2; i < args.size(); ++i) {
      counts.items.push_back({args[i]});
      counts.items.push_back({subscribers.by_name(args[i])});
    }
    return answer({std::move(counts)});
  }
  if (what == "NUMPAT") return answer({subscribers.patterns()});
  if (args.size() > 2 && check_pattern(args[2])) return answer(*check_pattern(args[2]));
  if (what == "CHANNELS" && args.size() < 4)
    return answer(texts(subscribers.channels(args.size() > 2 ? args[2] : "*")));
  answer(error(
      "unknown subcommand or wrong number of arguments for 'pubsub': there are CHANNELS, NUMSUB and NUMPAT"));
}

}  // namespace net::redis
