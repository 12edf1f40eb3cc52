#include <algorithm>
#include <map>
#include <set>

#include "sim/check/redis/check.hpp"

namespace check::redis {
namespace {

struct Message {
  const Operation* operation;
  std::size_t position;  // among all messages, so also within its operation
  std::string channel;
  bool is_certain;
};
using Messages = std::map<std::string, Message>;  // by payload

// Returns whether that step has run, or nullopt if the outcome does not show it.
std::optional<bool> has_run(const Operation& operation, std::size_t call, std::size_t step) {
  if (operation.outcome == Operation::Outcome::unknown) return std::nullopt;
  if (operation.outcome == Operation::Outcome::no_effect) return false;
  if (operation.is_multi && call >= operation.reply.items.size()) return false;
  const auto& reply = operation.is_multi ? operation.reply.items[call] : operation.reply;
  if (operation.calls[call].kind == Call::Kind::command) return true;
  return reply.is(Reply::Kind::error) ? std::nullopt : std::optional(step < reply.items.size());
}

void add_messages(const Operation& operation, Messages& messages) {
  for (std::size_t call = 0; call < operation.calls.size(); ++call) {
    const auto& steps = operation.calls[call].steps;
    for (std::size_t step = 0; step < steps.size(); ++step) {
      const auto& command = steps[step].command;
      if (command.front() != "PUBLISH") continue;
      const auto ran = has_run(operation, call, step);
      if (ran.value_or(true))
        messages.emplace(command[2], Message{&operation, messages.size(), command[1], ran.has_value()});
    }
  }
}

bool covers(const std::string& topic, const std::string& channel) {
  return topic.ends_with('*') ? channel.starts_with(topic.substr(0, topic.size() - 1)) : topic == channel;
}

bool ended_before(const Message& message, std::int64_t time) {
  return message.operation->outcome == Operation::Outcome::replied && message.operation->end < time;
}

bool precedes(const Message& one, const Message& other) {
  return one.operation == other.operation ? one.position < other.position
                                          : ended_before(one, other.operation->start);
}

// Returns a message that the subscriber should have received before this delivery.
const Messages::value_type* skipped_by(const Subscriber::Delivery& delivery, const Subscriber& subscriber,
                                       const Messages& messages,
                                       const std::map<std::string, std::set<std::string>>& received) {
  if (!subscriber.confirmed) return nullptr;
  for (const auto& one : messages) {
    const auto& message = one.second;
    if (!message.is_certain || message.operation->start <= *subscriber.confirmed ||
        !precedes(message, messages.at(delivery.payload)))
      continue;
    const auto is_missing = [&](const std::string& topic) {
      const auto payloads = received.find(topic);
      return covers(topic, message.channel) &&
             (payloads == received.end() || !payloads->second.contains(one.first));
    };
    if (std::ranges::any_of(subscriber.topics, is_missing)) return &one;
  }
  return nullptr;
}

std::optional<Finding> check_subscriber(const Subscriber& subscriber, const Messages& messages) {
  std::map<std::string, std::set<std::string>> received;  // by topic
  for (auto at = subscriber.deliveries.begin(); at != subscriber.deliveries.end(); ++at) {
    const auto wrong = [&](const std::string& what, const Message* cause = nullptr) {
      Finding finding{subscriber.client + ", subscribed to " + at->topic + ", received " + at->payload +
                      " on " + at->channel + what};
      if (cause) finding.lines = {finding.what, describe(*cause->operation)};
      return finding;
    };
    const auto found = messages.find(at->payload);
    if (found == messages.end() || found->second.channel != at->channel)
      return wrong(", which no client has published there");
    const auto& message = found->second;
    if (std::ranges::count(subscriber.topics, at->topic) == 0 || !covers(at->topic, at->channel))
      return wrong(", to which it has not subscribed");
    if (ended_before(message, subscriber.start))
      return wrong(", which is older than the subscription", &message);
    if (!received[at->topic].insert(at->payload).second) return wrong(" twice", &message);
    for (auto earlier = subscriber.deliveries.begin(); earlier != at; ++earlier) {
      if (precedes(message, messages.at(earlier->payload)))
        return wrong(" after the later message " + earlier->payload, &message);
    }
    if (const auto* skipped = skipped_by(*at, subscriber, messages, received))
      return wrong(" but not the earlier message " + skipped->first, &skipped->second);
  }
  return std::nullopt;
}

}  // namespace

std::optional<Finding> check_messages(const History& history) {
  Messages messages;
  for (const auto& key_set : history.key_sets) {
    for (const auto& operation : key_set) add_messages(operation, messages);
  }
  for (const auto& subscriber : history.subscribers) {
    if (auto found = check_subscriber(subscriber, messages)) return found;
  }
  return std::nullopt;
}

}  // namespace check::redis
