// Routes for scheduled jobs. A job is created by its first run with a schedule.
#include <nlohmann/json.hpp>

#include "core/http/listings.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/schedule/iso_time.hpp"
#include "core/schedule/job_timeline.hpp"
#include "core/schedule/periods.hpp"

namespace http {

namespace {

using nlohmann::json;

void list_jobs(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  respond_with_listing(exchange, fields, {{}, {}, false, lock::NameKind::jobs});
}

Response no_job(const std::string& name) {
  return problem(ErrorCode::no_job, name + " is not a scheduled job; see GET /v1/jobs");
}

json json_of_rerun(const ExchangePtr& exchange, const lock::Job& job) {
  const auto rerun = client::rerun_of(
      job, std::chrono::floor<lock::Millis>(exchange->loop().wall_time()).count(),
      [&](const std::string& zone) { return exchange->find_zone(zone); },
      [](std::int64_t time) { return client::iso_time(time / 1000, client::utc_zone()); });
  return {{"period_begins_ms", rerun.period_begins},
          {"failed_or_missed", rerun.is_failed_or_missed},
          {"flags", rerun.flags}};
}

void read_job(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Query(lock::GetStatus{name}), kReplyTimeout,
                   [exchange](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* view = base::get_if<lock::NameView>(&reply);
                     if (!view) return std::nullopt;
                     if (!view->job) return no_job(view->name);
                     auto body = json_of_name(exchange, *view);
                     body["rerun"] = json_of_rerun(exchange, *view->job);
                     return json_response(body);
                   });
}

void remove_job(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Operation(lock::RemoveJob{name}), kReplyTimeout,
                   [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* updated = base::get_if<lock::Updated>(&reply);
                     if (!updated) return std::nullopt;
                     return json_response({{"existed", updated->count > 0}});
                   });
}

struct PauseChange {
  bool pauses = false;
  std::optional<lock::Millis> length;
  std::string reason;
};

void send_pause(const ExchangePtr& exchange, const lock::NameView& view, const PauseChange& change) {
  const auto now = std::chrono::floor<lock::Millis>(exchange->loop().wall_time()).count();
  const auto find_zone = [&](const std::string& name) { return exchange->find_zone(name); };
  const auto until = change.length ? std::optional(now + change.length->count()) : std::nullopt;
  const json body{{"paused", change.pauses}, {"until_ms", until ? json(*until) : json()}};
  if (!change.pauses && !view.job->is_paused(now)) return exchange->respond(json_response(body));
  const lock::Operation request = change.pauses
                                      ? client::pause_request(view, now, until, change.reason, find_zone)
                                      : client::resume_request(view, now, find_zone);
  call_and_respond(exchange, request, kReplyTimeout,
                   [body, name = view.name, pauses = change.pauses](
                       const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* updated = base::get_if<lock::Updated>(&reply);
                     if (!updated) return std::nullopt;
                     return pauses && updated->count == 0 ? no_job(name) : json_response(body);
                   });
}

// The job's schedule says when its next run is due after the pause, so the job is read first.
void change_pause(const ExchangePtr& exchange, const std::string& name, Fields& fields, PauseChange change) {
  if (!accept_request(exchange, fields)) return;
  exchange->call(lock::Query(lock::GetStatus{name}), kReplyTimeout,
                 [exchange, change = std::move(change)](const client::Finished& read) {
                   const auto* view = holder::reply_as<lock::NameView>(read.outcome);
                   if (view && view->job) return send_pause(exchange, *view, change);
                   exchange->respond(view ? no_job(view->name) : problem_of(read.outcome));
                 });
}

void pause_job(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto length = fields.duration("for");
  if (length == lock::Millis(0)) fields.refuse("field 'for' must be longer than 0s");
  change_pause(exchange, name, fields, {true, length, fields.text("reason").value_or("")});
}

void resume_job(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  change_pause(exchange, name, fields, {});
}

constexpr Route kJobRoutes[] = {
    {"GET", "/v1/jobs", list_jobs},         {"GET", "/v1/jobs/*", read_job},
    {"DELETE", "/v1/jobs/*", remove_job},   {"PUT", "/v1/pauses/*", pause_job},
    {"DELETE", "/v1/pauses/*", resume_job},
};

}  // namespace

std::span<const Route> job_routes() {
  return kJobRoutes;
}

}  // namespace http
