// Records: what is told of a name, and kept when nobody holds it.
#include <nlohmann/json.hpp>

#include "net/http/operations.hpp"
#include "net/http/responses.hpp"
#include "net/render/reply_json.hpp"

namespace net::http {

namespace {

using nlohmann::json;

std::optional<Response> record_in(const lock::Reply& reply) {
  const auto* view = base::get_if<lock::NameView>(&reply);
  if (!view) return std::nullopt;
  if (!view->record) return problem(404, "no_record", view->name + " has no record");
  return answer_of(net::json_of(*view->record));
}

// With `wait` it is answered when there is an outcome: done, failed or lost.
void read_record(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto wait = fields.duration("wait");
  if (wait > kWaitMax) fields.refuse("'wait' is at most 1h: ask again");
  if (!can_go_on(exchange, fields)) return;
  const auto query = wait ? lock::Query(lock::WaitStatus{name, {}}) : lock::Query(lock::GetStatus{name});
  const auto within = wait ? base::Duration(*wait) : kAnswerWithin;
  exchange->ask(query, within, [exchange, name, waits = wait.has_value()](const client::Finished& finished) {
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    if (auto response = reply ? record_in(*reply) : std::nullopt) return exchange->answer(*response);
    if (waits && base::holds_alternative<client::TimedOut>(finished.outcome))
      return exchange->answer(problem(408, "no_outcome", name + " had no outcome in that time: ask again"));
    exchange->answer(problem_of(finished.outcome));
  });
}

void write_record(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::SetStatus wanted;
  wanted.name = name;
  wanted.state = fields.text("state").value_or("");
  if (wanted.state.empty()) fields.refuse("'state' is missing, such as running, done or failed");
  wanted.code = fields.integer("code");
  wanted.value = fields.text("value").value_or("");
  if (const auto token = fields.number("token")) wanted.token = lock::Token(*token);
  if (const auto index = fields.number("if_index")) wanted.if_revision = lock::Revision(*index);
  if (const auto keep = fields.duration("keep")) wanted.ttl = *keep;
  if (!can_go_on(exchange, fields)) return;
  ask(exchange, lock::Operation(std::move(wanted)), kAnswerWithin,
      [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        const auto* written = base::get_if<lock::StatusSet>(&reply);
        return written ? std::optional(answer_of({{"index", written->revision.value}})) : std::nullopt;
      });
}

void clear_record(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::ClearStatus wanted{name, {}};
  if (const auto index = fields.number("if_index")) wanted.if_revision = lock::Revision(*index);
  if (!can_go_on(exchange, fields)) return;
  ask(exchange, lock::Operation(wanted), kAnswerWithin,
      [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        const auto* cleared = base::get_if<lock::StatusCleared>(&reply);
        return cleared ? std::optional(answer_of({{"existed", cleared->existed}})) : std::nullopt;
      });
}

constexpr Route kRecordRoutes[] = {
    {"GET", "/v1/records/*", read_record},
    {"PUT", "/v1/records/*", write_record},
    {"DELETE", "/v1/records/*", clear_record},
};

}  // namespace

std::span<const Route> record_routes() {
  return kRecordRoutes;
}

}  // namespace net::http
