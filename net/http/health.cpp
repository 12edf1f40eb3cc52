// Routes for Prometheus, supervisors and load balancers, and the list of members.
#include <nlohmann/json.hpp>

#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/render/reply_json.hpp"
#include "net/http/routes.hpp"
#include "net/render/job_metrics.hpp"
#include "net/render/prometheus.hpp"

namespace net::http {

namespace {

using ::http::ErrorCode;
using ::http::json_response;
using ::http::kReplyTimeout;
using ::http::problem_of;
using ::http::Response;

// The server's own event loop replies without a majority, so a longer delay means that it is stuck.
constexpr std::chrono::seconds kHealthTimeout{2};

void respond_with_metrics(const ExchangePtr& exchange, const std::shared_ptr<JobMetrics>& metrics) {
  if (!metrics->next()) {
    return exchange->respond({.type = "text/plain; version=0.0.4; charset=utf-8",
                              .body = prometheus(metrics->all(), TimeUnits::seconds)});
  }
  exchange->call(lock::Query(*metrics->next()), kHealthTimeout,
                 [exchange, metrics](const client::Finished& finished) {
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   metrics->add(reply ? base::get_if<lock::Listing>(reply) : nullptr,
                                std::chrono::floor<lock::Millis>(exchange->loop().wall_time()));
                   respond_with_metrics(exchange, metrics);
                 });
}

void serve_metrics(const ExchangePtr& exchange, const std::string&) {
  exchange->call(lock::Admin(lock::GetMetrics{}), kHealthTimeout,
                 [exchange](const client::Finished& finished) {
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   const auto* metrics = reply ? base::get_if<lock::Metrics>(reply) : nullptr;
                   if (!metrics) return exchange->respond(problem_of(finished.outcome));
                   respond_with_metrics(exchange, std::make_shared<JobMetrics>(*metrics));
                 });
}

void respond_with_health(const ExchangePtr& exchange, bool needs_ready) {
  exchange->call(lock::Query(lock::GetHealth{}), kHealthTimeout,
                 [exchange, needs_ready](const client::Finished& finished) {
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   const auto* health = reply ? base::get_if<lock::Health>(reply) : nullptr;
                   if (!health)
                     return exchange->respond(
                         problem(ErrorCode::stuck, "the health check timed out; see the server's log"));
                   auto body = render::json_of(*health);
                   const bool is_ready = health->state && health->state->service() != lock::Service::none;
                   body["ready"] = is_ready;
                   exchange->respond(json_response(body, needs_ready && !is_ready ? 503 : 200));
                 });
}

void serve_health(const ExchangePtr& exchange, const std::string&) {
  respond_with_health(exchange, false);
}

void serve_readiness(const ExchangePtr& exchange, const std::string&) {
  respond_with_health(exchange, true);
}

void serve_members(const ExchangePtr& exchange, const std::string&) {
  call_and_respond(exchange, lock::Admin(lock::GetMembers{}), kReplyTimeout,
                   [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
                     const auto* members = base::get_if<lock::Members>(&reply);
                     if (!members) return std::nullopt;
                     auto all = nlohmann::json::array();
                     for (const auto& member : members->members)
                       all.push_back(render::json_of(*members, member));
                     return json_response({{"members", all}});
                   });
}

constexpr Route kHealthRoutes[] = {
    {"GET", "/metrics", serve_metrics},
    {"GET", "/health", serve_health},
    {"GET", "/ready", serve_readiness},
    {"GET", "/v1/members", serve_members},
};

}  // namespace

std::span<const Route> health_routes() {
  return kHealthRoutes;
}

}  // namespace net::http
