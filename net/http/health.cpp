// How this server is, for Prometheus and for whoever restarts servers or sends them their clients; and how
// the others are.
#include <nlohmann/json.hpp>

#include "net/http/operations.hpp"
#include "net/http/responses.hpp"
#include "net/http/routes.hpp"
#include "net/render/prometheus.hpp"
#include "net/render/reply_json.hpp"

namespace net::http {

namespace {

// Its own event loop answers, without a majority: where that takes so long something is wrong.
constexpr std::chrono::seconds kAnswersWithin{2};

void tell_metrics(const ExchangePtr& exchange, const std::string&) {
  exchange->ask(lock::Admin(lock::GetMetrics{}), kAnswersWithin,
                [exchange](const client::Finished& finished) {
                  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                  const auto* figures = reply ? base::get_if<lock::Metrics>(reply) : nullptr;
                  if (!figures) return exchange->answer(problem_of(finished.outcome));
                  exchange->answer({.type = "text/plain; version=0.0.4; charset=utf-8",
                                    .body = prometheus(*figures, TimeUnits::seconds)});
                });
}

void answer_health(const ExchangePtr& exchange, bool needs_leader) {
  exchange->ask(lock::Query(lock::GetHealth{}), kAnswersWithin,
                [exchange, needs_leader](const client::Finished& finished) {
                  const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                  const auto* health = reply ? base::get_if<lock::Health>(reply) : nullptr;
                  if (!health) return exchange->answer(problem(503, "stuck", "this server doesn't answer"));
                  auto body = json_of(*health);
                  const bool is_ready = health->leader != 0;
                  body["ready"] = is_ready;
                  exchange->answer(answer_of(body, needs_leader && !is_ready ? 503 : 200));
                });
}

void tell_health(const ExchangePtr& exchange, const std::string&) {
  answer_health(exchange, false);
}

void tell_readiness(const ExchangePtr& exchange, const std::string&) {
  answer_health(exchange, true);
}

void tell_members(const ExchangePtr& exchange, const std::string&) {
  ask(exchange, lock::Admin(lock::GetMembers{}), kAnswerWithin,
      [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        const auto* members = base::get_if<lock::Members>(&reply);
        if (!members) return std::nullopt;
        auto all = nlohmann::json::array();
        for (const auto& member : members->members) all.push_back(json_of(*members, member));
        return answer_of({{"members", all}});
      });
}

constexpr Route kObservationRoutes[] = {
    {"GET", "/metrics", tell_metrics},
    {"GET", "/health", tell_health},
    {"GET", "/ready", tell_readiness},
    {"GET", "/v1/members", tell_members},
};

}  // namespace

std::span<const Route> observation_routes() {
  return kObservationRoutes;
}

}  // namespace net::http
