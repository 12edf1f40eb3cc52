// Routes for jobs that run once. The first caller runs the job, and the others receive its outcome. The
// runner counts as alive for as long as its session.
#include <chrono>
#include <nlohmann/json.hpp>

#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/schedule/schedule.hpp"

namespace http {

namespace {

using nlohmann::json;

constexpr lock::Millis kRunnersLease = std::chrono::seconds(60);
// A period's outcome is kept this long, so that it can be read after the next period has begun.
constexpr int kKeptForPeriods = 2;

// Periods use UTC, because the server's zone says nothing about the client's.
void take_period(Fields& fields, std::chrono::nanoseconds wall_time, lock::Once& request) {
  const auto every = fields.text("every");
  if (!every) return;
  const auto schedule = client::Schedule::parse(*every, {"UTC", [](client::WallSeconds) { return 0; }});
  if (!schedule) return fields.refuse("invalid field 'every': " + schedule.error());
  request.period = schedule->period_at(std::chrono::floor<std::chrono::seconds>(wall_time).count());
  const lock::Millis length(request.period->ends - request.period->begins);
  request.keep = std::min(kKeptForPeriods * length, lock::Limits{}.record_ttl_max);
}

lock::Once once_of(Fields& fields, const std::string& name, std::chrono::nanoseconds wall_time) {
  lock::Once request;
  request.name = name;
  take_period(fields, wall_time, request);
  if (const auto keep = fields.duration("keep")) {
    if (request.period)
      fields.refuse("fields 'keep' and 'every' cannot be combined: the period sets the retention");
    request.keep = *keep;
  }
  if (const auto retries = fields.number("retries"))
    request.attempts = static_cast<std::uint32_t>(std::min<std::uint64_t>(*retries, 1'000'000)) + 1;
  const auto on_fail = fields.text("on_fail").value_or("replay");
  if (on_fail != "replay" && on_fail != "next") fields.refuse("field 'on_fail' must be replay or next");
  request.on_fail = on_fail == "next" ? lock::OnFail::next : lock::OnFail::replay;
  request.input = fields.text("input").value_or("");
  request.note = fields.text("note").value_or("");
  return request;
}

Response run_of(const ExchangePtr& exchange, const lock::Granted& granted) {
  return json_response({{"run", true},
                        {"token", granted.token.value},
                        {"attempt", granted.attempt},
                        {"session", exchange->client().session().value_or(lock::SessionId()).value},
                        {"left_ms", left_ms(exchange, exchange->client().hold_deadline(granted.token, {}))}});
}

Response outcome_of(const lock::OnceEnded& ended) {
  return json_response({{"run", false},
                        {"state", ended.state},
                        {"code", ended.code},
                        {"output", std::string(ended.output.view())},
                        {"cut", ended.cut},
                        {"attempt", ended.attempt},
                        {"runner", ended.runner},
                        {"index", ended.revision.value}});
}

void start_once(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  auto request = once_of(fields, name, exchange->loop().wall_time());
  exchange->set_session_ttl(fields.duration("lease").value_or(kRunnersLease));
  const auto wait = wait_of(fields).value_or(lock::Millis(0));
  if (!accept_request(exchange, fields)) return;
  request.wait = wait > lock::Millis(0);
  const auto timeout = request.wait ? base::Duration(wait) : kReplyTimeout;
  exchange->call(lock::Operation(std::move(request)), timeout, [exchange](const client::Finished& finished) {
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    if (const auto* ended = reply ? base::get_if<lock::OnceEnded>(reply) : nullptr)
      return exchange->respond(outcome_of(*ended));
    const auto* granted = reply ? base::get_if<lock::Granted>(reply) : nullptr;
    if (!granted) return exchange->respond(unless_acquired(exchange, finished));
    // If the client has disconnected, the run ends with the session, and the next caller gets it.
    if (!exchange->is_disconnected()) exchange->keep_session();
    exchange->respond(run_of(exchange, *granted));
  });
}

void finish_once(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::FinishOnce outcome;
  outcome.name = name;
  outcome.token = token_of(fields);
  outcome.code = fields.integer("code").value_or(0);
  outcome.output = base::Bytes(fields.text("output").value_or(""));
  outcome.cut = fields.flag("cut");
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Operation(std::move(outcome)), kReplyTimeout,
                   [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* finished = base::get_if<lock::OnceFinished>(&reply);
                     if (!finished) return std::nullopt;
                     return json_response({{"state", finished->state}, {"index", finished->revision.value}});
                   });
}

constexpr Route kOnceRoutes[] = {
    {"POST", "/v1/once/*", start_once},
    {"PUT", "/v1/once/*", finish_once},
};

}  // namespace

std::span<const Route> once_routes() {
  return kOnceRoutes;
}

}  // namespace http
