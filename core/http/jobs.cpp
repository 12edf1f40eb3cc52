// Routes for scheduled jobs. A job is created by its first run with a schedule.
#include <nlohmann/json.hpp>

#include "core/http/listings.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"

namespace http {

namespace {

void list_jobs(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  respond_with_listing(exchange, fields, {{}, {}, false, lock::NameKind::jobs});
}

void read_job(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  if (!accept_request(exchange, fields)) return;
  call_and_respond(exchange, lock::Query(lock::GetStatus{name}), kReplyTimeout,
                   [exchange](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* view = base::get_if<lock::NameView>(&reply);
                     if (!view) return std::nullopt;
                     if (view->job) return json_response(json_of_name(exchange, *view));
                     return problem(ErrorCode::no_job,
                                    view->name + " is not a scheduled job; see GET /v1/jobs");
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

constexpr Route kJobRoutes[] = {
    {"GET", "/v1/jobs", list_jobs},
    {"GET", "/v1/jobs/*", read_job},
    {"DELETE", "/v1/jobs/*", remove_job},
};

}  // namespace

std::span<const Route> job_routes() {
  return kJobRoutes;
}

}  // namespace http
