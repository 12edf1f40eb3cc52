#include "core/redis/client_options.hpp"

#include <algorithm>
#include <map>

#include "core/redis/commands/commands.hpp"

namespace redis {
namespace {

std::optional<Reply> check_client_name(const std::string& name) {
  if (std::ranges::all_of(name, [](char c) { return c >= '!' && c <= '~'; })) return std::nullopt;
  return error("Client names cannot contain spaces, newlines or special characters.");
}

}  // namespace

Reply ClientOptions::client(const Arguments& args) {
  static const std::map<std::string, std::size_t> kArities = {
      {"GETNAME", 2},  {"ID", 2},       {"SETNAME", 3}, {"REPLY", 3},
      {"NO-EVICT", 3}, {"NO-TOUCH", 3}, {"SETINFO", 4}};
  const auto subcommand = subcommand_of(args);
  const auto arity = kArities.find(subcommand);
  if (arity == kArities.end()) return unknown_subcommand(args);
  if (args.size() != arity->second) return wrong_arity("client|" + subcommand);
  if (subcommand == "GETNAME") return name.empty() ? Reply{Nil{}} : Reply{name};
  if (subcommand == "ID") return {id};
  if (subcommand == "SETINFO") return ok();
  if (subcommand == "SETNAME") {
    if (auto invalid = check_client_name(args[2])) return *invalid;
    name = args[2];
    return ok();
  }
  const auto mode = to_upper(args[2]);
  if (mode != "ON" && mode != "OFF" && (mode != "SKIP" || subcommand != "REPLY")) return syntax_error();
  if (subcommand == "REPLY") {
    if (mode != "SKIP") are_replies_on = mode == "ON";
    replies_to_skip = mode == "SKIP" ? 2 : 0;
  }
  return ok();
}

std::optional<Reply> ClientOptions::hello(const Arguments& args) {
  if (args.size() > 1) {
    const auto version = integer_of(args[1]);
    if (!version) return error("Protocol version is not an integer or out of range");
    if (*version != 2 && *version != 3) return Reply{Failure{"NOPROTO unsupported protocol version"}};
    protocol = static_cast<int>(*version);
  }
  for (std::size_t i = 2; i < args.size(); ++i) {
    const auto option = to_upper(args[i]);
    if (option == "AUTH" && i + 2 < args.size()) {
      access_key = args[i + 2];
      i += 2;
    } else if (option == "SETNAME" && i + 1 < args.size()) {
      name = args[++i];
    } else {
      return error("Syntax error in HELLO option '" + args[i] + "'");
    }
  }
  return check_client_name(name);
}

}  // namespace redis
