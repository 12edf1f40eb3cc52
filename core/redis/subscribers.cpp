#include "core/redis/subscribers.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/redis/commands/commands.hpp"
#include "core/redis/commands/databases.hpp"
#include "core/redis/protocol/pattern.hpp"

namespace redis {
namespace {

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

void Subscribers::add(const std::string& account, const Topic& topic, std::int64_t client_id,
                      Subscriber& subscriber) {
  auto& subscribers = accounts_[account];
  if (!subscribers) subscribers = std::make_shared<AccountSubscribers>();
  subscribers->add(topic, client_id, subscriber);
  if (!is_sentinel_channel(topic)) ++cluster_topics_;
}

void Subscribers::remove(const std::string& account, const Topic& topic, std::int64_t client_id,
                         bool was_confirmed) {
  const auto at = accounts_.find(account);
  at->second->remove(topic, client_id);
  if (at->second->empty()) accounts_.erase(at);
  if (!is_sentinel_channel(topic)) --cluster_topics_;
  if (was_confirmed && --confirmed_.at(topic) == 0) confirmed_.erase(topic);
}

void Subscribers::announce(const std::string& channel, const std::string& payload) {
  for (const auto& [account, subscribers] : accounts()) subscribers->announce(channel, payload);
}

std::vector<Subscribers::Counts::const_iterator> Subscribers::match(const std::string& channel,
                                                                    std::size_t& steps) const {
  std::set<Topic> topics{{false, channel}};
  for (const auto& [account, subscribers] : accounts_) {
    ++steps;
    for (const auto* pattern : subscribers->patterns_for(channel, steps)) topics.insert(*pattern);
  }
  std::vector<Counts::const_iterator> found;
  for (const auto& topic : topics) {
    if (const auto at = confirmed_.find(topic); at != confirmed_.end()) found.push_back(at);
  }
  return found;
}

std::int64_t Subscribers::of(const std::string& channel, const lock::RedisPortState& others) const {
  std::size_t steps = 0;
  std::int64_t count = is_sentinel_channel({false, channel}) ? 0 : count_in(others.channels, channel);
  for (const auto topic : match(channel, steps))
    count += is_sentinel_channel(topic->first) ? 0 : topic->second;
  for (auto at = others.patterns.begin(); at != others.patterns.end() && steps < 2 * kStepsPerChannel; ++at)
    count += matches(at->first, channel, steps) ? static_cast<std::int64_t>(at->second) : 0;
  return count;
}

lock::RedisPortState Subscribers::select(const lock::AskRedisPort& question) const {
  lock::RedisPortState state;
  std::size_t bytes = 0, steps = 0;
  const auto add = [&](Counts::const_iterator at) {
    bytes += at->first.name.size() + 1;
    state.is_cut = bytes > kSelectedBytesMax;
    if (!state.is_cut)
      (at->first.is_pattern ? state.patterns : state.channels)[at->first.name] =
          static_cast<std::uint64_t>(at->second);
    return !state.is_cut;
  };
  for (const auto& channel : question.channels) {
    if (steps < kStepsPerListing && channel.size() <= lock::kKeyBytesMax) {
      std::ranges::for_each(match(channel, steps), add);
    } else if (const auto at = confirmed_.find({false, channel}); at != confirmed_.end()) {
      add(at);
    }
  }
  for (const auto& prefix : question.prefixes) {
    auto at = confirmed_.lower_bound({false, prefix});
    while (at != confirmed_.end() && !at->first.is_pattern && at->first.name.starts_with(prefix) && add(at))
      ++at;
  }
  auto at = question.selects_patterns ? first_pattern() : confirmed_.end();
  while (at != confirmed_.end() && add(at)) ++at;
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
  for (auto at = confirmed_.lower_bound({false, prefix});
       at != confirmed_.end() && !at->first.is_pattern && at->first.name.starts_with(prefix); ++at) {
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
      const auto at = confirmed_.find({false, args[i]});
      const auto count = (at == confirmed_.end() ? 0 : at->second) + count_in(others.channels, args[i]);
      counts.items.insert(counts.items.end(),
                          {Reply{args[i]}, Reply{count > 0 && may_see(caller, args[i]) ? count : 0}});
    }
    return {std::move(counts)};
  }
  if (subcommand == "NUMPAT") {
    const auto is_only_there = [&](const auto& pattern) {
      return !confirmed_.contains({true, pattern.first});
    };
    const std::int64_t patterns = std::distance(first_pattern(), confirmed_.end()) +
                                  std::ranges::count_if(others.patterns, is_only_there);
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
