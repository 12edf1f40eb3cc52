// Read-only routes that describe the cluster, its groups, its audit trail, a hold and the caller.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "core/api/refusal.hpp"
#include "core/holder/stored_origin.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/render/field_json.hpp"
#include "net/http/paging.hpp"
#include "net/http/routes.hpp"
#include "net/http/service_loop.hpp"

namespace net::http {

namespace {

using nlohmann::json;
using render::Show;

std::int64_t wall_time_ms(const ExchangePtr& exchange) {
  return std::chrono::floor<lock::Millis>(exchange->loop().wall_time()).count();
}

bool accept_without_fields(const ExchangePtr& exchange) {
  ::http::Fields fields(exchange->target(), exchange->request().body);
  return accept_request(exchange, fields);
}

// Responds with the JSON that `to_json` makes of a reply of that type, or with the error.
template <class Reply>
void respond_with_json(const ExchangePtr& exchange, client::Question request,
                       std::function<json(const Reply&)> to_json) {
  call_and_respond(exchange, std::move(request), ::http::kReplyTimeout,
                   [to_json = std::move(to_json)](const lock::Reply& reply, const client::Finished&) {
                     const auto* expected = base::get_if<Reply>(&reply);
                     return expected ? std::optional(::http::json_response(to_json(*expected)))
                                     : std::nullopt;
                   });
}

void describe_cluster(const ExchangePtr& exchange, const std::string&) {
  if (!accept_without_fields(exchange)) return;
  const auto* loop = ServiceLoop::of(*exchange);
  const auto settings = loop ? loop->console() : ConsoleSettings();
  respond_with_json<lock::Health>(
      exchange, lock::Query(lock::GetHealth{}), [exchange, settings](const lock::Health& health) -> json {
        return {{"name", settings.cluster_name.empty() ? json() : json(settings.cluster_name)},
                {"consoles", settings.urls.empty() ? health.consoles : settings.urls},
                {"time_ms", wall_time_ms(exchange)}};
      });
}

void describe_caller(const ExchangePtr& exchange, const std::string&) {
  if (!accept_without_fields(exchange)) return;
  respond_with_json<lock::PolicyView>(
      exchange, lock::Query(lock::GetPolicy{}), [](const lock::PolicyView& policy) -> json {
        std::set<std::string> patterns, writable, breakable;
        // Anyone but an administrator receives only the rules that apply to it.
        for (const auto& [who, rules] : policy.rules) {
          for (const auto& [pattern, rights] : rules) {
            patterns.insert(pattern);
            if (rights.allow(lock::Right::write)) writable.insert(pattern);
            if (rights.allow(lock::Right::break_holds)) breakable.insert(pattern);
          }
        }
        if (policy.is_open || policy.is_whole) patterns = writable = breakable = {"*"};
        return {{"account", policy.account.empty() ? json() : json(policy.account)},
                {"names", patterns},
                {"writable", writable},
                {"breakable", breakable}};
      });
}

void describe_hold(const ExchangePtr& exchange, const std::string& name) {
  ::http::Fields fields(exchange->target(), exchange->request().body);
  const auto token = token_of(fields);
  if (!accept_request(exchange, fields)) return;
  respond_with_json<lock::EntryList>(
      exchange, lock::Query(lock::GetEntries{name, token}), [](const lock::EntryList& list) -> json {
        const auto is_renewed = [](const lock::ListedEntry& entry) {
          return !entry.is_detached || holder::StoredOrigin::is_renewed(entry.origin);
        };
        // Only the entries of `lockctl flock FD`, which a process renews, are not listed.
        return {{"auto_renewed", list.entries.empty() || std::ranges::any_of(list.entries, is_renewed)}};
      });
}

void list_groups(const ExchangePtr& exchange, const std::string&) {
  if (!accept_without_fields(exchange)) return;
  respond_with_json<lock::Groups>(exchange, lock::Query(lock::GetGroups{}), [](const lock::Groups& all) {
    json out = {{"groups", json::array()}, {"moves", json::array()}};
    for (const auto& group : all.groups)
      out["groups"].push_back(render::json_of_fields(group, {{"id", Show::always, "group"}}));
    for (const auto& move : all.moves)
      out["moves"].push_back(render::json_of_fields(move, {{"id", Show::always, "move"}}));
    return out;
  });
}

json json_of_entry(const lock::AuditEntry& entry, const std::string& name, std::int64_t now_ms) {
  json out = render::json_of_fields(entry, {{"token", Show::null_if_default},
                                            {"by", Show::null_if_default, "account"},
                                            {"is_unannounced", Show::never}});
  if (entry.name.empty()) out["name"] = name;
  if (entry.what == "refused") out["why"] = lock::from_released_text(entry.why).text();
  out["time_ms"] = now_ms - entry.age.count();
  return out;
}

void list_audit_entries(const ExchangePtr& exchange, const std::string&) {
  ::http::Fields fields(exchange->target(), exchange->request().body);
  lock::GetAudit query{fields.text("name").value_or(""), fields.number("before").value_or(0)};
  query.accepts_part = true;
  const auto limit = row_limit_of(fields);
  if (!accept_request(exchange, fields)) return;
  respond_with_json<lock::AuditTrail>(
      exchange, lock::Query(query),
      [exchange, limit, name = query.name](const lock::AuditTrail& trail) -> json {
        auto entries = json::array();
        std::uint64_t last = 0;
        for (const auto& entry : trail.entries) {
          // Entries of several groups can have one number, and `before` cannot continue between them.
          if (entries.size() >= limit && entry.number != last) break;
          entries.push_back(json_of_entry(entry, name, wall_time_ms(exchange)));
          last = entry.number;
        }
        return {{"entries", entries},
                {"more", trail.more || entries.size() < trail.entries.size()},
                {"missing_groups", json_of_groups(trail.missing)}};
      });
}

// The cluster decides whether the caller may read metrics.
void list_recent_metrics(const ExchangePtr& exchange, const std::string&) {
  if (!accept_without_fields(exchange)) return;
  respond_with_json<lock::Metrics>(
      exchange, lock::Admin(lock::GetMetrics{}), [exchange](const lock::Metrics&) {
        const auto* loop = ServiceLoop::of(*exchange);
        const auto now = exchange->loop().now();
        return loop ? loop->history().to_json(now) : MetricHistory().to_json(now);
      });
}

constexpr Route kInspectionRoutes[] = {
    {"GET", "/v1/cluster", describe_cluster},    {"GET", "/v1/caller", describe_caller},
    {"GET", "/v1/groups", list_groups},          {"GET", "/v1/audit", list_audit_entries},
    {"GET", "/v1/metrics", list_recent_metrics}, {"GET", "/v1/holds/*", describe_hold},
};

}  // namespace

std::span<const Route> inspection_routes() {
  return kInspectionRoutes;
}

}  // namespace net::http
