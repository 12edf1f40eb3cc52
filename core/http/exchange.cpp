#include "core/http/exchange.hpp"

#include <algorithm>
#include <utility>

#include "core/api/memory.hpp"
#include "core/client/fit.hpp"
#include "core/http/responses.hpp"

namespace http {

namespace {

// A session that is opened for one request has this lease, and is renewed until the request ends.
constexpr lock::Millis kRequestSessionTtl{15'000};

bool may_wait(const client::Question& request) {
  if (const auto* query = base::get_if<lock::Query>(&request)) return lock::traits_of(*query).is_standing;
  const auto* operation = base::get_if<lock::Operation>(&request);
  const auto* acquire = base::get_if<lock::Acquire>(operation);
  const auto* once = base::get_if<lock::Once>(operation);
  return (acquire != nullptr && acquire->wait) || (once != nullptr && once->wait);
}

}  // namespace

Exchange::Exchange(client::EventLoop& loop, SessionPool& sessions, OpenDriver open_driver,
                   std::shared_ptr<Responder> connection, Request request, Target target, Caller caller,
                   client::FindZone find_zone)
    : loop_(loop),
      sessions_(sessions),
      caller_(std::move(caller)),
      open_driver_(std::move(open_driver)),
      connection_(std::move(connection)),
      request_(std::move(request)),
      target_(std::move(target)),
      find_zone_(std::move(find_zone)) {
  config_.session_ttl = kRequestSessionTtl;
  config_.who = caller_.who;
}

void Exchange::resume(client::Resumed session) {
  config_.resumed = session;
  keeps_session_ = true;
}

void Exchange::set_session_ttl(lock::Millis ttl) {
  if (client_) drop_driver();
  config_.session_ttl = ttl;
}

lock::SessionId Exchange::leave_own_session() {
  drop_driver();
  keeps_session_ = false;
  return std::exchange(config_.resumed, std::nullopt).value_or(client::Resumed()).session;
}

client::Driver& Exchange::client() {
  reuse_.reset();
  if (client_) return *client_;
  // Within the server's process, any endpoint name leads to this server.
  config_.endpoints = {"this server"};
  config_.seed = loop_.random_seed();
  client_ = open_driver_(config_);
  return *client_;
}

void Exchange::call(client::Question request, base::Duration timeout, Then then) {
  const auto self = shared_from_this();
  // The handler, the driver and the channel to the server each have copies of the request.
  constexpr std::size_t kCopies = 6;
  if (!connection_->reserve(2 * memory_of(request_) + kCopies * client::memory_of(request) + reply_bytes_)) {
    return loop_.post([self, then = std::move(then)] {
      then({{}, lock::Reply(lock::refusal(lock::Code::memory_share_used)), {}, {}});
    });
  }
  is_waiting_ = may_wait(request);
  const bool may_queue = is_waiting_ && base::holds_alternative<lock::Operation>(request);
  pending_call_ = client().begin(
      std::move(request), may_queue ? timeout + kReplyTimeout : timeout,
      [self, then = std::move(then)](const client::Finished& finished) { self->on_finished(then, finished); },
      [self, timeout](const lock::Queued& queued) {
        if (!std::exchange(self->queued_, queued)) self->limit_wait(timeout);
      });
  if (may_queue) limit_wait(std::max<base::Duration>(timeout, kReplyTimeout));
  if (is_disconnected_) client_->give_up(*pending_call_);
}

void Exchange::limit_wait(base::Duration limit) {
  if (!wait_timer_) wait_timer_ = loop_.make_timer();
  wait_timer_->start(limit, [this] {
    if (client_ && pending_call_) client_->give_up(*pending_call_);
  });
}

void Exchange::on_finished(const Then& then, const client::Finished& finished) {
  pending_call_.reset();
  wait_timer_.reset();
  if (const auto* reply = base::get_if<lock::Reply>(&finished.outcome))
    reply_bytes_ += lock::memory_of(*reply);
  if (!outage_) return then(finished);
  // The response must report the outage, and not the holder or a wait that has run out.
  queued_.reset();
  auto ended = finished;
  if (base::holds_alternative<client::TimedOut>(ended.outcome)) ended.outcome = lock::Reply(*outage_);
  outage_.reset();
  then(ended);
}

std::optional<std::uint64_t> Exchange::failed_attempts() const {
  if (!is_waiting_ || !pending_call_ || !client_) return std::nullopt;
  return client_->protocol().links_lost();
}

// A write with an idempotency key is not canceled, because a retry must find it.
void Exchange::end_wait(const std::string& reason) {
  if (!failed_attempts()) return;
  is_waiting_ = false;
  if (config_.resumed && config_.resumed->fingerprint) {
    const auto self = shared_from_this();
    pending_call_.reset();
    client_.reset();
    return respond(problem(ErrorCode::unknown, "outcome unknown: this server cannot serve requests (" +
                                                   reason + "); retry with the same Idempotency-Key"));
  }
  outage_ = lock::refusal(lock::Code::server_out_of_service, reason);
  client_->give_up(*pending_call_);
}

void Exchange::call_in_any_session(client::Question request, base::Duration timeout, Then then) {
  const bool is_bound = client_ && (!reuse_ || reuse_->hold);
  if (is_bound || keeps_session_) return call(std::move(request), timeout, std::move(then));
  if (!client_) client_ = sessions_.take(caller_);
  config_.is_temporary = true;
  auto on_reply = [this, request, is_reused = client_ != nullptr, until = loop_.now() + timeout,
                   then = std::move(then)](const client::Finished& finished) {
    const auto* reply = base::get_if<lock::Reply>(&finished.outcome);
    if (is_reused && base::get_if<lock::SessionExpired>(reply)) {
      sessions_.close(std::move(client_));
      queued_.reset();
      return call(request, until - loop_.now(), then);
    }
    const auto* granted = base::get_if<lock::Granted>(reply);
    if (reply && !base::holds_alternative<lock::SessionExpired>(*reply))
      reuse_ = Reuse{granted ? std::optional(granted->token) : std::nullopt};
    const auto* release = base::get_if<lock::Release>(base::get_if<lock::Operation>(&request));
    const auto* released = base::get_if<lock::Released>(reply);
    if (release && released && released->has_ended) sessions_.on_hold_ended(release->token);
    then(finished);
  };
  call(std::move(request), timeout, std::move(on_reply));
}

void Exchange::confirm(holder::Grant grant, base::Duration timeout, holder::Confirmation::OnConfirmed then) {
  using holder::Confirmed;
  if (holder::Confirmation::is_ready(grant, loop_.now()))
    return then({Confirmed::Kind::valid, grant.deadline});
  // In the client's session the renewal would count as a request, and a retry would get its stored reply.
  if (config_.resumed && grant.ttl) leave_own_session();
  const auto reuse = reuse_;
  confirmation_.emplace(client(), loop_, std::move(grant), holder::Confirmation::Config{timeout});
  confirmation_->start(
      [self = shared_from_this(), reuse, then = std::move(then)](const Confirmed& confirmed) {
        if (confirmed.kind == Confirmed::Kind::valid) self->reuse_ = reuse;
        then(confirmed);
      });
}

void Exchange::undo(lock::Operation operation, base::Duration timeout, Then then) {
  client().begin(std::move(operation), timeout,
                 [self = shared_from_this(), then = std::move(then)](const client::Finished& finished) {
                   then(finished);
                 });
}

void Exchange::watch(lock::Watch watch, client::Driver::OnNoticed on_update, Then then) {
  const auto self = shared_from_this();
  is_waiting_ = true;
  pending_call_ = client().begin(
      lock::Query(std::move(watch)), std::nullopt,
      [self, then = std::move(then)](const client::Finished& finished) { self->on_finished(then, finished); },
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
  if (reuse_) return sessions_.put(caller_, std::move(client_), reuse_->hold);
  if (!keeps_session_) return sessions_.close(std::move(client_));
  drop_driver();
}

// The driver cannot be destroyed here, because this may run inside its own callback.
void Exchange::drop_driver() {
  loop_.post([self = shared_from_this(), driver = std::shared_ptr(std::move(client_))]() mutable {
    driver.reset();
  });
}

}  // namespace http
