#include "sim/check/redis/model.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace check::redis {
namespace {

// Returns nullopt if the call reaches a limit.
std::optional<Reply> run_call(Commands& commands, const Call& call) {
  if (call.kind == Call::Kind::command) return commands.run(call.steps.front().command);
  auto replies = array({});
  for (const auto& step : call.steps) {
    // The only write in a read-only script is SET.
    if (call.kind == Call::Kind::read_only_script && step.command.front() == "SET") return error("ERR");
    auto reply = commands.run(step.command);
    if (reply.is(Reply::Kind::error) && !step.is_protected) return reply;
    replies.items.push_back(reply);
    if (step.continues_if && reply != *step.continues_if) return replies;
  }
  if (call.ending == Call::Ending::exceeds_limit) return std::nullopt;
  return call.ending == Call::Ending::fails ? error("ERR") : replies;
}

std::optional<Reply> run_calls(Commands& commands, const Operation& operation) {
  auto replies = array({});
  for (const auto& call : operation.calls) {
    auto reply = run_call(commands, call);
    if (!reply || !operation.is_multi) return reply;
    replies.items.push_back(*std::move(reply));
  }
  return replies;
}

bool depends_on(const Operation& operation, const std::string& name) {
  return std::ranges::any_of(operation.calls, [&](const Call& call) {
    return std::ranges::any_of(call.steps, [&](const Step& step) {
      return step.command.front() == "KEYS" || std::ranges::count(step.command, name) > 0;
    });
  });
}

// Returns the keys whose token the operation requests, and that do not exist before it.
std::set<std::string> absent_token_keys(const Operation& operation, const Keys& keys) {
  std::set<std::string> absent;
  for (const auto& call : operation.calls) {
    for (const auto& step : call.steps) {
      const auto& command = step.command;
      if (command.front() == "LOCKD.TOKEN" && !keys.contains({operation.database, command.at(1)}))
        absent.insert(command.at(1));
    }
  }
  return absent;
}

// A token is assigned at the commit, so a key that a transaction creates and deletes never has one.
void remove_tokens_of(const std::string& key, Reply& reply) {
  if (reply.is(Reply::Kind::token) && reply.text == key) reply = Reply();
  for (auto& item : reply.items) remove_tokens_of(key, item);
}

// The error of a script does not show how far the script came.
bool has_error(const Reply& reply) {
  return reply.is(Reply::Kind::error) || std::ranges::any_of(reply.items, has_error);
}

}  // namespace

Model::Result Model::apply(const Operation& operation, bool clocks_are_bounded) {
  const bool has_reply = operation.outcome == Operation::Outcome::replied;
  if (operation.watcher != 0 && !operation.is_multi) {
    const Key key{operation.database, operation.calls.front().steps.front().command.at(1)};
    watches_.try_emplace({operation.watcher, key}, Watch{!keys_.contains(key)});
    return {ok(), true};
  }
  const auto abort = end_watches(operation.watcher);
  const bool was_aborted = has_reply && operation.reply.is(Reply::Kind::nil);
  if (abort.is_required || (abort.is_allowed && was_aborted)) return {Reply(), was_aborted};

  const auto before = watches_.empty() ? Keys() : keys_;
  const auto tokens = tokens_;
  const auto absent = absent_token_keys(operation, keys_);
  Commands commands(keys_, operation, clocks_are_bounded);
  Result result{run_calls(commands, operation)};
  if (!result.expected) return result;
  for (const auto& key : absent) {
    if (!keys_.contains({operation.database, key})) remove_tokens_of(key, *result.expected);
  }
  // A key keeps its token until the commit, so the reply is compared before the deletions are recorded.
  result.is_possible = !has_reply || matches(*result.expected, operation.reply, operation.database);
  for (const auto& key : commands.written()) {
    const auto old = before.find(key);
    const auto now = std::as_const(keys_).find(key);
    const bool existed = old != before.end(), exists = now != keys_.end();
    on_written(key, existed != exists || (exists && old->second != now->second));
  }
  result.only_reads = commands.written().empty() && operation.watcher == 0 && tokens == tokens_ &&
                      !has_error(*result.expected) &&
                      operation.calls.front().steps.front().command[0] != "FLUSHDB";
  return result;
}

// Redis aborts after some writes that leave the value as it was, and not after others.
Model::Abort Model::end_watches(std::uint64_t watcher) {
  Abort abort;
  std::erase_if(watches_, [&](const auto& one) {
    const auto& [owner, watch] = one;
    if (owner.first != watcher) return false;
    // The cluster remembers only the keys that were erased last, and none across a move.
    abort.is_allowed |= watch.was_written || watch.was_absent;
    abort.is_required |= watch.has_changed;
    return true;
  });
  return abort;
}

void Model::on_written(const Key& key, bool has_changed) {
  for (auto& [owner, watch] : watches_) {
    if (owner.second != key) continue;
    watch.was_written = true;
    watch.has_changed |= has_changed;
  }
  const auto token = tokens_.find(key);
  if (token != tokens_.end() && !keys_.contains(key)) token->second.is_current = false;
}

bool Model::matches(const Reply& expected, const Reply& actual, int database) {
  if (expected.is(Reply::Kind::error))
    return actual.is(Reply::Kind::error) && actual.code() == expected.code();
  if (expected.is(Reply::Kind::range) || expected.is(Reply::Kind::token)) {
    if (!actual.is(Reply::Kind::integer)) return false;
    const std::int64_t number = std::stoll(actual.text);
    if (expected.is(Reply::Kind::range))
      return number >= std::stoll(expected.items[0].text) && number <= std::stoll(expected.items[1].text);
    const auto token = std::exchange(tokens_[{database, expected.text}], {number, true});
    return token.is_current ? number == token.last : number > token.last;
  }
  return expected.kind == actual.kind && expected.text == actual.text &&
         std::ranges::equal(expected.items, actual.items, [&](const Reply& one, const Reply& other) {
           return matches(one, other, database);
         });
}

std::vector<Key> Model::expirable(const Operation& operation, std::int64_t now) const {
  std::vector<Key> keys;
  for (const auto& [key, entry] : keys_) {
    if (!entry.ttl || entry.ttl->earliest_end > now) continue;
    if (watches_.contains({operation.watcher, key}) ||
        (key.first == operation.database && depends_on(operation, key.second)))
      keys.push_back(key);
  }
  return keys;
}

void Model::expire(const Key& key) {
  keys_.erase(key);
  on_written(key, true);
}

}  // namespace check::redis
