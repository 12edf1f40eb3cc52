#include "core/redis/subscribers.hpp"

#include <algorithm>
#include <utility>

#include "core/redis/commands/commands.hpp"
#include "core/redis/commands/databases.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

// The database number and kAfterDatabase follow these prefixes.
constexpr std::string_view kKeySpace = "__keyspace@", kKeyEvent = "__keyevent@", kAfterDatabase = "__:";

// A client of the native protocol can name any event.
constexpr std::size_t kEventNameBytesMax = 32;

// Only the Redis ports of a cluster at level 3 name the events of their writes.
std::string_view events_of(const lock::Change& change) {
  if (!change.events.empty()) return change.events;
  return change.what == "written" ? "set" : change.what == "erased" ? "del" : "expired";
}

}  // namespace

std::string scope_of(const Topic& topic) {
  const auto& [is_pattern, name] = topic;
  if (!name.starts_with("__key")) return lock::scoped(lock::kMessageKeys) + (is_pattern ? "" : name + "/");
  const auto end = name.find(kAfterDatabase);
  if (is_pattern || !name.starts_with(kKeySpace) || end == std::string::npos || name.ends_with('/'))
    return std::string(lock::kKeyScope);
  const auto number = integer_of(std::string_view(name).substr(kKeySpace.size(), end - kKeySpace.size()));
  return lock::scoped(prefix_of_database(static_cast<int>(number.value_or(0))) +
                      name.substr(end + kAfterDatabase.size()));
}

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

void Subscribers::add(const Topic& topic, std::int64_t client_id, Subscriber& subscriber) {
  topics_[topic].emplace(client_id, &subscriber);
  if (!is_sentinel_channel(topic)) ++cluster_topics_;
}

void Subscribers::remove(const Topic& topic, std::int64_t client_id) {
  const auto at = topics_.find(topic);
  at->second.erase(client_id);
  if (!is_sentinel_channel(topic)) --cluster_topics_;
  if (at->second.empty()) topics_.erase(at);
}

std::vector<Subscribers::Topics::const_iterator> Subscribers::topics_of(const std::string& channel) const {
  std::vector<Topics::const_iterator> found;
  if (const auto at = topics_.find({false, channel}); at != topics_.end()) found.push_back(at);
  for (auto at = first_pattern(); at != topics_.end(); ++at) {
    if (matches(at->first.name, channel)) found.push_back(at);
  }
  return found;
}

Subscriber* Subscribers::find(const Topic& topic, std::int64_t client_id) const {
  const auto clients = topics_.find(topic);
  if (clients == topics_.end()) return nullptr;
  const auto at = clients->second.find(client_id);
  return at == clients->second.end() ? nullptr : at->second;
}

Subscribers::Topics Subscribers::receivers_of(const std::string& channel) const {
  Topics receivers;
  for (const auto topic : topics_of(channel)) receivers.insert(*topic);
  return receivers;
}

void Subscribers::deliver(const Topics& receivers, const Message& message) {
  for (const auto& [topic, clients] : receivers) {
    for (const auto& client : clients) {
      if (auto* subscriber = find(topic, client.first)) subscriber->on_message(topic, message);
    }
  }
}

void Subscribers::deliver(const lock::Change& change) {
  const auto key = std::string_view(change.name).substr(lock::kKeyScope.size());
  if (const auto channel = channel_of(key)) {
    if (change.what == "written") deliver(receivers_of(*channel), {*channel, change.detail, &change});
    return;
  }
  const auto place = split_database(key);
  const auto database = std::to_string(place.database) + std::string(kAfterDatabase);
  const auto key_channel = std::string(kKeySpace) + database + place.key;
  const auto key_receivers = receivers_of(key_channel);
  std::map<std::string, Topics> event_receivers;
  auto rest = events_of(change);
  for (std::size_t count = 0; !rest.empty() && count < kEventsPerKeyMax; ++count) {
    const std::string event(rest.substr(0, rest.find(' ')));
    rest.remove_prefix(std::min(rest.size(), event.size() + 1));
    if (event.size() > kEventNameBytesMax) continue;
    deliver(key_receivers, {key_channel, event, &change});
    const auto event_channel = std::string(kKeyEvent).append(database).append(event);
    const auto [receivers, is_new] = event_receivers.try_emplace(event);
    if (is_new) receivers->second = receivers_of(event_channel);
    deliver(receivers->second, {event_channel, place.key, &change});
  }
}

void Subscribers::report_gap(const Reply& error) {
  for (const auto& [topic, clients] : Topics(topics_)) {
    for (const auto& client : clients) {
      auto* subscriber = is_sentinel_channel(topic) ? nullptr : find(topic, client.first);
      if (subscriber != nullptr) subscriber->on_gap(error);
    }
  }
}

std::int64_t Subscribers::of(const std::string& channel) const {
  std::int64_t count = 0;
  for (const auto topic : topics_of(channel))
    count += is_sentinel_channel(topic->first) ? 0 : std::ssize(topic->second);
  return count;
}

Reply Subscribers::pubsub(const Arguments& args, const lock::Privileges& caller) const {
  const auto subcommand = subcommand_of(args);
  const auto may_see = [&](const Topic& topic) {
    return caller.allow(lock::Right::see, lock::pattern_of(lock::watched_keys(scope_of(topic))));
  };
  if (subcommand == "NUMSUB") {
    Array counts;
    for (std::size_t i = 2; i < args.size(); ++i) {
      const auto at = topics_.find({false, args[i]});
      const std::int64_t count = at != topics_.end() && may_see(at->first) ? std::ssize(at->second) : 0;
      counts.items.insert(counts.items.end(), {Reply{args[i]}, Reply{count}});
    }
    return {std::move(counts)};
  }
  if (subcommand == "NUMPAT") {
    const std::int64_t patterns = std::distance(first_pattern(), topics_.end());
    return args.size() == 2 ? Reply{patterns} : wrong_arity("pubsub|numpat");
  }
  if (subcommand != "CHANNELS") return unknown_subcommand(args);
  if (args.size() > 3)
    return error("unknown subcommand or wrong number of arguments for '" + args[1] + "'. Try PUBSUB HELP.");
  const auto pattern = args.size() > 2 ? args[2] : "*";
  if (auto invalid = check_pattern(pattern)) return *invalid;
  std::vector<std::string> channels;
  for (auto at = topics_.begin(); at != topics_.end() && !at->first.is_pattern; ++at) {
    if (matches(pattern, at->first.name) && may_see(at->first)) channels.push_back(at->first.name);
  }
  return texts(channels);
}

}  // namespace redis
