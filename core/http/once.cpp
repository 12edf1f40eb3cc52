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
constexpr const char* kUnlistedJob =
    "the job is not in the list of jobs; the limit of jobs or a quota of records may have been reached";

struct OnceRequest : lock::Once {
  std::string warning;
};

// The default zone is UTC, because the server's zone says nothing about the client's.
void take_period(Fields& fields, Exchange& exchange, OnceRequest& request) {
  const auto every = fields.text("every");
  const auto zone_name = fields.text("zone");
  if (!every && zone_name) fields.refuse("field 'zone' requires the field 'every'");
  if (!every) return;
  const auto zone = exchange.find_zone(zone_name.value_or("UTC"));
  if (!zone) return fields.refuse("invalid field 'zone': " + zone.error());
  const auto schedule = client::Schedule::parse(*every, zone.value());
  if (!schedule) return fields.refuse("invalid field 'every': " + schedule.error());
  if (schedule->is_length() && zone_name)
    request.warning = "field 'zone' has no effect: periods of a fixed length are counted in UTC";
  request.called_at = std::chrono::floor<lock::Millis>(exchange.loop().wall_time()).count();
  request.period = schedule->period_at(request.called_at / 1000);
  const lock::Millis length(request.period->ends - request.period->begins);
  request.keep = std::min(kKeptForPeriods * length, lock::Limits{}.record_ttl_max);
}

OnceRequest once_of(Fields& fields, const std::string& name, Exchange& exchange) {
  OnceRequest request;
  request.name = name;
  take_period(fields, exchange, request);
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

Response with_warning(json body, const std::string& warning) {
  if (!warning.empty()) body["warning"] = warning;
  return json_response(body);
}

void on_run_granted(const ExchangePtr& exchange, const holder::Grant& grant, const std::string& warning) {
  exchange->confirm(grant, kReplyTimeout, [exchange, grant, warning](const holder::Confirmed& confirmed) {
    if (confirmed.kind != holder::Confirmed::Kind::valid) return exchange->respond(unless_valid(confirmed));
    // If the client has disconnected, the run ends with the session, and the next caller gets it.
    if (!exchange->is_disconnected()) exchange->keep_session();
    exchange->respond(with_warning({{"run", true},
                                    {"token", grant.granted.token.value},
                                    {"attempt", grant.granted.attempt},
                                    {"session", grant.entry.session.value},
                                    {"left_ms", left_ms(exchange, confirmed.deadline)}},
                                   warning));
  });
}

json outcome_of(const lock::OnceEnded& ended) {
  return {{"run", false},           {"state", ended.state},
          {"code", ended.code},     {"output", std::string(ended.output.view())},
          {"cut", ended.cut},       {"attempt", ended.attempt},
          {"runner", ended.runner}, {"index", ended.revision.value}};
}

void start_once(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  auto request = once_of(fields, name, *exchange);
  exchange->set_session_ttl(fields.duration("lease").value_or(kRunnersLease));
  const auto wait = wait_of(fields).value_or(lock::Millis(0));
  if (!accept_request(exchange, fields)) return;
  request.wait = wait > lock::Millis(0);
  const auto timeout = request.wait ? base::Duration(wait) : kReplyTimeout;
  const lock::Operation operation = lock::Once(request);
  exchange->call(operation, timeout,
                 [exchange, operation, warning = request.warning](const client::Finished& its) {
                   if (const auto* ended = holder::reply_as<lock::OnceEnded>(its.outcome))
                     return exchange->respond(with_warning(outcome_of(*ended), warning));
                   if (!holder::reply_as<lock::Granted>(its.outcome))
                     return exchange->respond(unless_acquired(exchange, its));
                   on_run_granted(exchange, holder::Grant::of(operation, its), warning);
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
                     return with_warning({{"state", finished->state}, {"index", finished->revision.value}},
                                         finished->is_unlisted ? kUnlistedJob : "");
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
