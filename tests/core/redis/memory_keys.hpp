// Runs commands and scripts on keys in memory.
#pragma once

#include <algorithm>
#include <map>
#include <sstream>

#include "core/redis/interpreter.hpp"
#include "tests/core/redis/process_cpu_clock.hpp"

namespace redis {

// Reads missing keys as an Execution does, and applies the changes.
class MemoryKeys {
 public:
  static constexpr std::int64_t kNowMs = 1'000'000;

  Reply operator()(const Arguments& args) {
    const auto name = to_upper(args.front());
    if (name == "SCRIPT") return interpreter_.script(args);
    if (!Interpreter::knows(name)) return unknown_command(args);
    if (auto invalid = check(args)) return *invalid;
    return exec({args}).front();
  }
  std::optional<Reply> check(const Arguments& args) const { return interpreter_.check(args); }
  // The arguments are separated by blanks.
  Reply line(const std::string& command) {
    Arguments args;
    std::istringstream stream(command);
    for (std::string argument; stream >> argument;) args.push_back(argument);
    return (*this)(args);
  }
  Reply eval(const std::string& source, const Arguments& keys = {}, const Arguments& arguments = {}) {
    Arguments args{"EVAL", source, std::to_string(keys.size())};
    args.insert(args.end(), keys.begin(), keys.end());
    args.insert(args.end(), arguments.begin(), arguments.end());
    return (*this)(args);
  }
  // Runs the commands in one transaction.
  std::vector<Reply> exec(const std::vector<Arguments>& commands) {
    TransactionBuffer buffer;
    ++seed_;
    for (;;) {
      const auto before = buffer.saved();
      try {
        const Timing timing{.now_ms = kNowMs, .seed = seed_};
        std::vector<Reply> replies;
        for (const auto& args : commands) replies.push_back(interpreter_.run(buffer, args, timing));
        write(buffer.transaction());
        return replies;
      } catch (const LimitExceeded& exceeded) {
        return {exceeded.reply};
      } catch (const TransactionBuffer::Missing& missing) {
        buffer.restore(before);
        const auto prefix = buffer.database_prefix();
        buffer.select({});
        if (missing.is_prefix) {
          buffer.load(prefix + missing.key, listing(prefix + missing.key, missing.needs_types));
          continue;
        }
        load(buffer, prefix + missing.key);
        for (const auto& key : missing.others) load(buffer, prefix + key);
        if (buffer.names().size() > lock::kTransactionPartsMax) return {transaction_too_large()};
      }
    }
  }

  std::map<std::string, lock::KeyView> all;
  // The writes of the last transaction with their events, such as `a: lpop del, b: lpush`.
  std::string written;
  Subscribers subscribers;

 private:
  void load(TransactionBuffer& buffer, const std::string& key) const {
    const auto at = all.find(key);
    buffer.load(key, at == all.end() ? nullptr : &at->second);
  }
  TransactionBuffer::Listing listing(const std::string& prefix, bool with_types) const {
    TransactionBuffer::Listing found;
    for (const auto& [key, view] : all) {
      if (key.starts_with(prefix)) found.add(view, with_types);
    }
    return found;
  }
  void write(const lock::Transaction& transaction) {
    written.clear();
    for (const auto& write : transaction.writes) {
      const auto* put = base::get_if<lock::PutKey>(&write);
      written += (written.empty() ? "" : ", ") + lock::key_of(write) + ": ";
      written += put ? put->events : base::get<lock::EraseKey>(write).events;
      if (!put) {
        all.erase(lock::key_of(write));
        continue;
      }
      auto& key = all[put->key];
      key.key = put->key;
      if (!put->keeps_end) key.left = put->ttl;
      key.value = put->value;
      key.revision = lock::Revision(++revision_);
      if (!key.created) key.created = key.revision;
    }
  }

  ProcessCpuClock clock_;
  ScriptCache scripts_;
  Interpreter interpreter_{scripts_, subscribers, clock_};
  std::uint64_t revision_ = 0;
  std::uint64_t seed_ = 0;
};

inline bool fails(const Reply& reply, const std::string& part) {
  const auto* failure = base::get_if<Failure>(&reply.value);
  return failure && failure->text.find(part) != std::string::npos;
}

// Returns the reply in RESP, with a blank between its lines.
inline std::string wire_text(const Reply& reply, int protocol = 2) {
  std::string bytes;
  write(reply, protocol, bytes);
  std::erase(bytes, '\r');
  bytes.pop_back();
  std::ranges::replace(bytes, '\n', ' ');
  return bytes;
}

}  // namespace redis
