#include "core/redis/account_subscribers.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/redis/commands/commands.hpp"
#include "core/redis/commands/databases.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

constexpr std::size_t kStepsPerPattern = 16;
// A client of the native protocol can name any event.
constexpr std::size_t kEventNameBytesMax = 32;

// A write through another port may name no events.
std::string_view events_of(const lock::Change& change) {
  if (!change.events.empty()) return change.events;
  return change.what == "written" ? "set" : change.what == "erased" ? "del" : "expired";
}

}  // namespace

bool is_sentinel_channel(const Topic& topic) {
  static const std::set<std::string> kChannels = {"+switch-master",
                                                  "+sdown",
                                                  "-sdown",
                                                  "+odown",
                                                  "-odown",
                                                  "+slave",
                                                  "+sentinel",
                                                  "+slave-reconf-done",
                                                  "+replica-reconf-done"};
  return !topic.is_pattern && kChannels.contains(topic.name);
}

void AccountSubscribers::add(const Topic& topic, std::int64_t client_id, Subscriber& subscriber) {
  const auto at = topics_.try_emplace(topic).first;
  at->second.emplace(client_id, &subscriber);
  if (topic.is_pattern) patterns_.try_emplace({literal_prefix(at->first.name), at->first.name}, at);
}

void AccountSubscribers::remove(const Topic& topic, std::int64_t client_id) {
  const auto at = topics_.find(topic);
  at->second.erase(client_id);
  if (!at->second.empty()) return;
  if (topic.is_pattern) patterns_.erase({literal_prefix(topic.name), topic.name});
  topics_.erase(at);
}

AccountSubscribers::Matches AccountSubscribers::match(const std::string& channel, std::size_t& steps) const {
  Matches found;
  if (const auto at = topics_.find({false, channel}); at != topics_.end()) found.topics.push_back(at);
  const auto steps_max = steps + kStepsPerChannel;
  for (std::size_t length = 0; length <= channel.size(); ++length) {
    const auto prefix = std::string_view(channel).substr(0, length);
    auto at = patterns_.lower_bound({prefix, {}});
    if (at == patterns_.end() || !at->first.first.starts_with(prefix)) break;
    for (; at != patterns_.end() && at->first.first == prefix; ++at) {
      steps += kStepsPerPattern;
      if (steps > steps_max) {
        found.skipped.push_back(at->second);
      } else if (matches(at->first.second, channel, steps)) {
        found.topics.push_back(at->second);
        steps += kStepsPerDelivery * at->second->second.size();
      }
    }
  }
  return found;
}

Subscriber* AccountSubscribers::find(const Topic& topic, std::int64_t client_id) const {
  const auto clients = topics_.find(topic);
  if (clients == topics_.end()) return nullptr;
  const auto at = clients->second.find(client_id);
  return at == clients->second.end() ? nullptr : at->second;
}

AccountSubscribers::Topics AccountSubscribers::receivers_of(const std::string& channel, std::size_t& steps) {
  const auto found = match(channel, steps);
  Topics receivers;
  for (const auto topic : found.topics) receivers.insert(*topic);
  std::map<std::int64_t, Topic> too_slow;
  for (const auto topic : found.skipped) {
    for (const auto& client : topic->second) too_slow.try_emplace(client.first, topic->first);
  }
  for (const auto& [client, topic] : too_slow) {
    if (auto* subscriber = find(topic, client))
      subscriber->on_gap(
          error("the patterns for a channel take too long to match; use fewer or simpler ones"));
  }
  return receivers;
}

void AccountSubscribers::deliver(const Topics& receivers, const Message& message, std::size_t& steps) {
  for (const auto& [topic, clients] : receivers) {
    steps += clients.size() * (kStepsPerDelivery + message.payload.size() / 8);
    for (const auto& client : clients) {
      if (auto* subscriber = find(topic, client.first)) subscriber->on_message(topic, message);
    }
  }
}

std::size_t AccountSubscribers::deliver(const lock::Change& change) {
  std::size_t steps = kStepsPerPattern;
  const auto key = std::string_view(change.name).substr(lock::kKeyScope.size());
  if (const auto channel = channel_of(key)) {
    if (change.what == "written")
      deliver(receivers_of(*channel, steps), {*channel, change.detail, &change}, steps);
    return steps;
  }
  const auto place = split_database(key);
  const auto database = std::to_string(place.database) + std::string(kAfterDatabase);
  const auto key_channel = std::string(kKeySpace) + database + place.key;
  const auto key_receivers = receivers_of(key_channel, steps);
  std::map<std::string, Topics> event_receivers;
  auto rest = events_of(change);
  for (std::size_t count = 0; !rest.empty() && count < kEventsPerKeyMax; ++count) {
    const std::string event(rest.substr(0, rest.find(' ')));
    rest.remove_prefix(std::min(rest.size(), event.size() + 1));
    if (event.size() > kEventNameBytesMax) continue;
    deliver(key_receivers, {key_channel, event, &change}, steps);
    const auto event_channel = std::string(kKeyEvent).append(database).append(event);
    const auto [receivers, is_new] = event_receivers.try_emplace(event);
    if (is_new) receivers->second = receivers_of(event_channel, steps);
    deliver(receivers->second, {event_channel, place.key, &change}, steps);
  }
  return steps;
}

void AccountSubscribers::report_gap(const Reply& error) {
  for (const auto& [topic, clients] : Topics(topics_)) {
    for (const auto& client : clients) {
      auto* subscriber = is_sentinel_channel(topic) ? nullptr : find(topic, client.first);
      if (subscriber != nullptr) subscriber->on_gap(error);
    }
  }
}

void AccountSubscribers::announce(const std::string& channel, const std::string& payload) {
  std::size_t steps = 0;
  deliver(receivers_of(channel, steps), {channel, payload}, steps);
}

std::vector<const Topic*> AccountSubscribers::patterns_for(const std::string& channel,
                                                           std::size_t& steps) const {
  std::vector<const Topic*> patterns;
  for (const auto topic : match(channel, steps).topics) {
    if (topic->first.is_pattern) patterns.push_back(&topic->first);
  }
  return patterns;
}

}  // namespace redis
