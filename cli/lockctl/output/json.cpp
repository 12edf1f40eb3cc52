#include "cli/lockctl/output/json.hpp"

#include <nlohmann/json.hpp>

#include "net/render/key_json.hpp"
#include "net/render/prometheus.hpp"
#include "net/render/reply_json.hpp"

namespace lockctl {

using net::json_line;
using nlohmann::json;

std::string json_of(const lock::Members& members) {
  std::string out;
  for (const auto& member : members.members) out += json_line(net::json_of(members, member));
  return out;
}

std::string json_of(const lock::GroupView& group) {
  json names = json::array();
  for (const auto& range : group.names) names.push_back({{"first", range.first}, {"end", range.end}});
  json servers = json::array();
  for (const auto server : group.servers) servers.push_back(server.value);
  const auto count = [&](std::uint64_t number) {
    return group.leader.empty() && number == 0 ? json() : json(number);
  };
  return json_line({{"group", group.id.value},
                    {"leader", group.leader},
                    {"servers", std::move(servers)},
                    {"sessions", count(group.sessions)},
                    {"locks", count(group.locks)},
                    {"records", count(group.records)},
                    {"names", std::move(names)}});
}

std::string json_of(const lock::Metrics& metrics) {
  std::string out;
  for (const auto& metric : metrics.metrics) {
    json one = {{"name", metric.name},
                {"kind", net::name_of(metric.kind)},
                {"help", metric.help},
                {"value", metric.value}};
    if (metric.kind == lock::MetricKind::histogram) one["buckets"] = metric.buckets;
    out += json_line(one);
  }
  return out;
}

std::string json_of(const lock::NameView& view, const std::string& shown_name) {
  return json_line(net::json_of(view, shown_name));
}

std::string json_of(const lock::AuditEntry& entry, const std::string& shown_name) {
  return json_line({{"name", shown_name},
                    {"number", entry.number},
                    {"what", entry.what},
                    {"token", entry.token ? json(entry.token.value) : json()},
                    {"who", entry.who},
                    {"why", entry.why},
                    {"account", entry.by.empty() ? json() : json(entry.by)},
                    {"age_ms", entry.age.count()}});
}

std::string json_of(const lock::PolicyView& policy) {
  const auto bound = [](const std::optional<std::uint64_t>& most) { return most ? json(*most) : json(); };
  auto rules = json::array(), keys = json::array(), quotas = json::array();
  for (const auto& [who, names] : policy.rules) {
    for (const auto& [pattern, rights] : names) {
      auto words = json::array();
      for (std::uint8_t i = 1; i <= lock::kRightMax; ++i) {
        const auto right = static_cast<lock::Right>(i);
        if (rights.has(right)) words.push_back(lock::name_of(right));
      }
      rules.push_back({{"who", who}, {"names", pattern}, {"rights", words}});
    }
  }
  for (const auto& key : policy.keys) {
    keys.push_back({{"number", key.number},
                    {"account", key.account},
                    {"note", key.note},
                    {"age_ms", key.age.count()},
                    {"left_ms", key.left ? json(key.left->count()) : json()}});
  }
  for (const auto& [names, its] : policy.quotas) {
    const auto& [quota, usage] = its;
    quotas.push_back({{"names", names},
                      {"locks", bound(quota.locks)},
                      {"waiters", bound(quota.waiters)},
                      {"records", bound(quota.records)},
                      {"bytes", bound(quota.bytes)},
                      {"requests", bound(quota.requests)},
                      {"used",
                       {{"locks", usage.locks},
                        {"waiters", usage.waiters},
                        {"records", usage.records},
                        {"bytes", usage.bytes}}}});
  }
  return json_line({{"account", policy.account.empty() ? json() : json(policy.account)},
                    {"open", policy.is_open},
                    {"whole", policy.is_whole},
                    {"rules", rules},
                    {"groups", policy.groups},
                    {"keys", keys},
                    {"quotas", quotas}});
}

std::string json_of(const lock::Change& change, const std::string& shown_name) {
  return json_line(net::json_of(change, shown_name));
}

std::string json_of(const lock::KeyView& view, const std::string& shown_key) {
  return json_line(net::json_of(view, shown_key));
}

std::string json_of_key(const lock::Change& change, const std::string& shown_key) {
  return json_line(net::json_of_key(change, shown_key));
}

std::string json_of_reset(std::uint64_t index, const lock::NameView& view, const std::string& shown_name) {
  return json_line({{"index", index}, {"name", shown_name}, {"view", net::json_of(view, shown_name)}});
}

std::string json_of(const ServerHealth& server) {
  json out = {{"endpoint", server.endpoint}, {"reachable", server.health.has_value()}};
  if (!server.health) {
    out["problem"] = server.problem;
    return json_line(out);
  }
  out.update(net::json_of(*server.health));
  return json_line(out);
}

std::string json_object(const std::map<std::string, Field>& fields) {
  return json_object(fields, {}, {});
}

std::string json_object(const std::map<std::string, Field>& fields, const std::vector<std::string>& names,
                        const std::map<std::string, std::uint32_t>& slots) {
  json out = json::object();
  for (const auto& [name, field] : fields)
    base::visit([&, &key = name](const auto& value) { out[key] = value; }, field);
  if (!names.empty()) out["names"] = names;
  if (!slots.empty()) out["slots"] = slots;
  return json_line(out);
}

}  // namespace lockctl
