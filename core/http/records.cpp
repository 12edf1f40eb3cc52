// Routes for records. A record is the status of a name, and outlives the holds on it.
#include <nlohmann/json.hpp>

#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/render/reply_json.hpp"

namespace http {

namespace {

using nlohmann::json;

std::optional<Response> record_in(const lock::Reply& reply) {
  const auto* view = base::get_if<lock::NameView>(&reply);
  if (!view) return std::nullopt;
  if (!view->record) return problem(ErrorCode::no_record, view->name + " has no status record");
  return json_response(render::json_of(*view->record));
}

// A short wait ends before any reply, and a long one is silent also in an outage. A read tells these apart.
void end_wait(const ExchangePtr& exchange, const std::string& name) {
  exchange->call(
      lock::Query(lock::GetStatus{name}), kReplyTimeout, [exchange, name](const client::Finished& read) {
        const auto* view = holder::reply_as<lock::NameView>(read.outcome);
        if (!view) return exchange->respond(problem_of(read.outcome));
        if (view->record && lock::is_finished(view->record->state))
          return exchange->respond(json_response(render::json_of(*view->record)));
        exchange->respond(problem(ErrorCode::no_outcome,
                                  "timed out waiting for an outcome of " + name + "; retry to keep waiting"));
      });
}

// With `wait`, the response comes when the record has an outcome: done, failed or lost.
void read_record(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  const auto wait = wait_of(fields);
  if (!accept_request(exchange, fields)) return;
  const auto query = wait ? lock::Query(lock::WaitStatus{name, {}}) : lock::Query(lock::GetStatus{name});
  const auto timeout = wait ? base::Duration(*wait) : kReplyTimeout;
  exchange->call(query, timeout,
                 [exchange, name, waits = wait.has_value()](const client::Finished& finished) {
                   const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
                   if (auto response = reply ? record_in(*reply) : std::nullopt)
                     return exchange->respond(*response);
                   if (waits && !reply && !exchange->is_disconnected()) return end_wait(exchange, name);
                   exchange->respond(problem_of(finished.outcome));
                 });
}

void send_record(const ExchangePtr& exchange, lock::SetStatus request, bool has_default_ttl) {
  const lock::Operation operation = request;
  auto on_reply = [=, request = std::move(request)](const client::Finished& finished) mutable {
    const auto ttl = nearest_allowed(request.ttl.count(), finished, lock::Code::bad_record_ttl);
    if (ttl && has_default_ttl) {
      request.ttl = lock::Millis(*ttl);
      return send_record(exchange, std::move(request), false);
    }
    const auto* written = holder::reply_as<lock::StatusSet>(finished.outcome);
    exchange->respond(written ? json_response({{"index", written->revision.value}})
                              : problem_of(finished.outcome));
  };
  exchange->call_in_any_session(operation, kReplyTimeout, std::move(on_reply));
}

void write_record(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::SetStatus request;
  request.name = name;
  request.state = fields.text("state").value_or("");
  if (request.state.empty()) fields.refuse("field 'state' is required, such as running, done or failed");
  request.code = fields.integer("code");
  request.value = fields.text("value").value_or("");
  if (const auto token = fields.number("token")) request.token = lock::Token(*token);
  if (const auto index = fields.number("if_index")) request.if_revision = lock::Revision(*index);
  const auto keep = fields.duration("keep");
  if (keep) request.ttl = *keep;
  if (accept_request(exchange, fields)) send_record(exchange, std::move(request), !keep);
}

void clear_record(const ExchangePtr& exchange, const std::string& name) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::ClearStatus request{name, {}};
  if (const auto index = fields.number("if_index")) request.if_revision = lock::Revision(*index);
  if (!accept_request(exchange, fields)) return;
  call_and_respond(
      exchange, lock::Operation(request), kReplyTimeout,
      [](const lock::Reply& reply, const client::Finished&) -> std::optional<Response> {
        const auto* cleared = base::get_if<lock::StatusCleared>(&reply);
        return cleared ? std::optional(json_response({{"existed", cleared->existed}})) : std::nullopt;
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

}  // namespace http
