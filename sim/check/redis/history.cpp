#include "sim/check/redis/history.hpp"

#include <utility>

namespace check::redis {
namespace {

std::string seconds(std::int64_t time) {
  return std::to_string(time / 1'000'000'000) + "." +
         std::to_string(1'000'000 + time % 1'000'000'000 / 1'000).substr(1) + "s";
}

std::string describe_call(const Call& call) {
  if (call.kind == Call::Kind::command) return describe(call.steps.front().command);
  std::string text = call.kind == Call::Kind::script ? "EVAL {" : "EVAL_RO {";
  for (const auto& step : call.steps) {
    text += (step.is_protected ? " pcall " : " ") + describe(step.command);
    text += step.continues_if ? ", and if " + describe(*step.continues_if) + ":" : ";";
  }
  if (call.ending == Call::Ending::fails) text += " fail";
  if (call.ending == Call::Ending::exceeds_limit) text += " exceed a limit";
  return text + " }";
}

}  // namespace

bool Reply::operator==(const Reply& other) const {
  return kind == other.kind && text == other.text && items == other.items;
}

Reply ok() {
  return {Reply::Kind::status, "OK"};
}

Reply error(std::string text) {
  return {Reply::Kind::error, std::move(text)};
}

Reply integer(std::int64_t number) {
  return {Reply::Kind::integer, std::to_string(number)};
}

Reply bulk(std::string text) {
  return {Reply::Kind::text, std::move(text)};
}

Reply array(std::vector<Reply> items) {
  return {Reply::Kind::array, {}, std::move(items)};
}

std::string describe(const Arguments& command) {
  std::string text;
  for (const auto& argument : command) text += (text.empty() ? "" : " ") + argument;
  return text;
}

std::string describe(const Reply& reply) {
  if (reply.is(Reply::Kind::nil)) return "nil";
  if (reply.is(Reply::Kind::text)) return '"' + reply.text + '"';
  if (reply.is(Reply::Kind::token)) return "the key's token";
  if (reply.is(Reply::Kind::range)) return reply.items[0].text + ".." + reply.items[1].text;
  if (!reply.is(Reply::Kind::array)) return reply.text;
  std::string text;
  for (const auto& item : reply.items) text += (text.empty() ? "" : ", ") + describe(item);
  return "[" + text + "]";
}

std::string describe(const Operation& operation) {
  const bool is_unknown = operation.outcome == Operation::Outcome::unknown;
  auto text = operation.client + " from " + seconds(operation.start);
  if (!is_unknown) text += " to " + seconds(operation.end);
  if (operation.database != 0) text += " in database " + std::to_string(operation.database);
  text += !operation.is_multi ? ": " : operation.watcher != 0 ? ": after WATCH, MULTI; " : ": MULTI; ";
  for (const auto& call : operation.calls) text += describe_call(call) + (operation.is_multi ? "; " : "");
  if (operation.is_multi) text += "EXEC";
  return text + " -> " + (is_unknown ? "unknown" : describe(operation.reply));
}

}  // namespace check::redis
