#include "sim/workloads/http/http_port.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/http/routes.hpp"

namespace sim {

namespace {

void observe_port(HttpConnection& connection, const client::Client& client, const client::Effects& effects) {
  if (client.session()) connection.session = client.session();
  for (const auto& finished : effects.finished) {
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    connection.was_granted |= finished.undone || (reply && base::holds_alternative<lock::Granted>(*reply));
    connection.may_have_left_hold |= base::holds_alternative<client::Unknown>(finished.outcome) ||
                                     (reply && base::holds_alternative<lock::SessionExpired>(*reply));
  }
}

}  // namespace

void HttpConnection::respond(const http::Response& response) {
  CHECK(!std::exchange(has_response, true));
  if (on_response) on_response(*this, response);
}

void HttpConnection::push(std::string_view text) {
  if (!has_hung_up) stream += text;
}

void HttpConnection::hang_up() {
  if (std::exchange(has_hung_up, true)) return;
  if (const auto running = exchange.lock()) running->on_disconnect();
}

HttpPort::~HttpPort() {
  for (const auto& connection : connections_) {
    if (const auto exchange = connection->exchange.lock()) exchange->abandon();
  }
}

void HttpPort::send(const std::shared_ptr<HttpConnection>& connection, http::Request request,
                    http::Target target) {
  reap();
  connection->may_keep_session =
      request.headers.contains("lockd-session") || target.path.starts_with("/v1/sessions");
  const auto open_driver = [this, server = connection->server](client::Config config) {
    const auto own = clients_.emplace_back(std::make_shared<PortClient>());
    return agent_.drivers().open(std::move(config), server, std::bind_front(&HttpPort::observe, this, own));
  };
  const auto exchange = std::make_shared<http::Exchange>(
      agent_.loop(), sessions_of(connection->server), open_driver, connection, std::move(request),
      std::move(target), http::Caller{{}, agent_.name() + " by HTTP"});
  connection->exchange = exchange;
  connections_.push_back(connection);
  http::serve(exchange, http::api_routes());
}

http::SessionPool& HttpPort::sessions_of(Place server) {
  // Simulated clients pause longer than real ones do under load.
  return sessions_.try_emplace(server, agent_.loop(), std::chrono::seconds(2)).first->second;
}

void HttpPort::observe(const std::shared_ptr<PortClient>& own, const client::Client& client,
                       const client::Effects& effects) {
  own->session = client.session();
  own->may_abandon = client.is_session_temporary();
  const auto user = std::ranges::find_if(connections_, [&](const auto& connection) {
    const auto exchange = connection->exchange.lock();
    return exchange && exchange->uses(client);
  });
  if (user == connections_.end()) return;
  const auto& connection = *user;
  const auto former = std::exchange(own->last_request, connection);
  if (former && former != connection && own->session) agent_.note("http_sessions_reused");
  observe_port(*connection, client, effects);
  if (connection->hangs_up_at_reply && !effects.finished.empty())
    agent_.loop().post([connection] { connection->hang_up(); });
}

bool HttpPort::is_busy(Place server) {
  reap();
  return !sessions_of(server).empty() ||
         std::ranges::any_of(connections_, [&](const auto& its) { return its->server == server; });
}

void HttpPort::reap() {
  std::erase_if(connections_, [](const auto& connection) { return connection->is_over(); });
  std::erase_if(clients_, [&](const auto& client) {
    if (client.use_count() > 1) return false;
    if (client->session && !client->may_abandon && !client->last_request->may_keep_session) {
      agent_.fail("core_check", "http_session_left: the port did not close its temporary session " +
                                    std::to_string(client->session->value));
    }
    return true;
  });
}

}  // namespace sim
