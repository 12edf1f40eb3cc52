#include "net/http/responses.hpp"

#include <nlohmann/json.hpp>

#include "core/api/refusal_class.hpp"
#include "core/base/overload.hpp"
#include "core/client/acquire_result.hpp"
#include "net/render/key_json.hpp"
#include "net/render/reply_json.hpp"
#include "net/tls/redact.hpp"

namespace net::http {

using nlohmann::json;

Response json_response(const json& body, unsigned status) {
  return {.status = status, .type = "application/json", .body = json_line(body)};
}

Response problem(unsigned status, const std::string& code, const std::string& message) {
  auto response = json_response({{"code", code}, {"message", redact(message)}}, status);
  if (status == 401) response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

namespace {

Response response_to(const lock::Refused& refused) {
  const auto& its = lock::class_of(refused);
  // An HTTP client cannot acknowledge replies, so it gets other advice.
  const auto message = its.kind == lock::RefusalKind::session_full
                           ? "this session has answered all the requests that it can: open another"
                           : redact(refused.text());
  auto response = json_response(
      {{"code", its.http_code}, {"message", message}, {"refusal", name_of(refused.code)}}, its.http_status);
  if (its.http_status == 401) response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

Response cycle_of(const lock::Deadlock& deadlock) {
  auto cycle = json::array();
  for (const auto& [who, waits_for] : deadlock.cycle)
    cycle.push_back({{"who", who}, {"waits_for", waits_for}});
  return json_response({{"code", "deadlock"}, {"message", "it would wait for itself"}, {"cycle", cycle}},
                       409);
}

Response unhoped(const lock::Reply& reply) {
  return base::visit(
      base::Overload{
          [](const lock::Refused& r) { return response_to(r); },
          [](const lock::Deadlock& r) { return cycle_of(r); },
          [](const lock::Held& r) {
            return json_response(
                {{"code", "held"},
                 {"message", r.holder.empty() ? client::Blocked::kMessage : "it is held by " + r.holder},
                 {"holder", r.holder},
                 {"held_for_ms", r.held_for.count()}},
                409);
          },
          [](const lock::Cancelled&) { return problem(409, "given_up", "this request was given up"); },
          [](const lock::Superseded& r) {
            return problem(409, "superseded", "a newer request took its place: " + r.by);
          },
          [](const lock::NotHeld&) {
            return problem(404, "not_held", "no hold of this name has this token, or not any more");
          },
          [](const lock::StaleToken&) {
            return problem(409, "stale_token", "this token does not hold the lock any more");
          },
          [](const lock::RevisionMismatch& r) {
            return json_response(
                {{"code", "changed"}, {"message", "the record has another index"}, {"index", r.actual.value}},
                412);
          },
          [](const lock::Conflict& r) {
            json conflict = {{"code", "conflict"},
                             {"message", "a key is not as the transaction says: nothing was written"},
                             {"index", r.actual.value}};
            add_bytes(conflict, "key", r.key);
            return json_response(conflict, 412);
          },
          [](const lock::SessionExpired&) {
            return problem(410, "session_expired", "this session is over, or was never yours");
          },
          // A server of another version might send a reply that does not fit the request.
          [](const auto&) { return problem(502, "unexpected", "the cluster has answered something else"); },
      },
      reply);
}

}  // namespace

Response problem_of(const client::Outcome& outcome) {
  return base::visit(
      base::Overload{
          [](const lock::Reply& reply) { return unhoped(reply); },
          [](const client::TimedOut& timed_out) {
            if (timed_out.why) return response_to(*timed_out.why);
            return problem(503, "unavailable",
                           "no majority of the servers answered in time; nothing was done");
          },
          [](const client::Unknown&) {
            return problem(504, "unknown",
                           "no majority of the servers answered in time: it was done, will be, or never is");
          },
      },
      outcome);
}

}  // namespace net::http
