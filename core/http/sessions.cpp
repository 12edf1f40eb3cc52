// Routes for sessions. In a session a repeated request is applied once, and a `once` run lasts as long as its
// session.
#include <nlohmann/json.hpp>

#include "core/base/parse_integer.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"

namespace http {

namespace {

using nlohmann::json;

constexpr lock::Millis kSessionLease = std::chrono::seconds(60);

json session_left_ms(const ExchangePtr& exchange) {
  return left_ms(exchange, exchange->client().session_deadline());
}

void open_session(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  exchange->set_session_ttl(fields.duration("lease").value_or(kSessionLease));
  if (const auto status = fields.check(); !status)
    return exchange->respond(problem(ErrorCode::malformed, status.error()));
  exchange->keep_session();
  call_and_respond(
      exchange, client::RenewSession{}, kReplyTimeout,
      [exchange](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        const auto* opened = base::get_if<lock::SessionOpened>(&reply);
        if (!opened) return std::nullopt;
        return json_response({{"session", opened->session.value}, {"left_ms", session_left_ms(exchange)}});
      });
}

// Returns false after responding with an error.
bool resume_session(const ExchangePtr& exchange, const std::string& name) {
  const auto number = base::parse_integer<std::uint64_t>(name);
  Fields fields(exchange->target(), exchange->request().body);
  if (!number) fields.refuse("invalid session id in the path; use the id returned by POST /v1/sessions");
  if (const auto status = fields.check(); !status) {
    exchange->respond(problem(ErrorCode::malformed, status.error()));
    return false;
  }
  exchange->resume({lock::SessionId(*number), lock::Sequence(1)});
  return true;
}

void renew_session(const ExchangePtr& exchange, const std::string& name) {
  if (!resume_session(exchange, name)) return;
  call_and_respond(exchange, client::RenewSession{}, kReplyTimeout,
                   [exchange](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* kept = base::get_if<lock::KeptAlive>(&reply);
                     if (!kept) return std::nullopt;
                     auto lost = json::array();
                     for (const auto& [token, why] : kept->taken)
                       lost.push_back({{"token", token.value}, {"why", why}});
                     return json_response({{"left_ms", session_left_ms(exchange)}, {"lost", lost}});
                   });
}

void close_session(const ExchangePtr& exchange, const std::string& name) {
  if (!resume_session(exchange, name)) return;
  call_and_respond(exchange, client::CloseSession{}, kReplyTimeout,
                   [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     if (!base::holds_alternative<lock::SessionClosed>(reply)) return std::nullopt;
                     return json_response(json::object());
                   });
}

constexpr Route kSessionRoutes[] = {
    {"POST", "/v1/sessions", open_session},
    {"PUT", "/v1/sessions/*", renew_session},
    {"DELETE", "/v1/sessions/*", close_session},
};

}  // namespace

std::span<const Route> session_routes() {
  return kSessionRoutes;
}

}  // namespace http
