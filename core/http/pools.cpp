// Routes for pools with members.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "core/http/listings.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"

namespace http {

namespace {

// Consumes the field `labels`, an array of texts such as "gpu=a100" and "linux".
std::optional<lock::Labels> labels_of(Fields& fields) {
  const auto texts = fields.texts("labels");
  if (!texts) return std::nullopt;
  lock::Labels labels;
  for (const auto& text : *texts) {
    const auto equals = text.find('=');
    const auto value = equals == std::string::npos ? "" : text.substr(equals + 1);
    if (!labels.emplace(text.substr(0, equals), value).second)
      fields.refuse("field 'labels' has the same key twice; give each key once");
  }
  return labels;
}

lock::PoolAction action_of(Fields& fields) {
  const auto action = fields.text("action").value_or("");
  if (action == "remove") return lock::PoolAction::remove;
  if (action == "drain") return lock::PoolAction::drain;
  if (action == "enable") return lock::PoolAction::enable;
  if (action != "add") fields.refuse("field 'action' must be add, remove, drain or enable");
  return lock::PoolAction::add;
}

void list_members(const ExchangePtr& exchange, const std::string& pool) {
  Fields fields(exchange->target(), exchange->request().body);
  respond_with_listing(exchange, fields, {{}, {}, false, lock::NameKind::members, pool});
}

void change_pool(const ExchangePtr& exchange, const std::string& pool) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::ChangePool request{pool, action_of(fields)};
  request.members = fields.texts("members").value_or(std::vector<std::string>());
  request.labels = labels_of(fields);
  request.note = fields.text("note").value_or("");
  if (request.labels && request.action != lock::PoolAction::add)
    fields.refuse("field 'labels' is only for the action add");
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Operation(std::move(request)), kReplyTimeout,
                   [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* updated = base::get_if<lock::Updated>(&reply);
                     if (!updated) return std::nullopt;
                     return json_response({{"changed", updated->count}});
                   });
}

void acquire_members(const ExchangePtr& exchange, const std::string& pool) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::Acquire request;
  request.locks = {{pool}};
  request.any =
      static_cast<std::uint32_t>(std::min<std::uint64_t>(fields.number("count").value_or(1), UINT32_MAX));
  request.members = lock::MemberChoice{labels_of(fields).value_or(lock::Labels()), fields.flag("even")};
  acquire_and_respond(exchange, fields, std::move(request));
}

constexpr Route kPoolRoutes[] = {
    {"GET", "/v1/pools", list_members},
    {"GET", "/v1/pools/*", list_members},
    {"POST", "/v1/pools/*", acquire_members},
    {"PATCH", "/v1/pools/*", change_pool},
};

}  // namespace

std::span<const Route> pool_routes() {
  return kPoolRoutes;
}

}  // namespace http
