#include "sim/workloads/http/http_client.hpp"

#include <utility>

#include "core/api/footprint.hpp"
#include "core/client/fit.hpp"

namespace sim {

namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kCopiesMax = 6;

void record_asker(Agent& agent, const HttpCall& call, lock::SessionId session) {
  auto& world = agent.world();
  const bool is_raised = world.raised && call.begun >= *world.raised;
  world.history.asked_by(*call.operation,
                         {session, {}, is_raised ? std::optional(base::Level(2)) : std::nullopt});
}

void record_start(Agent& agent, HttpCall& call) {
  auto& world = agent.world();
  call.client = world.history.new_client(agent.name());
  call.begun = agent.world_now();
  if (!call.is_recorded) return;
  call.operation = world.history.begin(call.client, call.request, call.begun);
  if (call.session) record_asker(agent, call, *call.session);
  const auto* operation = base::get_if<lock::Operation>(&call.request);
  if (const auto* broken = operation ? base::get_if<lock::Break>(operation) : nullptr)
    world.given_back.insert(broken->token);
}

void record_outcome(Agent& agent, HttpCall& call, const client::Outcome& outcome) {
  if (const auto operation = std::exchange(call.operation, {}))
    agent.world().history.finish(*operation, {{}, outcome, {}, {}}, agent.world_now(), {});
}

// The client relies on its hold for `left_ms`. Only the renewal of a session may report 0.
void record_lease(Agent& agent, HttpCall& call, const HttpResult& result) {
  const auto* reply = base::get_if<lock::Reply>(&result.outcome);
  if (const auto* granted = reply ? base::get_if<lock::Granted>(reply) : nullptr)
    call.hold = {call.client, lock::name_in(base::get<lock::Operation>(call.request)), granted->token};
  if (!call.hold || result.status != 200) return;
  const auto left = result.left.value_or(0ms);
  if (result.left == 0ms && base::holds_alternative<lock::Operation>(call.request))
    agent.fail("core_check",
               "http_expired_grant: " + call.method + " " + call.target.path + " has no lease left");
  const auto deadline = left > 0ms ? agent.clock().when(agent.clock().now() + left) : call.begun;
  agent.world().history.expire_at(call.hold->client, call.hold->name, call.hold->token, deadline);
}

void on_keyed_response(Agent& agent, HttpCall& call, const HttpResult& result) {
  // The client never uses a key twice for one method and path.
  if (result.is_refusal && result.essence.find("idempotency_key_reused") != std::string::npos)
    agent.fail("core_check", "http_new_key_refused: " + call.method + " " + call.target.path);
  // A refusal may come before the cluster looks up the key, so it says nothing about the other copies.
  if (result.code == "unknown" || result.code == "lease_over" || (result.is_refusal && call.copies > 1))
    return;
  const auto is_original = [](const HttpResult& one) {
    return one.code != "session_expired" && !one.is_refusal;
  };
  if (!call.result) {
    record_outcome(agent, call, result.outcome);
    call.result = result;
  } else if (is_original(result) && is_original(*call.result)) {
    agent.note("http_replays");
    if (result.essence != call.result->essence) {
      agent.fail("core_check", "http_retry_differs: " + call.method + " " + call.target.path + " got " +
                                   call.result->essence + ", but another copy got " + result.essence);
    }
  }
  record_lease(agent, call, result);
}

void on_plain_response(Agent& agent, HttpCall& call, HttpConnection& connection,
                       const http::Response& response) {
  if (call.operation && connection.session) record_asker(agent, call, *connection.session);
  // Other clients may have seen a hold that the port has released again.
  const bool is_undone = connection.was_granted && (connection.has_hung_up || response.status != 200);
  if (is_undone) {
    if (call.is_recorded) agent.note("http_grants_undone");
    return record_outcome(agent, call, client::Unknown{});
  }
  const auto result = read_http_response(call.request, response);
  // The history would allow this, because both requests have the same session.
  const auto* granted = base::get_if<lock::Granted>(base::get_if<lock::Reply>(&result.outcome));
  if (granted && granted->entries > 1)
    agent.fail("core_check", "http_lock_shared: a request without a session re-acquired " + call.target.path);
  record_outcome(agent, call, result.outcome);
  if (connection.has_hung_up) return;
  connection.may_keep_session |= result.session.has_value();
  record_lease(agent, call, result);
  if (!call.result && result.code != "unknown") call.result = result;
}

}  // namespace

std::shared_ptr<HttpConnection> HttpClient::connect() {
  auto connection = std::make_shared<HttpConnection>();
  const bool stays = server_ && agent_.random().chance(600'000);
  connection->server = stays ? *server_ : static_cast<Place>(agent_.random().below(agent_.world().servers));
  if (turn_) connection->server = *turn_ % agent_.world().servers;
  return connection;
}

void HttpClient::send(const HttpCallPtr& call, const std::shared_ptr<HttpConnection>& connection) {
  if (call->copies++ == 0) record_start(agent_, *call);
  http::Request request;
  request.method = call->method;
  request.body = call->body;
  if (call->session) {
    request.headers["lockd-session"] = std::to_string(call->session->value);
    request.headers["idempotency-key"] = call->key;
  }
  connection->on_response = [&agent = agent_, call](HttpConnection& its, const http::Response& response) {
    if (!call->session) return on_plain_response(agent, *call, its, response);
    if (!its.has_hung_up) on_keyed_response(agent, *call, read_http_response(call->request, response));
  };
  port_.send(connection, std::move(request), call->target);
}

Task HttpClient::send_copy(HttpCallPtr call, bool may_linger) {
  auto& random = agent_.random();
  const auto connection = connect();
  const auto mood = turn_ ? 50 : random.below(100);
  connection->hangs_up_at_reply = mood < 6;
  // Some clients give up within a few round trips, and a few outlast the port's own timeouts.
  const Duration timeout = mood < 6    ? 2s
                           : mood < 14 ? Duration(random.between(0, Duration(2ms).count()))
                           : mood < 22 ? Duration(random.between(0, Duration(15ms).count()))
                           : mood < 30 ? Duration(random.between(0, Duration(200ms).count()))
                           : mood < 96 ? 1500ms
                                       : 30s;
  if (call->copies > 0) agent_.note("http_retries");
  send(call, connection);
  Agent::Until until;
  until.condition = [&connection] { return connection->has_response || connection->has_hung_up; };
  for (auto left = timeout; !until.condition() && left > 0s; left -= 2s) {
    until.time = std::min<Duration>(left, 2s);
    co_await agent_.until(until);
    if (agent_.winding_down()) break;
  }
  const bool is_served = connection->has_response && !connection->has_hung_up;
  server_ = is_served ? std::optional(connection->server) : std::nullopt;
  if (!is_served && may_linger && random.chance(600'000)) {
    const Duration delay(random.between(0, Duration(random.chance(600'000) ? 8ms : 3'000ms).count()));
    connection->late_hang_up = agent_.loop().make_timer();
    connection->late_hang_up->start(delay, [its = connection.get()] { its->hang_up(); });
    co_return;
  }
  connection->hang_up();
  if (is_served) co_return;
  agent_.note("http_hang_ups");
  call->hung_up = connection;
}

Task HttpClient::perform(HttpCallPtr call) {
  const bool has_key = call->session.has_value();
  co_await send_copy(call, has_key);
  while (has_key && call->copies < kCopiesMax && !agent_.winding_down()) {
    if (call->result && !agent_.random().chance(250'000)) break;
    co_await send_copy(call, true);
  }
  if (has_key) record_outcome(agent_, *call, client::Unknown{});
}

std::shared_ptr<HttpConnection> HttpClient::follow(const std::string& name,
                                                   std::optional<std::uint64_t> last_id) {
  server_.reset();
  auto connection = connect();
  http::Request request;
  request.method = "GET";
  if (last_id) request.headers["last-event-id"] = std::to_string(*last_id);
  port_.send(connection, std::move(request), {"/v1/changes", {{"name", name}}});
  return connection;
}

Task HttpClient::await_service(std::string name) {
  turn_ = server_.value_or(0);
  for (bool is_served = false; !is_served; ++*turn_) {
    const auto call = std::make_shared<HttpCall>();
    call->method = "GET";
    call->target.path = "/v1/locks/" + name;
    call->request = lock::Query(lock::GetStatus{name});
    co_await send_copy(call, false);
    is_served = call->result && (call->result->status == 200 || call->result->is_refusal);
  }
  const Duration pause = 50ms;
  while (port_.is_busy(*server_)) co_await agent_.sleep(pause);
}

}  // namespace sim
