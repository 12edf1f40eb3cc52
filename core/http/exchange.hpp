// One HTTP request, which calls the cluster with its sender's identity.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/client/driver.hpp"
#include "core/client/event_loop.hpp"
#include "core/holder/confirmation.hpp"
#include "core/http/responder.hpp"
#include "core/http/session_pool.hpp"
#include "core/schedule/zone.hpp"

namespace http {

// A majority of the servers must reply within this time.
inline constexpr std::chrono::seconds kReplyTimeout{10};

// Returns a driver that connects to this server with the identity of the request's sender.
using OpenDriver = std::function<std::unique_ptr<client::Driver>(client::Config)>;

class Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  using Then = std::function<void(const client::Finished&)>;

  Exchange(client::EventLoop& loop, SessionPool& sessions, OpenDriver open_driver,
           std::shared_ptr<Responder> connection, Request request, Target target, Caller caller,
           client::FindZone find_zone = client::find_utc);
  // Stops at once, and no callback runs afterwards. Pending calls own the exchange, so this releases it.
  void abandon() {
    wait_timer_.reset();
    client_.reset();
  }

  const Request& request() const { return request_; }
  const Target& target() const { return target_; }

  // Uses the client's own session, which stays open after the response. Requires that no call was made yet.
  void resume(client::Resumed session);
  // Makes the following calls in a temporary session instead. Returns the client's own session.
  lock::SessionId leave_own_session();
  // Sets the lease of the session that is opened for this request. Requires that none is open yet.
  void set_session_ttl(lock::Millis ttl);
  void keep_session() { keeps_session_ = true; }
  // Requires that no call was made yet. See client::Config.
  void keep_late_grants() { config_.keeps_late_grants = true; }
  // Sets the name that is displayed with the holds. It does not change the caller's identity.
  void set_display_name(const std::string& who) { config_.who = who + ", " + config_.who; }
  // Adds the owner to that name, unless the client has its own session. Requires that no call was made yet.
  void show_owner(std::string_view owner) {
    config_.who = caller_.who = lock::with_owner(caller_.who, owner);
  }

  // Makes one call at a time. `then` may make the next call, or respond. For a request that waits for a lock
  // or a run, `timeout` limits the time in the queue. The call is refused if the sender's account has no room
  // for the request and for the replies so far.
  void call(client::Question request, base::Duration timeout, Then then);
  // Like call(), but may use the session of an earlier request and leave it to a later one. The request must
  // bind nothing to the session, and the session must have the default settings unless it is kept.
  void call_in_any_session(client::Question request, base::Duration timeout, Then then);
  // Checks the grant that the last call has received, before the response reports it.
  void confirm(holder::Grant grant, base::Duration timeout, holder::Confirmation::OnConfirmed then);
  // Like call(), but a disconnect does not cancel it. It undoes a grant to a client that has disconnected.
  void undo(lock::Operation operation, base::Duration timeout, Then then);
  // Watches until the watch is canceled or refused. `on_update` receives the replies meanwhile.
  void watch(lock::Watch watch, client::Driver::OnNoticed on_update, Then then);
  client::Driver& client();
  bool uses(const client::Client& protocol) const { return client_ && &client_->protocol() == &protocol; }
  client::EventLoop& loop() { return loop_; }
  base::Result<client::Zone> find_zone(const std::string& name) const { return find_zone_(name); }
  // Returns the last report from the wait queue.
  const std::optional<lock::Queued>& queued() const { return queued_; }

  // Is called once, or not at all if the client has disconnected.
  void respond(const Response& response);
  // Replaces respond() for a response that lasts until the connection ends.
  void begin_stream(const std::string& type);
  void push(std::string_view text) { connection_->push(text); }
  void end_stream();

  // Returns how often this server has failed to serve a request that waits for a lock, an outcome or changes.
  // Returns nullopt if the request does not wait.
  std::optional<std::uint64_t> failed_attempts() const;
  // Ends that wait, because this server cannot serve it for the given reason.
  void end_wait(const std::string& reason);

  // The client has disconnected, and will not read a response.
  void on_disconnect();
  bool is_disconnected() const { return is_disconnected_; }

 private:
  // What lets a later request use the session.
  struct Reuse {
    std::optional<lock::Token> hold;
  };

  void on_finished(const Then& then, const client::Finished& finished);
  void limit_wait(base::Duration limit);
  void close_session();
  void drop_driver();

  client::EventLoop& loop_;
  SessionPool& sessions_;
  Caller caller_;
  OpenDriver open_driver_;
  std::shared_ptr<Responder> connection_;
  Request request_;
  Target target_;
  client::FindZone find_zone_;
  client::Config config_;
  std::unique_ptr<client::Driver> client_;
  std::optional<client::CallId> pending_call_;
  std::unique_ptr<client::Timer> wait_timer_;
  std::size_t reply_bytes_ = 0;
  bool is_waiting_ = false;
  std::optional<lock::Refused> outage_;
  std::optional<lock::Queued> queued_;
  std::optional<Reuse> reuse_;
  std::optional<holder::Confirmation> confirmation_;
  bool keeps_session_ = false;
  bool is_disconnected_ = false;
};

}  // namespace http
