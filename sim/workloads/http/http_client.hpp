// A user of the HTTP API, such as a script with curl. It picks servers, hangs up and retries, and records
// what it receives in the history.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "sim/workloads/http/http_port.hpp"
#include "sim/workloads/http/http_responses.hpp"

namespace sim {

// One request, however often it is sent.
struct HttpCall {
  std::string method;
  http::Target target;
  std::string body = {};
  client::Question request = client::RenewSession{};  // what it asks of the cluster
  bool is_recorded = true;                            // in the history
  std::optional<lock::SessionId> session = {};        // If it is set, the request has an idempotency key.
  std::string key = {};  // Only requests with another method or path have the same one.
  // The hold whose lease `left_ms` states. A grant sets it, and a renewal copies it.
  struct Hold {
    std::uint64_t client;  // in the history
    std::string name;
    lock::Token token;
  };
  std::optional<Hold> hold = {};

  // HttpClient sets the following.
  std::uint64_t client = 0;
  std::optional<OperationNumber> operation = {};  // until its outcome is recorded
  Time begun{0};
  std::uint32_t copies = 0;
  std::optional<HttpResult> result = {};  // the first that the client received and need not retry
  // The last connection that the client closed before its response. It is valid until the next request.
  std::weak_ptr<HttpConnection> hung_up = {};
};
using HttpCallPtr = std::shared_ptr<HttpCall>;

class HttpClient {
 public:
  explicit HttpClient(Agent& agent) : agent_(agent), port_(agent) {}

  // Sends the request. With an idempotency key, it retries a few times until there is a result, and sometimes
  // afterwards. It also continues a call that a crash has interrupted.
  Task perform(HttpCallPtr call);
  // Sends one copy of the request, and waits until it has a response or the client gives up. If
  // `may_linger`, the port may notice that late, so the copy still runs while the next is sent.
  Task send_copy(HttpCallPtr call, bool may_linger);
  // Opens an event stream.
  std::shared_ptr<HttpConnection> follow(const std::string& name, std::optional<std::uint64_t> last_id);
  // Waits until a server serves a request, and its port has finished all earlier ones.
  Task await_service(std::string name);

 private:
  std::shared_ptr<HttpConnection> connect();
  void send(const HttpCallPtr& call, const std::shared_ptr<HttpConnection>& connection);

  Agent& agent_;
  HttpPort port_;
  std::optional<Place> server_;  // that has responded last
  // await_service() tries the machines in turn, because some have no server, and does not hang up early.
  std::optional<Place> turn_;
};

}  // namespace sim
