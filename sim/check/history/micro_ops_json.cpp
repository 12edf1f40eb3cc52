#include "sim/check/history/micro_ops_json.hpp"

#include <rapidjson/document.h>

namespace check {

namespace {

using JsonValue = rapidjson::Value;

std::string_view view_of(const JsonValue& json) {
  return {json.GetString(), json.GetStringLength()};
}

// An integer becomes its decimal text. Returns nullopt for anything but a string, an integer or null.
std::optional<Value> value_in(const JsonValue& json) {
  if (json.IsNull()) return Value();
  if (json.IsInt64()) return Value(std::to_string(json.GetInt64()));
  return json.IsString() ? std::optional(Value(view_of(json))) : std::nullopt;
}

// Reads {"ttl_ms": N, "keep": true}, where both members are optional.
bool read_expiry(const JsonValue& json, MicroOp& op) {
  if (!json.IsObject()) return false;
  for (const auto& member : json.GetObject()) {
    if (view_of(member.name) == "ttl_ms" && member.value.IsUint64()) {
      op.ttl_ms = member.value.GetUint64();
    } else if (view_of(member.name) == "keep" && member.value.IsBool()) {
      op.keeps_expiry = member.value.GetBool();
    } else {
      return false;
    }
  }
  return true;
}

std::optional<MicroOp> micro_op_in(const JsonValue& json) {
  if (!json.IsArray() || json.Size() < 2 || json.Size() > 4 || !json[0].IsString() || !json[1].IsString())
    return std::nullopt;
  MicroOp op;
  op.key = view_of(json[1]);
  const auto name = view_of(json[0]);
  const bool has_value = json.Size() >= 3;
  if (has_value) op.value = value_in(json[2]);
  if (has_value != op.value.has_value()) return std::nullopt;
  if (json.Size() == 4 && (name != "w" || !read_expiry(json[3], op))) return std::nullopt;
  if (name == "add" && !(has_value && json[2].IsInt64())) return std::nullopt;
  using enum MicroOp::What;
  for (const auto what : {read, write, add, exists, range}) {
    op.what = what;
    if (name == name_of(what)) return op;
  }
  return std::nullopt;
}

}  // namespace

std::optional<MicroOps> read_micro_ops(const rapidjson::Value& json) {
  if (!json.IsArray()) return std::nullopt;
  MicroOps ops;
  for (const auto& one : json.GetArray()) {
    auto op = micro_op_in(one);
    if (!op) return std::nullopt;
    ops.push_back(*std::move(op));
  }
  return is_sound(ops) ? std::optional(std::move(ops)) : std::nullopt;
}

std::optional<ValueDiffers> read_key_and_value(const rapidjson::Value& json) {
  if (!json.IsArray() || json.Size() != 2 || !json[0].IsString()) return std::nullopt;
  auto value = value_in(json[1]);
  if (!value) return std::nullopt;
  return ValueDiffers{view_of(json[0]), *std::move(value)};
}

}  // namespace check
