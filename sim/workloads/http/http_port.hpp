// The HTTP ports of all servers, as one simulated client sees them. The handlers of core/http run on the
// client's machine with a driver that is pinned to the server, so a crash of that machine is a crash of the
// port.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/http/exchange.hpp"
#include "sim/client/agent.hpp"

namespace sim {

// A connection that carries one request.
struct HttpConnection : http::Responder {
  void respond(const http::Response& response) override;
  void push(std::string_view text) override;
  void end_stream() override {}

  // Does nothing if the client has hung up before.
  void hang_up();
  // Returns true when the port has nothing left to do for the request.
  bool is_over() const { return exchange.expired(); }

  Place server = 0;
  std::weak_ptr<http::Exchange> exchange;
  // Is also called for a response that comes after a hang-up.
  std::function<void(HttpConnection&, const http::Response&)> on_response;
  // The client hangs up between the cluster's reply and the port's handling of it.
  bool hangs_up_at_reply = false;
  std::unique_ptr<client::Timer> late_hang_up;  // The port notices the hang-up only when this expires.
  bool has_hung_up = false;
  bool has_response = false;
  std::string stream;  // as far as the client has received it

  // The following describes the port's own client of the cluster.
  std::optional<lock::SessionId> session;
  bool may_keep_session = false;  // The session belongs to the HTTP client.
  bool was_granted = false;
  bool may_have_left_hold = false;  // The port could not reach the cluster, or lost its session.
};

class HttpPort {
 public:
  explicit HttpPort(Agent& agent) : agent_(agent) {}
  ~HttpPort();
  HttpPort(const HttpPort&) = delete;
  HttpPort& operator=(const HttpPort&) = delete;

  // Sends the request to the connection's server.
  void send(const std::shared_ptr<HttpConnection>& connection, http::Request request, http::Target target);
  // Returns true if the port of this server is still working on a request, or has idle sessions.
  bool is_busy(Place server);

 private:
  // One client of the cluster, which may serve several requests in turn. Its driver owns a copy.
  struct PortClient {
    std::shared_ptr<HttpConnection> last_request;
    std::optional<lock::SessionId> session;
    bool may_abandon = false;
  };

  http::SessionPool& sessions_of(Place server);
  void observe(const std::shared_ptr<PortClient>& own, const client::Client& client,
               const client::Effects& effects);
  // Forgets the requests and clients that are over, and checks that they have closed their temporary
  // sessions.
  void reap();

  Agent& agent_;
  std::vector<std::shared_ptr<HttpConnection>> connections_;
  std::vector<std::shared_ptr<PortClient>> clients_;
  std::map<Place, http::SessionPool> sessions_;
};

}  // namespace sim
