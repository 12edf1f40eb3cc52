#include "core/http/exchange.hpp"

#include <utility>

namespace http {

namespace {

// A session that cannot be closed in this time ends with its lease.
constexpr std::chrono::seconds kCloseTimeout{5};
// A session that is opened for one request has this lease, and is renewed until the request ends.
constexpr lock::Millis kRequestSessionTtl{15'000};

}  // namespace

Exchange::Exchange(client::EventLoop& loop, OpenDriver open_driver, std::shared_ptr<Responder> connection,
                   Request request, Target target, std::string who, client::FindZone find_zone)
    : loop_(loop),
      open_driver_(std::move(open_driver)),
      connection_(std::move(connection)),
      request_(std::move(request)),
      target_(std::move(target)),
      find_zone_(std::move(find_zone)) {
  // With an in-process connection, any endpoint name leads to this server.
  config_.endpoints = {"this server"};
  config_.session_ttl = kRequestSessionTtl;
  config_.who = std::move(who);
  config_.seed = loop_.random_seed();
}

void Exchange::resume(client::Resumed session) {
  config_.resumed = session;
  keeps_session_ = true;
}

client::Driver& Exchange::client() {
  if (!client_) client_ = open_driver_(config_);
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

void Exchange::watch(lock::Watch watch, client::Driver::OnNoticed on_update, Then then) {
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
    return loop_.post([self, driver = std::shared_ptr(std::move(client_))]() mutable { driver.reset(); });
  client_->begin(client::CloseSession{}, kCloseTimeout,
                 [self](const client::Finished&) { self->loop_.post([self] { self->client_.reset(); }); });
}

}  // namespace http
