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
  }
  return "?";
}

bool is_sound(const MicroOps& ops) {
  return std::ranges::all_of(ops, [](const MicroOp& op) {
    return op.what == MicroOp::What::add ? is_canonical_number(op)
                                         : op.value || op.what == MicroOp::What::read;
  });
}

bool is_outcome(const MicroOps& requested, const MicroOps& seen) {
  return std::ranges::equal(requested, seen, [](const MicroOp& a, const MicroOp& b) {
    if (a.what != b.what || a.key != b.key || !b.value) return false;
    return a.what == MicroOp::What::add || !a.value || *a.value == *b.value;
  });
}

std::optional<std::int64_t> whole_number(std::string_view text) {
  return base::parse_integer<std::int64_t>(text);
}

std::string describe(const MicroOps& ops) {
  std::string out;
  for (const auto& [what, key, value] : ops) {
    out += (out.empty() ? "" : ", ") + std::string(name_of(what)) + " " + std::string(key);
    if (value) out += (what == MicroOp::What::add ? " " : "=") + shown_value(*value);
  }
  return out;
}

std::string describe_outcome(const MicroOps& seen) {
  std::string out;
  for (const auto& [what, key, value] : seen) {
    if (what == MicroOp::What::write || !value) continue;
    out += (out.empty() ? "" : ", ") + std::string(key) + "=" + shown_value(*value);
  }
  return out.empty() ? "ok" : out;
}

}  // namespace check
