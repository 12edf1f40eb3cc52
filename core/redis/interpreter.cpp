#include "core/redis/interpreter.hpp"

#include <algorithm>

namespace redis {
namespace {

constexpr const char* kScriptCommands[] = {"EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO"};

bool is_script(const std::string& name) {
  return std::ranges::find(kScriptCommands, name) != std::end(kScriptCommands);
}

// The keys of a script follow their count.
std::optional<std::size_t> key_count(const Arguments& args) {
  const auto count = args.size() > 2 ? integer_of(args[2]) : std::nullopt;
  if (!count || *count < 0 || static_cast<std::size_t>(*count) > args.size() - 3) return std::nullopt;
  return static_cast<std::size_t>(*count);
}

Reply no_script() {
  return {Failure{"NOSCRIPT No matching script. Please use EVAL."}};
}

}  // namespace

std::vector<std::string> Interpreter::command_names() {
  auto names = data_command_names();
  names.insert(names.end(), std::begin(kScriptCommands), std::end(kScriptCommands));
  names.emplace_back("PUBLISH");
  return names;
}

bool Interpreter::knows(const std::string& name) {
  return find_command(name) || is_script(name) || name == "PUBLISH";
}

std::optional<Reply> Interpreter::check(const Arguments& args) const {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return check_arity(*command, args);
  if (name == "PUBLISH") {
    if (args.size() == 3) return std::nullopt;
    return error("wrong number of arguments for 'publish' command");
  }
  if (args.size() < 3) return error("wrong number of arguments for 'eval' command");
  if (!key_count(args)) return error("Number of keys can't be greater than number of args, or negative");
  if (!name.starts_with("EVALSHA") || scripts_.find(args[1])) return std::nullopt;
  return no_script();
}

std::vector<std::string> Interpreter::keys_needed(const Arguments& args) {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return keys_of(*command, args);
  if (!is_script(name)) return {};
  const auto first = args.begin() + 3;
  return {first, first + static_cast<std::ptrdiff_t>(key_count(args).value_or(0))};
}

Reply Interpreter::run(TransactionBuffer& buffer, const Arguments& args, const Timing& timing) {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return command->run(buffer, args, timing);
  if (is_script(name)) return run_script(buffer, args, timing);
  buffer.publish(args[1], args[2]);
  return {subscribers_.of(args[1])};
}

Reply Interpreter::run_script(TransactionBuffer& buffer, const Arguments& args, const Timing& timing) {
  const auto name = to_upper(args.front());
  const bool by_digest = name.starts_with("EVALSHA");
  const auto* source = by_digest ? scripts_.find(args[1]) : &args[1];
  if (!source) return no_script();
  if (!by_digest) scripts_.add(account_, *source);
  const auto keys = keys_needed(args);
  const auto first_argument = args.begin() + 3 + static_cast<std::ptrdiff_t>(keys.size());
  const bool may_write = !name.ends_with("_RO");
  const auto before = may_write ? TransactionBuffer::Saved() : buffer.saved();
  auto reply = engine_.run(*source, keys, {first_argument, args.end()}, buffer, timing);
  if (may_write || buffer.changes() == before.changes) return reply;
  buffer.restore(before);
  return error("Write commands are not allowed from read-only scripts.");
}

Reply Interpreter::script(const Arguments& args) {
  const auto subcommand = subcommand_of(args);
  if (subcommand == "LOAD" && args.size() == 3) {
    if (auto invalid = engine_.check(args[2])) return *invalid;
    return {scripts_.add(account_, args[2])};
  }
  if (subcommand == "EXISTS") {
    Array found;
    for (std::size_t i = 2; i < args.size(); ++i)
      found.items.push_back({std::int64_t{scripts_.find(args[i]) != nullptr}});
    return {std::move(found)};
  }
  if (subcommand == "FLUSH") {
    is_administrator_ ? void(scripts_ = {}) : scripts_.flush(account_);
    return ok();
  }
  return error("unknown subcommand or wrong number of arguments for 'script'; use LOAD, EXISTS or FLUSH");
}

}  // namespace redis
