// Routes for jobs that run once. The first caller runs the job, and the others receive its outcome. The
// runner counts as alive for as long as its session.
#include <chrono>
#include <nlohmann/json.hpp>

#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/schedule/periods.hpp"

namespace http {

namespace {

using nlohmann::json;

// A period's outcome is kept this long, so that it can be read after the next period has begun.
constexpr int kKeptForPeriods = 2;
constexpr const char* kUnlistedJob =
    "the job is not in the list of jobs; the limit of jobs or a quota of records may have been reached";

struct OnceRequest : lock::Once {
  std::string warning;
  std::optional<client::Schedule> schedule;
  base::Duration timeout = kReplyTimeout;
  bool catches_up = false, has_zone = false;
  bool has_default_keep = true, has_default_attempts = true;
  // Nothing renews a lease that the caller has not stated, so the run gets the longest that a session has.
  std::optional<lock::Millis> default_lease;
  // These are requested one by one, oldest first, to catch up on a job that is not listed.
  std::vector<lock::Period> unclaimed_periods;
};

lock::Millis keep_of(const lock::Period& period) {
  return std::min(kKeptForPeriods * lock::Millis(period.ends - period.begins), lock::Limits{}.record_ttl_max);
}

void set_schedule(OnceRequest& request, const client::Schedule& schedule, std::optional<lock::Millis> grace) {
  request.period = schedule.period_at(request.called_at / 1000);
  request.keep = keep_of(*request.period);
  request.claim = client::claim_of(schedule, *request.period, request.catches_up, grace);
  request.schedule = schedule;
}

// The default zone of a new job is UTC, because the server's zone says nothing about the client's.
void take_period(Fields& fields, Exchange& exchange, OnceRequest& request) {
  const auto every = fields.text("every");
  const auto zone_name = fields.text("zone");
  const auto grace = fields.duration("grace");
  const bool catches_up = fields.flag("catch_up");
  if (!every && zone_name) fields.refuse("field 'zone' requires the field 'every'");
  if (!every && (grace || catches_up))
    fields.refuse("fields 'grace' and 'catch_up' require the field 'every'");
  if (!every) return;
  const auto zone = exchange.find_zone(zone_name.value_or("UTC"));
  if (!zone) return fields.refuse("invalid field 'zone': " + zone.error());
  const auto schedule = client::Schedule::parse(*every, zone.value());
  if (!schedule) return fields.refuse("invalid field 'every': " + schedule.error());
  if (schedule->is_length() && zone_name)
    request.warning = "field 'zone' has no effect: periods of a fixed length are counted in UTC";
  request.called_at = std::chrono::floor<lock::Millis>(exchange.loop().wall_time()).count();
  request.catches_up = catches_up;
  request.has_zone = zone_name.has_value();
  set_schedule(request, schedule.value(), grace);
}

OnceRequest once_of(Fields& fields, const std::string& name, Exchange& exchange) {
  OnceRequest request;
  request.name = name;
  take_period(fields, exchange, request);
  if (const auto keep = fields.duration("keep")) {
    if (request.period)
      fields.refuse("fields 'keep' and 'every' cannot be combined: the period sets the retention");
    request.keep = *keep;
    request.has_default_keep = false;
  }
  if (const auto retries = fields.number("retries")) {
    request.attempts = static_cast<std::uint32_t>(std::min<std::uint64_t>(*retries, 1'000'000)) + 1;
    request.has_default_attempts = false;
  }
  const auto retry_delay = fields.duration("retry_delay");
  request.retry_delay = retry_delay.value_or(lock::Millis(0));
  const auto on_fail = fields.text("on_fail").value_or(retry_delay ? "next" : "replay");
  if (on_fail != "replay" && on_fail != "next") fields.refuse("field 'on_fail' must be replay or next");
  request.on_fail = on_fail == "next" ? lock::OnFail::next : lock::OnFail::replay;
  request.input = fields.text("input").value_or("");
  request.note = fields.text("note").value_or("");
  request.max_hold = fields.duration("max_hold");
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
    json body{{"run", true},
              {"token", grant.granted.token.value},
              {"attempt", grant.granted.attempt},
              {"session", grant.entry.session.value},
              {"left_ms", left_ms(exchange, confirmed.deadline)}};
    if (grant.granted.period) body["period_begins_ms"] = grant.granted.period->begins;
    exchange->respond(with_warning(std::move(body), warning));
  });
}

// Without a claim, only the record says which period was granted. A retry of the request may have asked for
// another one.
void on_unclaimed_run_granted(const ExchangePtr& exchange, holder::Grant grant, const OnceRequest& request) {
  const lock::Query read = lock::GetStatus{request.name};
  exchange->call(read, kReplyTimeout, [=, warning = request.warning](const client::Finished& its) mutable {
    const auto* view = holder::reply_as<lock::NameView>(its.outcome);
    if (view == nullptr) return exchange->respond(problem_of(its.outcome));
    if (const auto period = client::recorded_period(view)) grant.granted.period = lock::span_of(*period);
    on_run_granted(exchange, grant, warning);
  });
}

// Returns false if no period is left.
bool take_unclaimed_period(OnceRequest& request) {
  auto& periods = request.unclaimed_periods;
  if (periods.empty()) return false;
  periods.front().schedule = request.period->schedule;
  request.period = std::move(periods.front());
  periods.erase(periods.begin());
  return true;
}

// Returns false if the request cannot be repeated without its claim.
bool drop_claim(OnceRequest& request, const lock::Refused* refused) {
  if (!request.claim || !client::lacks_period_state(refused)) return false;
  if (request.catches_up && !take_unclaimed_period(request)) return false;
  request.claim.reset();
  request.keep = keep_of(*request.period);
  return true;
}

// Returns false unless a limit of the cluster has refused a default that can yield to it.
bool fit_defaults(OnceRequest& request, const client::Finished& finished) {
  const auto attempts = nearest_allowed(request.attempts, finished, lock::Code::bad_attempts);
  if (attempts && request.has_default_attempts) {
    request.attempts = static_cast<std::uint32_t>(*attempts);
    return true;
  }
  const auto keep = nearest_allowed(request.keep.count(), finished, lock::Code::bad_keep);
  if (!keep || !request.has_default_keep) return false;
  // Without a claim, only the record prevents a second run in the period.
  if (request.period && !request.claim && *keep < request.period->ends - request.period->begins) return false;
  request.keep = lock::Millis(*keep);
  return true;
}

json outcome_of(const lock::OnceEnded& ended) {
  return {{"run", false},           {"state", ended.state},
          {"code", ended.code},     {"output", std::string(ended.output.view())},
          {"cut", ended.cut},       {"attempt", ended.attempt},
          {"runner", ended.runner}, {"index", ended.revision.value}};
}

// Returns false unless a lowered `ttl_max` has refused the default lease.
bool fit_lease(Exchange& exchange, OnceRequest& request, const client::Finished& finished) {
  if (!request.default_lease) return false;
  const auto allowed = nearest_allowed(request.default_lease->count(), finished, lock::Code::bad_session_ttl);
  if (allowed) exchange.set_session_ttl(request.default_lease.emplace(*allowed));
  return allowed.has_value();
}

void read_job_and_send(const ExchangePtr& exchange, OnceRequest request, bool may_repeat);

// `may_repeat` is for a caller that has raced the job's first one, which has another zone or spelling.
void send_once(const ExchangePtr& exchange, OnceRequest request, bool may_repeat) {
  const lock::Operation operation = lock::Once(request);
  const auto timeout = request.timeout;
  exchange->call(operation, timeout, [=, request = std::move(request)](const client::Finished& its) mutable {
    const bool is_unclaimed_catch_up = request.catches_up && !request.claim;
    if (const auto* ended = holder::reply_as<lock::OnceEnded>(its.outcome)) {
      if (is_unclaimed_catch_up && take_unclaimed_period(request))
        return send_once(exchange, std::move(request), false);
      const auto warning = ended->warning.size() != 0 ? std::string(ended->warning.view()) : request.warning;
      return exchange->respond(with_warning(outcome_of(*ended), warning));
    }
    if (holder::reply_as<lock::Granted>(its.outcome)) {
      const auto grant = holder::Grant::of(operation, its);
      if (is_unclaimed_catch_up) return on_unclaimed_run_granted(exchange, grant, request);
      return on_run_granted(exchange, grant, request.warning);
    }
    const auto* refused = holder::reply_as<lock::Refused>(its.outcome);
    if (refused && refused->code == lock::Code::job_paused)
      return exchange->respond(
          with_warning(outcome_of({"paused", 0, {}, false, 0, {}, {}}), request.warning));
    if (refused && refused->code == lock::Code::once_option_differs && may_repeat)
      return read_job_and_send(exchange, std::move(request), false);
    if (!fit_defaults(request, its) && !fit_lease(*exchange, request, its) && !drop_claim(request, refused))
      return exchange->respond(unless_acquired(exchange, its));
    send_once(exchange, std::move(request), may_repeat);
  });
}

// An account may be allowed to run a job that it may not see, so a refusal of the read is ignored.
void read_job_and_send(const ExchangePtr& exchange, OnceRequest request, bool may_repeat) {
  const lock::Query read = lock::GetStatus{request.name};
  exchange->call(read, kReplyTimeout, [=, request = std::move(request)](const client::Finished& its) mutable {
    if (!holder::has_reply(its.outcome)) return exchange->respond(problem_of(its.outcome));
    const auto find_zone = [&](const std::string& name) { return exchange->find_zone(name); };
    const auto* view = holder::reply_as<lock::NameView>(its.outcome);
    const auto schedule = client::in_zone_of_job(*request.schedule, request.has_zone, view,
                                                 request.called_at / 1000, find_zone);
    if (schedule.text() != request.schedule->text())
      set_schedule(request, schedule, request.claim ? request.claim->grace : std::nullopt);
    request.period->schedule = client::agreed_text(*request.schedule, view, find_zone);
    if (request.catches_up && request.claim && view != nullptr && !view->job) {
      const auto last = client::recorded_period(view);
      request.unclaimed_periods =
          client::wanted_periods(*request.schedule, request.called_at / 1000, last, /*catch_up=*/true)
              .periods;
    }
    send_once(exchange, std::move(request), may_repeat);
  });
}

void start_once(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  auto request = once_of(fields, name, *exchange);
  const auto lease = fields.duration("lease");
  if (!lease) request.default_lease = lock::Limits().ttl_max;
  exchange->set_session_ttl(lease.value_or(lock::Limits().ttl_max));
  const auto wait = wait_of(fields).value_or(lock::Millis(0));
  if (!accept_request(exchange, fields)) return;
  request.wait = wait > lock::Millis(0);
  if (request.wait) request.timeout = wait;
  if (request.schedule) return read_job_and_send(exchange, std::move(request), true);
  send_once(exchange, std::move(request), false);
}

void finish_once(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::FinishOnce outcome;
  outcome.name = name;
  outcome.token = token_of(fields);
  outcome.code = fields.integer("code").value_or(0);
  outcome.output = base::Bytes(fields.text("output").value_or(""));
  outcome.cut = fields.flag("cut");
  const auto errors = fields.text("stderr").value_or("");
  outcome.error_output = errors.substr(errors.size() - std::min(errors.size(), lock::kErrorOutputBytes));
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
