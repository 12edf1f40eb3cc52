#include "net/http/exchange.hpp"

#include <boost/asio/post.hpp>
#include <random>
#include <utility>

namespace net::http {

namespace {

// A session that cannot be closed in this time ends with its lease.
constexpr std::chrono::seconds kCloseTimeout{5};
// A session that is opened for one request has this lease, and is renewed until the request ends.
constexpr lock::Millis kRequestSessionTtl{15'000};

}  // namespace

Exchange::Exchange(boost::asio::io_context& io, const Admission& admission,
                   std::shared_ptr<Connection> connection, Request request, Target target, Caller caller)
    : io_(io), connection_(std::move(connection)), request_(std::move(request)), target_(std::move(target)) {
  // With an in-process connection, any endpoint name leads to this server.
  config_.endpoints = {"this server"};
  config_.session_ttl = kRequestSessionTtl;
  config_.who = std::move(caller.who);
  config_.seed = std::random_device()();
  security_.connect_in_process = [admission, identity = std::move(caller.identity)] {
    return admission(identity);
  };
}

void Exchange::resume(client::Resumed session) {
  config_.resumed = session;
  keeps_session_ = true;
}

ClientDriver& Exchange::client() {
  if (!client_) client_ = std::make_unique<ClientDriver>(io_, config_, security_);
  return *client_;
}

void Exchange::call(client::Question request, base::Duration timeout, Then then) {
  const auto self = shared_from_this();
  pending_call_ = client().begin(
      std::move(request), timeout,
      [self, then = std::move(then)](const client::Finished& finished) {
        self->pending_call_.reset();
        then(finished);
      },
      [self](const lock::Queued& queued) { self->queued_ = queued; });
  if (is_disconnected_) client_->give_up(*pending_call_);
}

void Exchange::undo(lock::Operation operation, base::Duration timeout, Then then) {
  client().begin(std::move(operation), timeout,
                 [self = shared_from_this(), then = std::move(then)](const client::Finished& finished) {
                   then(finished);
                 });
}

void Exchange::watch(lock::Watch watch, ClientDriver::OnNoticed on_update, Then then) {
  const auto self = shared_from_this();
  pending_call_ = client().begin(
      lock::Query(std::move(watch)), std::nullopt,
      [self, then = std::move(then)](const client::Finished& finished) {
        self->pending_call_.reset();
        then(finished);
      },
      {}, lock::Consistency::linearizable, std::move(on_update));
}

void Exchange::begin_stream(const std::string& type) {
  connection_->respond({.type = type, .is_stream = true});
}

void Exchange::end_stream() {
  connection_->end_stream();
  close_session();
}

void Exchange::respond(const Response& response) {
  connection_->respond(response);
  close_session();
}

// A request in the client's own session is not canceled, because a retry must find its result.
void Exchange::on_disconnect() {
  if (std::exchange(is_disconnected_, true)) return;
  if (config_.resumed) return client_.reset();
  if (pending_call_) client_->give_up(*pending_call_);
}

void Exchange::close_session() {
  if (!client_) return;
  // The driver cannot be destroyed here, because this may run inside its own callback.
  const auto self = shared_from_this();
  if (keeps_session_ || !client_->session())
    return boost::asio::post(io_, [self, client = std::move(client_)]() mutable { client.reset(); });
  client_->begin(client::CloseSession{}, kCloseTimeout, [self](const client::Finished&) {
    boost::asio::post(self->io_, [self] { self->client_.reset(); });
  });
}

}  // namespace net::http
