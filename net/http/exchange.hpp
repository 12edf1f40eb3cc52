// One request on its way through the cluster, asked for by whoever has sent it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "net/client/client_driver.hpp"
#include "net/http/connection.hpp"
#include "net/http/target.hpp"

namespace net::http {

// Whoever it is that asks, and how the cluster sees him.
struct Caller {
  lock::Identity identity;
  std::string who;  // shown to people: where he calls from
};

class Exchange;
// Those that are there, also behind their answers.
using Exchanges = std::map<const Exchange*, std::weak_ptr<Exchange>>;

class Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  using Then = std::function<void(const client::Finished&)>;

  Exchange(boost::asio::io_context& io, const Admission& admission, std::shared_ptr<Connection> connection,
           Request request, Target target, Caller caller);
  // It has stopped, and nobody is called back any more: an exchange belongs to its own questions.
  void abandon() { client_.reset(); }

  const Request& request() const { return request_; }
  const Target& target() const { return target_; }

  // Before the first question. The session is somebody's who goes on with it: it isn't closed behind the
  // answer.
  void resume(client::Resumed session);
  // How long a session lives that is opened for this request.
  void set_session_ttl(lock::Millis ttl) { config_.session_ttl = ttl; }
  void keep_session() { keeps_session_ = true; }
  // As whose its holds are shown to people; the cluster takes the caller for who he is all the same.
  void set_display_name(const std::string& who) { config_.who = who + ", " + config_.who; }

  // One question after the other. `then` may ask the next, or answer.
  void call(client::Question request, base::Duration timeout, Then then);
  // The same for a caller who has gone: what he was given is taken back.
  void undo(lock::Operation operation, base::Duration timeout, Then then);
  // Until it is given up, or refused. What is told meanwhile goes to `on_update`.
  void watch(lock::Watch watch, ClientDriver::OnNoticed on_update, Then then);
  ClientDriver& client();
  boost::asio::io_context& io() { return io_; }
  // What the queue said last, of the question that is under way or was the last.
  const std::optional<lock::Queued>& queued() const { return queued_; }

  // Once, or never where the caller has gone.
  void respond(const Response& response);
  // In its place: an answer that goes on until its connection ends.
  void begin_stream(const std::string& type);
  void push(std::string_view text) { connection_->push(text); }
  void end_stream();

  // The caller has hung up: nobody will read an answer.
  void on_disconnect();
  bool is_disconnected() const { return is_disconnected_; }

 private:
  void close_session();

  boost::asio::io_context& io_;
  std::shared_ptr<Connection> connection_;
  Request request_;
  Target target_;
  client::Config config_;
  Security security_;
  std::unique_ptr<ClientDriver> client_;
  std::optional<client::CallId> pending_call_;
  std::optional<lock::Queued> queued_;
  bool keeps_session_ = false;
  bool is_disconnected_ = false;
};

}  // namespace net::http
