#include "core/redis/interpreter.hpp"

#include <algorithm>
#include <utility>

#include "core/api/memory.hpp"
#include "core/redis/lua/script_calls.hpp"

namespace redis {
namespace {

constexpr const char* kScriptCommands[] = {"EVAL", "EVALSHA", "EVAL_RO", "EVALSHA_RO"};

bool is_script(const std::string& name) {
  return std::ranges::find(kScriptCommands, name) != std::end(kScriptCommands);
}

// The keys of a script follow their count.
std::optional<Reply> check_key_count(const Arguments& args) {
  const auto count = integer_of(args[2]);
  if (!count) return not_an_integer();
  if (*count < 0) return error("Number of keys can't be negative");
  if (*count > std::ssize(args) - 3) return error("Number of keys can't be greater than number of args");
  return std::nullopt;
}

Reply no_script() {
  return {Failure{"NOSCRIPT No matching script. Please use EVAL."}};
}

Reply script_help() {
  Array lines;
  for (const char* line : {"SCRIPT LOAD <script>: cache a script and return its digest",
                           "SCRIPT EXISTS <digest>...: report which scripts are cached",
                           "SCRIPT FLUSH [ASYNC|SYNC]: remove cached scripts"})
    lines.items.push_back({Status{line}});
  return {std::move(lines)};
}

}  // namespace

std::vector<std::string> Interpreter::command_names() {
  auto names = data_command_names();
  names.insert(names.end(), std::begin(kScriptCommands), std::end(kScriptCommands));
  names.emplace_back("PUBLISH");
  return names;
}

void Interpreter::set_others(lock::RedisPortState others) {
  for (const auto& source : std::exchange(others.scripts, {})) scripts_.add(account_, source);
  others_ = std::move(others);
  others_bytes_ = others_ == lock::RedisPortState{} ? 0 : lock::memory_of(lock::Reply(others_));
}

// The first call of a script is often an EVALSHA with an unknown digest, and then a SCRIPT LOAD.
bool Interpreter::is_renewal_or_release(const Arguments& args) const {
  if (args.size() < 2) return false;
  const auto name = to_upper(args.front().substr(0, kCommandNameBytesMax));
  if (name != "SCRIPT" && !is_script(name)) return extends_or_removes(name);
  const auto& script = name == "SCRIPT" ? args.back() : args[1];
  const bool by_digest = name.starts_with("EVALSHA");
  const auto* known = by_digest ? scripts_.find(script) : scripts_.find_source(script);
  return known ? known->renews_or_releases : by_digest || renews_or_releases(script);
}

bool Interpreter::knows(const std::string& name) {
  return find_command(name) || is_script(name) || name == "PUBLISH";
}

std::optional<Reply> Interpreter::check(const Arguments& args) {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return check_arity(*command, args);
  const bool fits = name == "PUBLISH" ? args.size() == 3 : args.size() >= 3;
  return fits ? std::nullopt : std::optional(wrong_arity(name));
}

std::vector<std::string> Interpreter::keys_needed(const Arguments& args) {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return keys_of(*command, args);
  if (!is_script(name)) return {};
  return counted_keys(args, 2).value_or(Arguments());
}

Reply Interpreter::run(TransactionBuffer& buffer, const Arguments& args, const Timing& timing) {
  const auto name = to_upper(args.front());
  if (const auto* command = find_command(name)) return command->run(buffer, args, timing);
  if (is_script(name)) return run_script(buffer, args, timing);
  buffer.check_time();
  buffer.publish(args[1], args[2]);
  return {subscribers_.of(args[1], others_)};
}

Reply Interpreter::run_script(TransactionBuffer& buffer, const Arguments& args, const Timing& timing) {
  const auto name = to_upper(args.front());
  const bool by_digest = name.starts_with("EVALSHA");
  constexpr std::size_t kDigestBytes = 40;
  if (by_digest && args[1].size() != kDigestBytes) return no_script();
  if (auto invalid = check_key_count(args)) return *invalid;
  const auto* known = by_digest ? scripts_.find(args[1]) : scripts_.find_source(args[1]);
  if (by_digest && !known) return no_script();
  const auto* source = by_digest ? &known->source : &args[1];
  ScriptOptions options{.is_read_only = name.ends_with("_RO"), .digest = known ? known->digest : ""};
  if (!by_digest) options.on_compiled = [&] { scripts_.add(account_, *source); };
  options.count_subscribers = [this](const std::string& channel) { return subscribers_.of(channel); };
  const auto keys = keys_needed(args);
  const auto database = buffer.database_prefix();
  auto reply =
      engine_.run(*source, keys, {args.begin() + 3 + std::ssize(keys), args.end()}, buffer, timing, options);
  buffer.select(database);
  return reply;
}

Reply Interpreter::script(const Arguments& args) {
  const auto subcommand = subcommand_of(args);
  const auto wrong_count = [&] { return wrong_arity("script|" + subcommand); };
  if (subcommand == "LOAD") {
    if (args.size() != 3) return wrong_count();
    if (auto invalid = engine_.check(args[2])) return *invalid;
    return {scripts_.add(account_, args[2])};
  }
  if (subcommand == "EXISTS") {
    if (args.size() < 3) return wrong_count();
    Array found;
    for (std::size_t i = 2; i < args.size(); ++i)
      found.items.push_back({std::int64_t{scripts_.find(args[i]) != nullptr}});
    return {std::move(found)};
  }
  if (subcommand == "FLUSH") {
    const auto mode = args.size() > 2 ? to_upper(args[2]) : "SYNC";
    if (args.size() > 3 || (mode != "SYNC" && mode != "ASYNC"))
      return error("SCRIPT FLUSH only support SYNC|ASYNC option");
    is_administrator_ ? void(scripts_ = {}) : scripts_.flush(account_);
    return ok();
  }
  if (subcommand != "KILL" && subcommand != "HELP") return unknown_subcommand(args);
  if (args.size() != 2) return wrong_count();
  // A server runs no command while a script runs, and stops a slow script itself.
  return subcommand == "KILL" ? Reply{Failure{"NOTBUSY No scripts in execution right now."}} : script_help();
}

}  // namespace redis
