#include "core/redis/subscriptions.hpp"

#include <utility>

#include "core/api/footprint.hpp"
#include "core/base/heap_bytes.hpp"
#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

constexpr std::size_t kSubscriptionsMax = 1'000;  // of one client

Reply too_many_subscriptions() {
  return error("too many subscriptions: the limit is " + std::to_string(kSubscriptionsMax) + " per client");
}

// The feed may lag, and must not deliver what was published before the subscription.
bool is_after(const lock::Change& change, const lock::Positions& start, bool is_in_scope) {
  const auto at = start.find(lock::group_at(change.index));
  return at == start.end() ? !is_in_scope : change.index > at->second;
}

std::string rights_for(const std::string& scope) {
  return lock::pattern_of(lock::watched_keys(scope));
}

}  // namespace

void Subscriptions::subscribe(const Arguments& args, std::shared_ptr<CommandCalls> calls, Done done) {
  if (args.size() > kSubscriptionsMax + 1) return done(too_many_subscriptions());
  request_ = Request{args, std::move(calls), std::move(done)};
  subscribe_next();
}

Topic Subscriptions::requested() const {
  return {to_upper(request_->args.front()) == "PSUBSCRIBE", request_->args[request_->at]};
}

// If the client may see none of them, the cluster refuses the narrowest.
std::string Subscriptions::choose_scope(const Topic& topic) const {
  const auto scopes = scopes_of(topic);
  return *std::find_if(scopes.begin(), scopes.end() - 1,
                       [&](const std::string& scope) { return client_.may_see(rights_for(scope)); });
}

void Subscriptions::subscribe_next() {
  while (request_ && request_->at < request_->args.size()) {
    const auto topic = requested();
    if (!topics_.contains(topic)) {
      if (topics_.size() >= kSubscriptionsMax) return end_request(too_many_subscriptions());
      if (const auto invalid = check_pattern(topic.name)) return end_request(invalid);
      if (topics_.empty()) ++shared_.counters.subscribers;
      const auto scope = choose_scope(topic);
      topics_[topic] = {client_.account(), scope, rights_for(scope)};
      shared_.subscribers.add(client_.account(), topic, client_.id, *this);
      if (!is_sentinel_channel(topic)) {
        request_->calls->on_deadline([this] { end_request(failure_of(client::TimedOut{})); });
        return shared_.feed.await(client_.id, [this] { find_start(); });
      }
      activate(topic, {});
    }
    confirm();
  }
  if (request_) end_request(std::nullopt);
}

// A watch in the client's own name checks its permission, and its first reply has the current positions.
void Subscriptions::find_start() {
  const auto topic = requested();
  request_->calls->on_deadline({});
  request_->calls->keep(0);
  const lock::Watch watch{.name = topics_.at(topic).scope, .since = {}, .for_pub_sub = true};
  request_->calls->begin(lock::Query(watch), [this, topic](const client::Finished& finished) {
    const auto* reset = reply_as<lock::Reset>(finished);
    if (!reset) return end_request(failure_of(finished.outcome));
    const lock::Positions of_one_group{{lock::group_at(reset->through), reset->through}};
    activate(topic, reset->positions.empty() ? of_one_group : reset->positions);
    confirm();
    subscribe_next();
  });
}

void Subscriptions::activate(const Topic& topic, lock::Positions start) {
  auto& subscription = topics_.at(topic);
  // Subscribers has two more copies of the topic.
  subscription.bytes = base::heap_bytes(subscription.scope) + 6 * base::kMapNodeBytes +
                       base::heap_bytes(subscription.account) +
                       3 * (sizeof(Topic) + base::heap_bytes(topic.name) + sizeof(Subscription)) +
                       base::heap_bytes(subscription.rights) +
                       start.size() * (base::kMapNodeBytes + sizeof(lock::Positions::value_type));
  subscription.start = std::move(start);
  bytes_ += subscription.bytes;
  shared_.subscribers.confirm(topic);
}

void Subscriptions::confirm() {
  const auto [is_pattern, name] = requested();
  ++request_->at;
  client_.send({Push{{{is_pattern ? "psubscribe" : "subscribe"}, {name}, {size()}}}});
}

void Subscriptions::end_request(const std::optional<Reply>& failure) {
  shared_.feed.cancel(client_.id);
  if (const auto at = failure ? topics_.find(requested()) : topics_.end(); at != topics_.end())
    remove(Topic(at->first));
  std::exchange(request_, {})->done(failure);
}

void Subscriptions::unsubscribe(const Arguments& args) {
  const bool is_pattern = to_upper(args.front()) == "PUNSUBSCRIBE";
  Arguments names(args.begin() + 1, args.end());
  if (names.empty()) {
    for (const auto& [topic, subscription] : topics_) {
      if (topic.is_pattern == is_pattern) names.push_back(topic.name);
    }
  }
  const std::string kind = is_pattern ? "punsubscribe" : "unsubscribe";
  for (const auto& name : names) {
    remove({is_pattern, name});
    client_.send({Push{{{kind}, {name}, {size()}}}});
  }
  if (names.empty()) client_.send({Push{{{kind}, {Nil{}}, {size()}}}});
}

void Subscriptions::clear() {
  shared_.feed.cancel(client_.id);
  if (request_) std::exchange(request_, {})->calls->abandon();
  while (!topics_.empty()) remove(Topic(topics_.begin()->first));
}

void Subscriptions::remove(const Topic& topic) {
  const auto removed = topics_.extract(topic);
  if (!removed) return;
  bytes_ -= removed.mapped().bytes;
  shared_.subscribers.remove(removed.mapped().account, topic, client_.id, removed.mapped().start.has_value());
  if (topics_.empty()) --shared_.counters.subscribers;
}

void Subscriptions::on_message(const Topic& topic, const Message& message) {
  const auto& [account, scope, rights, start, bytes] = topics_.at(topic);
  if (!start) return;
  if (const auto* change = message.change) {
    // A pattern such as `*` also matches the events of keys, which the client may not be permitted to see.
    const bool is_in_scope = lock::contains(lock::watched_names(scope), change->name);
    if (!is_after(*change, *start, is_in_scope) || (!is_in_scope && !client_.may_see(change->name))) return;
    if (is_in_scope && !client_.may_see(rights))
      return on_gap({Failure{"NOPERM the permission for a subscription was revoked"}});
  }
  Push push{{{"message"}, {message.channel}, {message.payload}}};
  if (topic.is_pattern) push.items = {{"pmessage"}, {topic.name}, {message.channel}, {message.payload}};
  ++shared_.counters.messages;
  client_.send({std::move(push)});
}

void Subscriptions::on_gap(const Reply& error) {
  ++shared_.counters.subscribers_disconnected;
  clear();
  client_.disconnect(error);
}

}  // namespace redis
