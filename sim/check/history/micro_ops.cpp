#include "sim/check/history/micro_ops.hpp"

#include <algorithm>

#include "core/base/parse_integer.hpp"

namespace check {

namespace {

std::string shown_value(const Value& value) {
  constexpr std::size_t shown_max = 24;
  if (!value) return "nil";
  std::string text((*value).substr(0, shown_max));
  if ((*value).size() > shown_max) text += "... (" + std::to_string((*value).size()) + " bytes)";
  return text;
}

bool is_canonical_number(const MicroOp& op) {
  const auto number = op.value && *op.value ? whole_number(**op.value) : std::nullopt;
  return number && **op.value == std::to_string(*number);
}

}  // namespace

const char* name_of(MicroOp::What what) {
  switch (what) {
    case MicroOp::What::read:
      return "r";
    case MicroOp::What::write:
      return "w";
    case MicroOp::What::add:
      return "add";
    case MicroOp::What::exists:
      return "exists";
    case MicroOp::What::range:
      return "range";
  }
  return "?";
}

bool is_sound(const MicroOps& ops) {
  return std::ranges::all_of(ops, [](const MicroOp& op) {
    const bool stores = op.what == MicroOp::What::write && op.value && *op.value;
    if ((op.ttl_ms || op.keeps_expiry) && !stores) return false;
    if (op.what == MicroOp::What::add) return is_canonical_number(op);
    return op.what == MicroOp::What::read || op.value.has_value() != (op.what == MicroOp::What::exists);
  });
}

bool is_outcome(const MicroOps& requested, const MicroOps& seen) {
  return std::ranges::equal(requested, seen, [](const MicroOp& a, const MicroOp& b) {
    if (a.what != b.what || a.key != b.key) return false;
    const bool has_result = a.what == MicroOp::What::add || (a.what == MicroOp::What::read && !a.value);
    return has_result ? b.value.has_value() : a == b;
  });
}

std::optional<std::int64_t> whole_number(std::string_view text) {
  return base::parse_integer<std::int64_t>(text);
}

std::string describe(const MicroOps& ops) {
  std::string out;
  for (const auto& [what, key, value, ttl_ms, keeps_expiry] : ops) {
    out += (out.empty() ? "" : ", ") + std::string(name_of(what)) + " " + std::string(key);
    const char* separator = what == MicroOp::What::add ? " " : what == MicroOp::What::range ? " to " : "=";
    if (value) out += separator + shown_value(*value);
    if (ttl_ms) out += " ttl=" + std::to_string(*ttl_ms) + "ms";
    if (keeps_expiry) out += " keep";
  }
  return out;
}

std::string describe_outcome(const MicroOps& seen) {
  std::string out;
  for (const auto& op : seen) {
    if (op.what == MicroOp::What::write || op.what == MicroOp::What::range || !op.value) continue;
    out += (out.empty() ? "" : ", ") + std::string(op.key) + "=" + shown_value(*op.value);
  }
  return out.empty() ? "ok" : out;
}

}  // namespace check
