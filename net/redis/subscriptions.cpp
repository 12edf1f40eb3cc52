#include "net/redis/subscriptions.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "net/redis/commands/databases.hpp"
#include "net/redis/commands/transaction_buffer.hpp"
#include "net/redis/protocol/pattern.hpp"

namespace net::redis {
namespace {

// Then come the database's number and kBehindDatabase.
constexpr std::string_view kKeySpace = "__keyspace@", kKeyEvent = "__keyevent@", kBehindDatabase = "__:";

// What has to be watched for that: everything about one key, or all of them.
std::string watched_for(const std::string& channel, bool is_pattern) {
  const auto scope = std::string(lock::kKeyScope);
  if (channel.starts_with("__key")) {
    const auto end = channel.find(kBehindDatabase);
    const bool is_one =
        !is_pattern && channel.starts_with(kKeySpace) && end != std::string::npos && !channel.ends_with('/');
    if (!is_one) return scope;
    const auto number =
        integer_of(std::string_view(channel).substr(kKeySpace.size(), end - kKeySpace.size()));
    return scope + beginning_of_database(static_cast<int>(number.value_or(0))) +
           channel.substr(end + kBehindDatabase.size());
  }
  return scope + std::string(kMessages) + (is_pattern ? "" : channel + "/");
}

const char* event_of(const lock::Change& change) {
  return change.what == "written" ? "set" : change.what == "erased" ? "del" : "expired";
}

}  // namespace

void Audience::remove(const std::string& channel, bool is_pattern) {
  const auto at = listeners_.find({channel, is_pattern});
  if (--at->second == 0) listeners_.erase(at);
}

std::int64_t Audience::of(const std::string& channel) const {
  std::int64_t count = 0;
  for (const auto& [wanted, listeners] : listeners_) {
    const auto& [name, is_pattern] = wanted;
    if (is_pattern ? matches(name, channel) : name == channel) count += listeners;
  }
  return count;
}

std::int64_t Audience::by_name(const std::string& channel) const {
  const auto at = listeners_.find({channel, false});
  return at == listeners_.end() ? 0 : at->second;
}

std::int64_t Audience::patterns() const {
  return std::ranges::count_if(listeners_, [](const auto& one) { return one.first.second; });
}

std::vector<std::string> Audience::channels(const std::string& pattern) const {
  std::vector<std::string> found;
  for (const auto& [wanted, listeners] : listeners_) {
    if (!wanted.second && matches(pattern, wanted.first)) found.push_back(wanted.first);
  }
  return found;
}

Subscriptions::~Subscriptions() {
  for (const auto& [wanted, call] : standing_) audience_.remove(wanted.channel, wanted.is_pattern);
}

void Subscriptions::add(const std::string& channel, bool pattern, const OnStanding& on_standing) {
  const Wanted wanted{channel, pattern};
  if (standing_.contains(wanted)) return on_standing(true);
  audience_.add(channel, pattern);
  const auto first = std::make_shared<OnStanding>(on_standing);
  const auto stands = [first](bool yes) {
    if (const auto told = std::exchange(*first, {})) told(yes);
  };
  standing_[wanted] = client_.begin(
      lock::Query(lock::Watch{watched_for(channel, pattern), {}}), std::nullopt,
      [this, wanted, stands](const client::Finished& finished) {
        const auto at = standing_.find(wanted);
        // Given up, and perhaps begun anew since.
        if (at == standing_.end() || at->second != finished.call) return stands(false);
        standing_.erase(at);
        audience_.remove(wanted.channel, wanted.is_pattern);
        const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
        const auto* refused = reply ? base::get_if<lock::Refused>(reply) : nullptr;
        if (refused) tell_({Failure{"NOPERM " + refused->text()}});
        stands(false);
      },
      {}, lock::Consistency::linearizable,
      [this, wanted, stands](const lock::Reply& reply) {
        stands(true);
        const auto* changes = base::get_if<lock::Changes>(&reply);
        if (!changes) return;
        for (const auto& change : changes->changes) happened(wanted, change);
      });
}

std::int64_t Subscriptions::remove(const std::string& channel, bool pattern) {
  const auto node = standing_.extract(Wanted{channel, pattern});
  if (node) {
    audience_.remove(channel, pattern);
    client_.give_up(node.mapped());
  }
  return static_cast<std::int64_t>(standing_.size());
}

std::vector<std::string> Subscriptions::all(bool patterns) const {
  std::vector<std::string> channels;
  for (const auto& [wanted, call] : standing_) {
    if (wanted.is_pattern == patterns) channels.push_back(wanted.channel);
  }
  return channels;
}

void Subscriptions::happened(const Wanted& wanted, const lock::Change& change) {
  const auto key = change.name.substr(lock::kKeyScope.size());
  if (const auto channel = channel_of(key)) {
    if (change.what == "written") tell(wanted, *channel, change.detail);
    return;
  }
  const auto place = place_of(key);
  const auto database = std::to_string(place.database) + std::string(kBehindDatabase);
  tell(wanted, std::string(kKeySpace) + database + place.key, event_of(change));
  tell(wanted, std::string(kKeyEvent) + database + event_of(change), place.key);
}

void Subscriptions::tell(const Wanted& wanted, const std::string& channel, const std::string& message) {
  if (wanted.is_pattern ? !matches(wanted.channel, channel) : wanted.channel != channel) return;
  Push push;
  if (wanted.is_pattern) {
    push.items = {{"pmessage"}, {wanted.channel}, {channel}, {message}};
  } else {
    push.items = {{"message"}, {channel}, {message}};
  }
  tell_({std::move(push)});
}

}  // namespace net::redis
