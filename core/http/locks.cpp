// Routes for locks. A hold has its own lease, which outlives the connection and the session.
#include <nlohmann/json.hpp>

#include "core/http/listings.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"

namespace http {

namespace {

using nlohmann::json;

lock::Mode mode_of(Fields& fields) {
  const auto mode = fields.text("mode").value_or("");
  const auto limit = fields.number("limit");
  if (limit) {
    if (!mode.empty() && mode != "counted")
      fields.refuse("field 'limit' is only for counted locks; omit 'mode'");
    if (*limit > UINT32_MAX) fields.refuse("field 'limit' is too large");
    return lock::Counted{static_cast<std::uint32_t>(*limit)};
  }
  if (mode == "shared") return lock::Shared{};
  if (!mode.empty() && mode != "exclusive")
    fields.refuse("field 'mode' must be exclusive or shared; for a counted lock, set 'limit'");
  return lock::Exclusive{};
}

void acquire_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::Acquire request;
  const auto names =
      name.empty() ? fields.texts("names").value_or(std::vector<std::string>()) : std::vector{name};
  const auto mode = mode_of(fields);
  for (const auto& one : names) request.locks.push_back({one, mode});
  if (name.empty()) request.any = static_cast<std::uint32_t>(fields.number("any").value_or(0));
  acquire_and_respond(exchange, fields, std::move(request));
}

void renew_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const lock::Renew renewal{name, token_of(fields), fields.duration("lease").value_or(kLockLease)};
  if (!accept_request(exchange, fields)) return;
  call_and_respond(
      exchange, lock::Operation(renewal), kReplyTimeout,
      [exchange](const lock::Reply& reply, const client::Finished& finished) -> std::optional<Response> {
        if (!base::holds_alternative<lock::Renewed>(reply)) return std::nullopt;
        if (finished.holds_until <= exchange->loop().now() + holder::kLeastLeft)
          return unless_valid({holder::Confirmed::Kind::ended});
        return json_response({{"left_ms", left_ms(exchange, finished.holds_until)}});
      });
}

// With a reason, the request breaks another client's hold.
void release_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto token = token_of(fields);
  const auto reason = fields.text("reason");
  const bool at_once = fields.flag("now");
  if (at_once && !reason) fields.refuse("field 'now' is only for breaking a hold; add a 'reason'");
  if (!accept_request(exchange, fields)) return;
  const auto operation =
      reason ? lock::Operation(lock::Break{name, token, *reason, at_once})
             : lock::Operation(lock::Release{.name = name, .token = token, .reports_end = true});
  call_and_respond(exchange, operation, kReplyTimeout,
                   [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     if (base::holds_alternative<lock::Released>(reply)) return json_response(json::object());
                     const auto* broken = base::get_if<lock::Broken>(&reply);
                     if (!broken) return std::nullopt;
                     return json_response({{"blocked_for_ms", broken->blocked_for.count()}});
                   });
}

// With a token, the request checks whether that hold is still valid.
void read_lock(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto token = fields.number("token");
  if (!accept_request(exchange, fields)) return;
  const auto query =
      token ? lock::Query(lock::CheckHold{name, lock::Token(*token)}) : lock::Query(lock::GetStatus{name});
  call_and_respond(
      exchange, query, kReplyTimeout,
      [exchange](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        if (const auto* view = base::get_if<lock::NameView>(&reply))
          return json_response(json_of_name(exchange, *view));
        const auto* hold = base::get_if<lock::HoldStands>(&reply);
        return hold ? std::optional(json_response({{"left_ms", hold->left.count()}})) : std::nullopt;
      });
}

void list_locks(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  respond_with_listing(exchange, fields, {{}, {}, false, name_kind_of(fields)});
}

constexpr Route kLockRoutes[] = {
    {"GET", "/v1/locks", list_locks},   {"POST", "/v1/locks", acquire_lock},
    {"GET", "/v1/locks/*", read_lock},  {"POST", "/v1/locks/*", acquire_lock},
    {"PUT", "/v1/locks/*", renew_lock}, {"DELETE", "/v1/locks/*", release_lock},
};

}  // namespace

std::span<const Route> lock_routes() {
  return kLockRoutes;
}

}  // namespace http
