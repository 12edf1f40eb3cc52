#include "net/render/reply_json.hpp"

#include <nlohmann/json.hpp>

#include "core/base/overload.hpp"

namespace net {

using nlohmann::json;

// Values are bytes: what is not UTF-8 is shown as such, never thrown over.
//
// The library leaves U+0080 to U+009F as they are, and a terminal obeys some of them: U+009B begins a
// command.
std::string json_line(const json& value) {
  const auto text = value.dump(-1, ' ', false, json::error_handler_t::replace);
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto next = i + 1 < text.size() ? static_cast<unsigned char>(text[i + 1]) : 0;
    if (text[i] != '\xC2' || next < 0x80 || next > 0x9F) {
      out += text[i];
      continue;
    }
    out += "\\u00";
    out += "89"[next >> 4 & 1];
    out += "0123456789abcdef"[next & 15];
    ++i;
  }
  return out + "\n";
}

namespace {

// Of a counted hold also `limit`.
void add_mode(json& out, const lock::Mode& mode) {
  base::visit(base::Overload{[&](const lock::Exclusive&) { out["mode"] = "exclusive"; },
                             [&](const lock::Shared&) { out["mode"] = "shared"; },
                             [&](const lock::Counted& counted) {
                               out["mode"] = "counted";
                               out["limit"] = counted.limit;
                             }},
              mode);
}

json json_of_holder(const lock::Holder& holder) {
  json out = {{"token", holder.token.value},
              {"who", holder.who},
              {"note", holder.note},
              {"detached", holder.detached},
              {"entries", holder.entries},
              {"with", holder.with},
              {"held_for_ms", holder.held_for.count()},
              {"left_ms", holder.left.count()}};
  if (holder.slot) out["slot"] = *holder.slot;
  if (!holder.by.empty()) out["account"] = holder.by;
  add_mode(out, holder.mode);
  return out;
}

json json_of_once(const lock::OnceView& once) {
  json out{{"attempts", once.attempts},
           {"on_fail", once.on_fail == lock::OnFail::next ? "next" : "replay"},
           {"input", once.input}};
  if (once.period) {
    out["schedule"] = once.period->schedule;
    out["period_begins_ms"] = once.period->begins;
    out["period_ends_ms"] = once.period->ends;
  }
  return out;
}

json json_of_late(const std::vector<lock::LateResult>& results) {
  auto out = json::array();
  for (const auto& late : results)
    out.push_back(
        {{"token", late.token.value}, {"code", late.code}, {"who", late.who}, {"age_ms", late.age.count()}});
  return out;
}

}  // namespace

json json_of(const lock::Record& record) {
  return {{"state", record.state},
          {"code", record.code ? json(*record.code) : json()},
          {"value", std::string(record.value.view())},
          {"cut", record.cut},
          {"writer", record.writer},
          {"token", record.token ? json(record.token->value) : json()},
          {"attempt", record.attempt},
          {"index", record.revision.value},
          {"age_ms", record.age.count()},
          {"left_ms", record.left ? json(record.left->count()) : json()},
          {"once", record.once ? json_of_once(*record.once) : json()},
          {"late", json_of_late(record.late)}};
}

json json_of(const lock::NameView& view, const std::string& shown_name) {
  auto line = json::array();
  for (const auto& waiter : view.line) {
    line.push_back({{"who", waiter.who}, {"note", waiter.note}});
    add_mode(line.back(), waiter.mode);
  }
  auto holders = json::array();
  for (const auto& holder : view.holders) holders.push_back(json_of_holder(holder));
  json out = {{"name", shown_name},
              {"holder", holders.empty() ? json() : holders.front()},
              {"holders", holders},
              {"holder_count", view.holder_count},
              {"waiters", view.waiters},
              {"blocked_for_ms", view.blocked_for ? json(view.blocked_for->count()) : json()},
              {"record", view.record ? json_of(*view.record) : json()}};
  if (!line.empty()) out["line"] = std::move(line);
  return out;
}

json json_of(const lock::Change& change, const std::string& shown_name) {
  return {{"index", change.index},
          {"name", shown_name},
          {"what", change.what},
          {"token", change.token ? json(change.token.value) : json()},
          {"who", change.who},
          {"detail", change.detail},
          {"code", change.code ? json(*change.code) : json()},
          {"revision", change.revision ? json(change.revision.value) : json()}};
}

json json_of(const lock::Health& health) {
  json out = json::object();
  out["node"] = health.node;
  // A cluster id uses all 64 bits, more than many a JSON reader keeps.
  out["cluster"] = std::to_string(health.cluster);
  out["version"] = health.version;
  out["role"] = health.role;
  out["term"] = health.term;
  out["leader"] = health.leader;
  out["commit"] = health.commit;
  out["last_index"] = health.last_index;
  out["members"] = health.members;
  out["level"] = health.level.value;
  out["certificates"] = json::array();
  for (const auto& certificate : health.certificates) {
    out["certificates"].push_back({{"name", certificate.name},
                                   {"is_authority", certificate.is_authority},
                                   {"left_ms", certificate.left.count()}});
  }
  return out;
}

std::uint64_t lag_of(const lock::Members& members, const lock::MemberView& member) {
  return members.commit > member.match ? members.commit - member.match : 0;
}

json json_of(const lock::Members& members, const lock::MemberView& member) {
  return {{"id", member.id.value},
          {"address", member.address},
          {"role", member.role},
          {"priority", member.priority},
          {"match", member.match},
          {"lag", lag_of(members, member)},
          {"silent_for_ms", member.silent_for.count()},
          {"heard", !member.is_unheard},
          {"promote", member.promote},
          {"installing", member.installing},
          {"version", member.version},
          {"newest_level", member.newest.value},
          {"term", members.term},
          {"commit", members.commit},
          {"changing", members.changing},
          {"level", members.level.value}};
}

}  // namespace net
