#include "core/redis/subscriptions.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "core/redis/commands/commands.hpp"
#include "core/redis/commands/databases.hpp"
#include "core/redis/execution.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

constexpr std::size_t kSubscriptionsMax = 1'000;  // of one client

// The database number and kAfterDatabase follow these prefixes.
constexpr std::string_view kKeySpace = "__keyspace@", kKeyEvent = "__keyevent@", kAfterDatabase = "__:";

// Returns what a subscription must watch: one key, one channel, or all of them.
std::string watched_prefix(const std::string& channel, bool is_pattern) {
  const auto scope = std::string(lock::kKeyScope);
  if (channel.starts_with("__key")) {
    const auto end = channel.find(kAfterDatabase);
    const bool is_one =
        !is_pattern && channel.starts_with(kKeySpace) && end != std::string::npos && !channel.ends_with('/');
    if (!is_one) return scope;
    const auto number =
        integer_of(std::string_view(channel).substr(kKeySpace.size(), end - kKeySpace.size()));
    return scope + prefix_of_database(static_cast<int>(number.value_or(0))) +
           channel.substr(end + kAfterDatabase.size());
  }
  return scope + std::string(kMessagePrefix) + (is_pattern ? "" : channel + "/");
}

const char* event_of(const lock::Change& change) {
  return change.what == "written" ? "set" : change.what == "erased" ? "del" : "expired";
}

Reply too_many_subscriptions() {
  return error("too many subscriptions: the limit is " + std::to_string(kSubscriptionsMax) + " per client");
}

}  // namespace

void SubscriberCounts::remove(const std::string& channel, bool is_pattern) {
  const auto at = counts_.find({channel, is_pattern});
  if (--at->second == 0) counts_.erase(at);
}

std::int64_t SubscriberCounts::of(const std::string& channel) const {
  std::int64_t count = 0;
  for (const auto& [subscription, subscribers] : counts_) {
    const auto& [name, is_pattern] = subscription;
    if (is_pattern ? matches(name, channel) : name == channel) count += subscribers;
  }
  return count;
}

std::int64_t SubscriberCounts::by_name(const std::string& channel) const {
  const auto at = counts_.find({channel, false});
  return at == counts_.end() ? 0 : at->second;
}

std::int64_t SubscriberCounts::patterns() const {
  return std::ranges::count_if(counts_, [](const auto& one) { return one.first.second; });
}

std::vector<std::string> SubscriberCounts::channels(const std::string& pattern) const {
  std::vector<std::string> found;
  for (const auto& [subscription, subscribers] : counts_) {
    if (!subscription.second && matches(pattern, subscription.first)) found.push_back(subscription.first);
  }
  return found;
}

Reply pubsub_reply(const Arguments& args, const SubscriberCounts& subscribers,
                   const lock::Privileges& caller) {
  const auto subcommand = subcommand_of(args);
  const auto is_hidden = [&](const std::string& channel) {
    const auto watched = watched_prefix(channel, false);
    return !caller.allow(lock::Right::see, lock::pattern_of(lock::watched_keys(watched)));
  };
  if (subcommand == "NUMSUB") {
    Map counts;
    for (std::size_t i = 2; i < args.size(); ++i) {
      const auto count = is_hidden(args[i]) ? 0 : subscribers.by_name(args[i]);
      counts.items.insert(counts.items.end(), {Reply{args[i]}, Reply{count}});
    }
    return {std::move(counts)};
  }
  if (subcommand == "NUMPAT") return {subscribers.patterns()};
  const auto pattern = args.size() > 2 ? args[2] : "*";
  if (auto invalid = check_pattern(pattern)) return *invalid;
  if (subcommand == "CHANNELS" && args.size() < 4) {
    auto channels = subscribers.channels(pattern);
    std::erase_if(channels, is_hidden);
    return texts(channels);
  }
  return error(
      "unknown subcommand or wrong number of arguments for 'pubsub'; use CHANNELS, NUMSUB or NUMPAT");
}

Subscriptions::~Subscriptions() {
  for (const auto& [subscription, call] : active_)
    subscribers_.remove(subscription.channel, subscription.is_pattern);
}

void Subscriptions::subscribe(const Arguments& args, const Done& done) {
  if (args.size() < 2) return done(error("wrong number of arguments for 'subscribe' command"));
  if (args.size() > kSubscriptionsMax) return done(too_many_subscriptions());
  subscribe_from(std::make_shared<const Arguments>(args), 1, done);
}

// Subscribes to one channel at a time, and confirms each when it is active.
void Subscriptions::subscribe_from(const std::shared_ptr<const Arguments>& args, std::size_t at,
                                   const Done& done) {
  if (at == args->size()) return done(std::nullopt);
  if (active_.size() >= kSubscriptionsMax) return done(too_many_subscriptions());
  if (const auto invalid = check_pattern((*args)[at])) return done(invalid);
  const bool is_pattern = to_upper(args->front()) == "PSUBSCRIBE";
  add({(*args)[at], is_pattern}, [this, args, at, is_pattern, done](bool is_active) {
    if (is_active) send_({Push{{{is_pattern ? "psubscribe" : "subscribe"}, {(*args)[at]}, {size()}}}});
    subscribe_from(args, at + 1, done);
  });
}

void Subscriptions::unsubscribe(const Arguments& args) {
  const bool is_pattern = to_upper(args.front()) == "PUNSUBSCRIBE";
  Arguments channels(args.begin() + 1, args.end());
  if (channels.empty()) {
    for (const auto& [subscription, call] : active_) {
      if (subscription.is_pattern == is_pattern) channels.push_back(subscription.channel);
    }
  }
  const std::string kind = is_pattern ? "punsubscribe" : "unsubscribe";
  for (const auto& channel : channels) {
    remove({channel, is_pattern});
    send_({Push{{{kind}, {channel}, {size()}}}});
  }
  if (channels.empty()) send_({Push{{{kind}, {Nil{}}, {std::int64_t{0}}}}});
}

void Subscriptions::clear() {
  while (!active_.empty()) remove(Subscription(active_.begin()->first));
}

void Subscriptions::add(const Subscription& subscription, const OnActive& on_active) {
  if (active_.contains(subscription)) return on_active(true);
  subscribers_.add(subscription.channel, subscription.is_pattern);
  const auto first = std::make_shared<OnActive>(on_active);
  const auto confirm = [first](bool is_active) {
    if (const auto callback = std::exchange(*first, {})) callback(is_active);
  };
  const auto call = std::make_shared<client::CallId>();
  active_[subscription] = *call = client_.begin(
      lock::Query(lock::Watch{watched_prefix(subscription.channel, subscription.is_pattern), {}}),
      std::nullopt,
      [this, subscription, confirm](const client::Finished& finished) {
        const auto at = active_.find(subscription);
        // The subscription was removed, and may have been added again since.
        if (at == active_.end() || at->second != finished.call) return confirm(false);
        active_.erase(at);
        subscribers_.remove(subscription.channel, subscription.is_pattern);
        const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
        if (reply && base::holds_alternative<lock::Refused>(*reply)) send_(failure_of(finished.outcome));
        confirm(false);
      },
      {}, lock::Consistency::linearizable,
      [this, subscription, confirm, call](const lock::Reply& reply) {
        // The watch of a removed subscription can still have events on their way.
        const auto at = active_.find(subscription);
        if (at == active_.end() || at->second != *call) return;
        confirm(true);
        const auto* changes = base::get_if<lock::Changes>(&reply);
        if (!changes) return;
        for (const auto& change : changes->changes) on_change(subscription, change);
      });
}

void Subscriptions::remove(const Subscription& subscription) {
  const auto node = active_.extract(subscription);
  if (!node) return;
  subscribers_.remove(subscription.channel, subscription.is_pattern);
  client_.give_up(node.mapped());
}

void Subscriptions::on_change(const Subscription& subscription, const lock::Change& change) {
  const auto key = change.name.substr(lock::kKeyScope.size());
  if (const auto channel = channel_of(key)) {
    if (change.what == "written") send(subscription, *channel, change.detail);
    return;
  }
  const auto place = split_database(key);
  const auto database = std::to_string(place.database) + std::string(kAfterDatabase);
  send(subscription, std::string(kKeySpace) + database + place.key, event_of(change));
  send(subscription, std::string(kKeyEvent) + database + event_of(change), place.key);
}

void Subscriptions::send(const Subscription& subscription, const std::string& channel,
                         const std::string& message) {
  if (subscription.is_pattern ? !matches(subscription.channel, channel) : subscription.channel != channel)
    return;
  Push push;
  if (subscription.is_pattern) {
    push.items = {{"pmessage"}, {subscription.channel}, {channel}, {message}};
  } else {
    push.items = {{"message"}, {channel}, {message}};
  }
  send_({std::move(push)});
}

}  // namespace redis
