// Changes of names as server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html).
#include <nlohmann/json.hpp>

#include "core/base/overload.hpp"
#include "core/base/parse_integer.hpp"
#include "core/http/operations.hpp"
#include "core/http/responses.hpp"
#include "core/render/key_json.hpp"
#include "core/render/reply_json.hpp"

namespace http {

namespace {

using nlohmann::json;

// Proxies close a silent connection, usually after a minute.
constexpr std::chrono::seconds kHeartbeatInterval{15};
constexpr const char* kEventStreamType = "text/event-stream";

// An event without `id` leaves the client's position unchanged, so a reconnecting client receives a partly
// delivered batch again from its start.
std::string event_of(const char* kind, const json& data, const std::string& id) {
  std::string text;
  if (*kind) text += "event: " + std::string(kind) + "\n";
  if (!id.empty()) text += "id: " + id + "\n";
  return text + "data: " + render::json_line(data) + "\n";
}

// The body of an error is one line of JSON.
std::string end_event_of(const Response& error) {
  return "event: end\ndata: " + error.body + "\n";
}

std::string events_of(const lock::Changes& changes) {
  const auto id = std::to_string(changes.through);
  std::string text;
  for (std::size_t i = 0; i < changes.changes.size(); ++i) {
    const auto& change = changes.changes[i];
    const auto data = lock::is_scoped(change.name)
                          ? render::json_of_key(change, change.name.substr(lock::kKeyScope.size()))
                          : render::json_of(change, change.name);
    text += event_of("", data, i + 1 == changes.changes.size() ? id : "");
  }
  return text.empty() ? "id: " + id + "\n\n" : text;
}

std::string events_of(const lock::Reset& reset) {
  auto names = json::array();
  for (const auto& view : reset.names) names.push_back(render::json_of(view, view.name));
  json data = {{"index", reset.through}, {"names", names}, {"more", reset.more}};
  for (const auto& view : reset.keys) data["keys"].push_back(render::json_of(view, view.key));
  return event_of("reset", data, std::to_string(reset.through));
}

class EventStream : public std::enable_shared_from_this<EventStream> {
 public:
  explicit EventStream(ExchangePtr exchange)
      : exchange_(std::move(exchange)), timer_(exchange_->loop().make_timer()) {}

  void begin(lock::Watch watch) {
    const auto self = shared_from_this();
    exchange_->watch(
        std::move(watch), [self](const lock::Reply& reply) { self->send_events(reply); },
        [self](const client::Finished& finished) { self->finish(finished); });
  }

 private:
  // The stream begins only with the first reply, so that a refusal can be an ordinary response.
  void send_events(const lock::Reply& reply) {
    if (!std::exchange(is_begun_, true)) exchange_->begin_stream(kEventStreamType);
    exchange_->push(
        base::visit(base::Overload{[](const lock::Changes& changes) { return events_of(changes); },
                                   [](const lock::Reset& reset) { return events_of(reset); },
                                   [](const auto&) { return std::string(); }},
                    reply));
    schedule_heartbeat();
  }
  void finish(const client::Finished& finished) {
    timer_->cancel();
    const auto error = problem_of(finished.outcome);
    if (!is_begun_) return exchange_->respond(error);
    if (!exchange_->is_disconnected()) exchange_->push(end_event_of(error));
    exchange_->end_stream();
  }
  void schedule_heartbeat() {
    timer_->start(kHeartbeatInterval, [this] {
      exchange_->push(":\n\n");
      schedule_heartbeat();
    });
  }

  ExchangePtr exchange_;
  std::unique_ptr<client::Timer> timer_;
  bool is_begun_ = false;
};

void follow_changes(const ExchangePtr& exchange, const std::string&) {
  Fields fields(exchange->target(), exchange->request().body);
  lock::Watch watch{fields.text("name").value_or(""), fields.number("since")};
  // A browser sends this header when it reconnects.
  if (const auto& last = exchange->request().header("last-event-id"); !last.empty()) {
    watch.since = base::parse_integer<std::uint64_t>(last);
    if (!watch.since) fields.refuse("header Last-Event-ID must be the numeric id of an earlier event");
  }
  if (!accept_request(exchange, fields)) return;
  std::make_shared<EventStream>(exchange)->begin(std::move(watch));
}

constexpr Route kChangeRoutes[] = {{"GET", "/v1/changes", follow_changes}};

}  // namespace

// The target may begin with the prefix of a proxy.
bool accepts_only_events(const Request& request) {
  const auto path = std::string_view(request.target).substr(0, request.target.find('?'));
  return path.ends_with(kChangeRoutes[0].path) && request.header("accept") == kEventStreamType;
}

Response for_event_source(const Response& response) {
  const bool is_temporary = response.status == 429 || response.status == 503 || response.status == 504;
  return is_temporary ? Response{.type = kEventStreamType, .body = end_event_of(response)} : response;
}

std::span<const Route> change_routes() {
  return kChangeRoutes;
}

}  // namespace http
