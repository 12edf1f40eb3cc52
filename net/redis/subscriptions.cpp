#include "net/redis/subscriptions.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "net/redis/commands/databases.hpp"
#include "net/redis/commands/transaction_buffer.hpp"
#include "net/redis/protocol/pattern.hpp"

namespace net::redis {
namespace {

// Then come the database's number and kAfterDatabase.
constexpr std::string_view kKeySpace = "__keyspace@", kKeyEvent = "__keyevent@", kAfterDatabase = "__:";

// What has to be watched for that: everything about one key, or all of them.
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

Subscriptions::~Subscriptions() {
  for (const auto& [subscription, call] : active_)
    subscribers_.remove(subscription.channel, subscription.is_pattern);
}

void Subscriptions::add(const std::string& channel, bool pattern, const OnActive& on_active) {
  const Subscription subscription{channel, pattern};
  if (active_.contains(subscription)) return on_active(true);
  subscribers_.add(channel, pattern);
  const auto first = std::make_shared<OnActive>(on_active);
  const auto confirm = [first](bool is_active) {
    if (const auto callback = std::exchange(*first, {})) callback(is_active);
  };
  active_[subscription] = client_.begin(
      lock::Query(lock::Watch{watched_prefix(channel, pattern), {}}), std::nullopt,
      [this, subscription, confirm](const client::Finished& finished) {
        const auto at = active_.find(subscription);
        // Given up, and perhaps begun anew since.
        if (at == active_.end() || at->second != finished.call) return confirm(false);
        active_.erase(at);
        subscribers_.remove(subscription.channel, subscription.is_pattern);
        const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
        const auto* refused = reply ? base::get_if<lock::Refused>(reply) : nullptr;
        if (refused) send_({Failure{"NOPERM " + refused->text()}});
        confirm(false);
      },
      {}, lock::Consistency::linearizable,
      [this, subscription, confirm](const lock::Reply& reply) {
        confirm(true);
        const auto* changes = base::get_if<lock::Changes>(&reply);
        if (!changes) return;
        for (const auto& change : changes->changes) on_change(subscription, change);
      });
}

std::int64_t Subscriptions::remove(const std::string& channel, bool pattern) {
  const auto node = active_.extract(Subscription{channel, pattern});
  if (node) {
    subscribers_.remove(channel, pattern);
    client_.give_up(node.mapped());
  }
  return static_cast<std::int64_t>(active_.size());
}

std::vector<std::string> Subscriptions::all(bool patterns) const {
  std::vector<std::string> channels;
  for (const auto& [subscription, call] : active_) {
    if (subscription.is_pattern == patterns) channels.push_back(subscription.channel);
  }
  return channels;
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

}  // namespace net::redis
