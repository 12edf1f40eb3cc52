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

// The patterns of one channel get this many steps of matching, which take a few milliseconds.
constexpr std::size_t kStepsPerChannel = 1'000'000;
constexpr std::size_t kStepsPerPattern = 16, kStepsPerDelivery = 200;
constexpr std::size_t kStepsPerListing = 50'000'000;
// The limit on the names that one server reports to another.
constexpr std::size_t kSelectedBytesMax = 1u << 20;

// Returns the scoped key of a keyspace channel, or nullopt for another channel.
std::optional<std::string> key_of_channel(std::string_view name) {
  const auto end = name.find(kAfterDatabase);
  if (!name.starts_with(kKeySpace) || end == std::string::npos) return std::nullopt;
  const auto number = integer_of(name.substr(kKeySpace.size(), end - kKeySpace.size()));
  return lock::scoped(prefix_of_database(static_cast<int>(number.value_or(0))) +
                      std::string(name.substr(end + kAfterDatabase.size())));
}

bool may_see(const lock::Privileges& caller, const std::string& channel) {
  return caller.allow(lock::Right::see,
                      lock::pattern_of(lock::watched_keys(scopes_of({false, channel}).front())));
}

std::int64_t count_in(const std::map<std::string, std::uint64_t>& counts, const std::string& name) {
  const auto found = counts.find(name);
  return found == counts.end() ? 0 : static_cast<std::int64_t>(found->second);
}

Reply too_many_to_list() {
  return {Failure{"OOM too many subscriptions to list; use a pattern with a longer prefix"}};
}

}  // namespace

std::vector<std::string> scopes_of(const Topic& topic) {
  const auto& [is_pattern, name] = topic;
  const bool is_of_keys = name.starts_with("__key");
  const auto all = is_of_keys ? std::string(lock::kKeyScope) : lock::scoped(lock::kMessageKeys);
  const auto known = is_pattern ? literal_prefix(name) : std::string_view(name);
  const auto own = is_of_keys ? key_of_channel(known) : all + std::string(known);
  if (!is_pattern) return {!is_of_keys ? *own + "/" : own && !name.ends_with('/') ? *own : all};
  std::vector scopes{all};
  if (!own) return scopes;
  const auto slash = own->rfind('/');
  if (slash != std::string::npos && slash >= all.size()) scopes.push_back(own->substr(0, slash + 1));
  // A rule such as `kv:__message__/team-*` covers this one. The permission for other names is checked at
  // delivery.
  if (own->size() > all.size() && !own->ends_with('/')) scopes.push_back(*own + "/");
  return scopes;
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
  const auto at = topics_.try_emplace(topic).first;
  at->second.emplace(client_id, &subscriber);
  if (topic.is_pattern) patterns_.try_emplace({literal_prefix(at->first.name), at->first.name}, at);
  if (!is_sentinel_channel(topic)) ++cluster_topics_;
}

void Subscribers::remove(const Topic& topic, std::int64_t client_id) {
  const auto at = topics_.find(topic);
  at->second.erase(client_id);
  if (!is_sentinel_channel(topic)) --cluster_topics_;
  if (!at->second.empty()) return;
  if (topic.is_pattern) patterns_.erase({literal_prefix(topic.name), topic.name});
  topics_.erase(at);
}

// Patterns with a shorter prefix come first, so a team's own are skipped before those of an administrator.
Subscribers::Matches Subscribers::match(const std::string& channel, std::size_t& steps) const {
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

Subscriber* Subscribers::find(const Topic& topic, std::int64_t client_id) const {
  const auto clients = topics_.find(topic);
  if (clients == topics_.end()) return nullptr;
  const auto at = clients->second.find(client_id);
  return at == clients->second.end() ? nullptr : at->second;
}

Subscribers::Topics Subscribers::receivers_of(const std::string& channel, std::size_t& steps) {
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

void Subscribers::deliver(const Topics& receivers, const Message& message, std::size_t& steps) {
  for (const auto& [topic, clients] : receivers) {
    steps += clients.size() * (kStepsPerDelivery + message.payload.size() / 8);
    for (const auto& client : clients) {
      if (auto* subscriber = find(topic, client.first)) subscriber->on_message(topic, message);
    }
  }
}

std::size_t Subscribers::deliver(const lock::Change& change) {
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

void Subscribers::report_gap(const Reply& error) {
  for (const auto& [topic, clients] : Topics(topics_)) {
    for (const auto& client : clients) {
      auto* subscriber = is_sentinel_channel(topic) ? nullptr : find(topic, client.first);
      if (subscriber != nullptr) subscriber->on_gap(error);
    }
  }
}

std::int64_t Subscribers::of(const std::string& channel, const lock::RedisPortState& others) const {
  std::size_t steps = 0;
  std::int64_t count = is_sentinel_channel({false, channel}) ? 0 : count_in(others.channels, channel);
  for (const auto topic : match(channel, steps).topics)
    count += is_sentinel_channel(topic->first) ? 0 : std::ssize(topic->second);
  for (auto at = others.patterns.begin(); at != others.patterns.end() && steps < 2 * kStepsPerChannel; ++at)
    count += matches(at->first, channel, steps) ? static_cast<std::int64_t>(at->second) : 0;
  return count;
}

lock::RedisPortState Subscribers::select(const lock::AskRedisPort& question) const {
  lock::RedisPortState state;
  std::size_t bytes = 0, steps = 0;
  const auto add = [&](Topics::const_iterator at) {
    bytes += at->first.name.size() + 1;
    state.is_cut = bytes > kSelectedBytesMax;
    if (!state.is_cut)
      (at->first.is_pattern ? state.patterns : state.channels)[at->first.name] = at->second.size();
    return !state.is_cut;
  };
  for (const auto& channel : question.channels) {
    if (steps < kStepsPerListing && channel.size() <= lock::kKeyBytesMax) {
      std::ranges::for_each(match(channel, steps).topics, add);
    } else if (const auto at = topics_.find({false, channel}); at != topics_.end()) {
      add(at);
    }
  }
  for (const auto& prefix : question.prefixes) {
    auto at = topics_.lower_bound({false, prefix});
    while (at != topics_.end() && !at->first.is_pattern && at->first.name.starts_with(prefix) && add(at))
      ++at;
  }
  auto at = question.selects_patterns ? first_pattern() : topics_.end();
  while (at != topics_.end() && add(at)) ++at;
  return state;
}

Reply Subscribers::list_channels(const std::string& pattern, const lock::Privileges& caller,
                                 const lock::RedisPortState& others) const {
  std::set<std::string> channels;
  std::size_t steps = 0, bytes = 0;
  const auto add = [&](const std::string& channel) {
    steps += kStepsPerDelivery;
    if (matches(pattern, channel, steps) && may_see(caller, channel) && channels.insert(channel).second)
      bytes += channel.size();
    return steps < kStepsPerListing && bytes < kReplyBytesMax;
  };
  const std::string prefix(literal_prefix(pattern));
  for (auto at = topics_.lower_bound({false, prefix});
       at != topics_.end() && !at->first.is_pattern && at->first.name.starts_with(prefix); ++at) {
    if (!add(at->first.name)) return too_many_to_list();
  }
  for (const auto& [channel, count] : others.channels) {
    if (!add(channel)) return too_many_to_list();
  }
  return texts({channels.begin(), channels.end()});
}

Reply Subscribers::pubsub(const Arguments& args, const lock::Privileges& caller,
                          const lock::RedisPortState& others) const {
  const auto subcommand = subcommand_of(args);
  if (others.is_cut) return too_many_to_list();
  if (subcommand == "NUMSUB") {
    Array counts;
    for (std::size_t i = 2; i < args.size(); ++i) {
      const auto at = topics_.find({false, args[i]});
      const auto count =
          (at == topics_.end() ? 0 : std::ssize(at->second)) + count_in(others.channels, args[i]);
      counts.items.insert(counts.items.end(),
                          {Reply{args[i]}, Reply{count > 0 && may_see(caller, args[i]) ? count : 0}});
    }
    return {std::move(counts)};
  }
  if (subcommand == "NUMPAT") {
    const auto is_only_there = [&](const auto& pattern) { return !topics_.contains({true, pattern.first}); };
    const std::int64_t patterns =
        std::ssize(patterns_) + std::ranges::count_if(others.patterns, is_only_there);
    return args.size() == 2 ? Reply{patterns} : wrong_arity("pubsub|numpat");
  }
  if (subcommand != "CHANNELS") return unknown_subcommand(args);
  if (args.size() > 3)
    return error("unknown subcommand or wrong number of arguments for '" + args[1] + "'. Try PUBSUB HELP.");
  const auto pattern = args.size() > 2 ? args[2] : "*";
  if (auto invalid = check_pattern(pattern)) return *invalid;
  return list_channels(pattern, caller, others);
}

}  // namespace redis
