#include "sim/workloads/http/http_port.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/http/routes.hpp"

namespace sim {

namespace {

void observe_port(HttpConnection& connection, const client::Client& client, const client::Effects& effects) {
  connection.has_open_session = client.session().has_value();
  if (connection.has_open_session) connection.session = client.session();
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
  const auto observer = [&loop = agent_.loop(), connection](const client::Client& client,
                                                            const client::Effects& effects) {
    observe_port(*connection, client, effects);
    if (connection->hangs_up_at_reply && !effects.finished.empty())
      loop.post([connection] { connection->hang_up(); });
  };
  const auto open_driver = [&drivers = agent_.drivers(), server = connection->server,
                            observer](client::Config config) {
    return drivers.open(std::move(config), server, observer);
  };
  const auto exchange =
      std::make_shared<http::Exchange>(agent_.loop(), open_driver, connection, std::move(request),
                                       std::move(target), agent_.name() + " by HTTP");
  connection->exchange = exchange;
  connections_.push_back(connection);
  http::serve(exchange, http::api_routes());
}

bool HttpPort::is_busy(Place server) {
  reap();
  return std::ranges::any_of(connections_, [&](const auto& its) { return its->server == server; });
}

void HttpPort::reap() {
  std::erase_if(connections_, [&](const auto& connection) {
    if (!connection->is_over()) return false;
    if (connection->has_open_session && !connection->may_keep_session) {
      agent_.fail("core_check", "http_session_left: the port did not close its temporary session " +
                                    std::to_string(connection->session->value));
    }
    return true;
  });
}

}  // namespace sim
