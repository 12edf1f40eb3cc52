#include "core/http/operations.hpp"

#include <nlohmann/json.hpp>

#include "core/base/parse_integer.hpp"
#include "core/base/random.hpp"
#include "core/client/acquire_result.hpp"
#include "core/http/responses.hpp"

namespace http {

using nlohmann::json;

lock::Sequence sequence_of(std::string_view key) {
  // Servers of every version must compute the same number, and a stream of base::Random never changes.
  const auto hash = base::Random(0, key).next();
  return lock::Sequence((hash >> 8 << 2) + 4);
}

namespace {

Response malformed(const std::string& why) {
  return problem(ErrorCode::malformed, why);
}

std::optional<std::uint64_t> parse_number(const std::string& text) {
  const auto number = base::parse_integer<std::uint64_t>(text);
  return number == 0u ? std::nullopt : number;
}

json grant_of(const lock::Granted& granted, const std::vector<std::string>& names, const json& left) {
  json body = {{"token", granted.token.value},
               {"names", granted.names.empty() ? names : granted.names},
               {"left_ms", left},
               {"entries", granted.entries}};
  if (!granted.slots.empty()) body["slots"] = granted.slots;
  return body;
}

// The client disconnected before the grant, so the lock is released before the session closes.
void leave(const ExchangePtr& exchange, lock::Sequence acquire) {
  exchange->undo(lock::Leave{acquire}, kReplyTimeout,
                 [exchange](const client::Finished&) { exchange->respond({}); });
}

void on_acquired(const ExchangePtr& exchange, const std::vector<std::string>& names,
                 const client::Finished& finished) {
  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
  if (const auto* granted = reply ? base::get_if<lock::Granted>(reply) : nullptr) {
    if (exchange->is_disconnected()) return leave(exchange, finished.sequence);
    return exchange->respond(
        json_response(grant_of(*granted, names, left_ms(exchange, finished.holds_until))));
  }
  exchange->respond(unless_acquired(exchange, finished));
}

}  // namespace

bool accept_request(const ExchangePtr& exchange, Fields& fields) {
  const auto refuse = [&](const std::string& why) {
    exchange->respond(malformed(why));
    return false;
  };
  if (const auto status = fields.check(); !status) return refuse(status.error());
  const auto& session = exchange->request().header("lockd-session");
  const auto& key = exchange->request().header("idempotency-key");
  if (session.empty()) {
    if (key.empty()) return true;
    return refuse(
        "header Idempotency-Key requires header Lockd-Session; open a session with POST /v1/sessions");
  }
  const auto id = parse_number(session);
  if (!id) return refuse("header Lockd-Session must be a session id returned by POST /v1/sessions");
  const auto& request = exchange->request();
  // The method and the path count, or a key that is reused for another request would get an unrelated reply.
  const auto whole = request.method + " " + exchange->target().path + " " +
                     (key.empty() ? std::to_string(exchange->loop().random_seed()) : key);
  exchange->resume({lock::SessionId(*id), sequence_of(whole)});
  return true;
}

lock::Token token_of(Fields& fields) {
  const auto token = fields.number("token");
  if (!token) fields.refuse("field 'token' is required; use the token that was returned with the lock");
  return lock::Token(token.value_or(0));
}

std::optional<lock::Millis> wait_of(Fields& fields) {
  const auto wait = fields.duration("wait");
  if (wait > std::chrono::hours(1))
    fields.refuse("field 'wait' must be at most 1h; repeat the request to wait longer");
  return wait;
}

Response unless_acquired(const ExchangePtr& exchange, const client::Finished& finished) {
  const auto result = client::interpret_acquire(finished.outcome, exchange->queued());
  const auto* expired = base::get_if<client::WaitExpired>(&result);
  return problem_of(expired && expired->held ? lock::Reply(*expired->held) : finished.outcome);
}

void acquire_and_respond(const ExchangePtr& exchange, Fields& fields, lock::Acquire request) {
  std::vector<std::string> names;
  for (const auto& wanted : request.locks) names.push_back(wanted.name);
  request.detached = fields.duration("lease").value_or(kLockLease);
  request.note = fields.text("note").value_or("");
  request.max_hold = fields.duration("max_hold");
  request.lock_delay = fields.duration("lock_delay").value_or(lock::Millis(0));
  const auto wait = wait_of(fields).value_or(lock::Millis(0));
  if (!accept_request(exchange, fields)) return;
  request.wait = wait > lock::Millis(0);
  const auto timeout = request.wait ? base::Duration(wait) : kReplyTimeout;
  exchange->call_in_any_session(
      lock::Operation(std::move(request)), timeout,
      [exchange, names](const client::Finished& finished) { on_acquired(exchange, names, finished); });
}

void call_and_respond(const ExchangePtr& exchange, client::Question request, base::Duration timeout,
                      ResponseBuilder build_response) {
  exchange->call_in_any_session(
      std::move(request), timeout,
      [exchange, build_response = std::move(build_response)](const client::Finished& finished) {
        const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
        auto response = reply ? build_response(*reply, finished) : std::nullopt;
        exchange->respond(response ? *response : problem_of(finished.outcome));
      });
}

json left_ms(const ExchangePtr& exchange, const std::optional<base::Instant>& until) {
  if (!until) return {};
  const auto left = std::chrono::floor<lock::Millis>(*until - exchange->loop().now());
  return std::max(left, lock::Millis(0)).count();
}

}  // namespace http
