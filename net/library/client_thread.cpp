#include "net/library/client_thread.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <csignal>
#include <utility>

#include "core/api/refusal_class.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/client/acquire_result.hpp"

namespace lockd {

namespace {

using namespace std::chrono_literals;

// Closing the session waits this long for the servers.
constexpr base::Duration kCloseWithin = 500ms;

using Reason = NotAcquired::Reason;

std::string format_millis(base::Duration duration) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(duration));
}

void report_refusal(const lock::Refused& refused, Refusal* to) {
  const auto& refusal_class = lock::class_of(refused);
  if (to != nullptr) *to = {name_of(refused.code), refusal_class.name, refusal_class.is_temporary};
}

}  // namespace

ClientThread::ClientThread(client::Config config, net::Security security)
    : lease_(config.session_ttl), work_(io_.get_executor()), timer_(io_) {
  driver_.emplace(io_, std::move(config), std::move(security));
  driver_->on_lost([this](lock::Token token, const std::string& why) {
    for (const auto& hold : std::vector(holds_.begin(), holds_.end()))
      if (hold->token == token) lose(*hold, why);
  });
  driver_->on_mismatch([this](const std::string& why) {
    mismatch_ = why;
    for (const auto& request : requests_) give_up(*request);
  });
}

// The thread blocks all signals, so that they reach the program's own threads.
void ClientThread::start() {
  sigset_t all, previous;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &previous);
  thread_ = std::thread([this] { io_.run(); });
  ::pthread_sigmask(SIG_SETMASK, &previous, nullptr);
}

void ClientThread::stop() {
  post([this] {
    is_closing_ = true;
    for (const auto& request : requests_) give_up(*request);
    if (requests_.empty()) close();
  });
  thread_.join();
  {
    const std::lock_guard lock(mutex_);
    has_stopped_ = true;
  }
  // Tasks may have been posted after the loop stopped.
  io_.restart();
  io_.poll();
  driver_.reset();
}

bool ClientThread::post(std::function<void()> task) {
  const std::lock_guard lock(mutex_);
  if (!has_stopped_) boost::asio::post(io_, std::move(task));
  return !has_stopped_;
}

void ClientThread::acquire(std::string name, LockOptions options, Refusal* refusal,
                           std::function<void(Outcome)> done) {
  const auto request =
      std::make_shared<Request>(Request{std::move(name), std::move(options), refusal, std::move(done)});
  if (!post([this, request] { begin(request); }))
    request->done(NotAcquired{Reason::refused, request->name + ": the client is closed"});
}

void ClientThread::begin(const RequestPtr& request) {
  const auto refuse = [&](const std::string& why) {
    request->done(NotAcquired{Reason::refused, request->name + ": " + why});
  };
  if (is_closing_) return refuse("the client is closed");
  if (const auto checked = lock::check_name(request->name); !checked) {
    report_refusal(checked.failure(), request->refusal);
    return refuse(checked.error());
  }
  const auto is_requested = [&](const auto& other) { return other->name == request->name; };
  const auto is_held = [&](const auto& hold) { return hold->name == request->name && !hold->is_released; };
  if (std::ranges::any_of(requests_, is_requested) || std::ranges::any_of(holds_, is_held)) {
    return refuse("this client already holds or has requested the lock; use one client per thread");
  }
  requests_.insert(request);
  request->started = net::now();
  lock::Acquire wanted;
  wanted.locks = {{request->name, request->options.shared ? lock::Mode(lock::Shared{}) : lock::Exclusive{}}};
  const auto& wait = request->options.wait;
  wanted.wait = wait != 0ms;
  request->call = driver_->begin(
      lock::Operation(std::move(wanted)), wait == 0ms ? lease_ : std::optional<base::Duration>(wait),
      [this, request](const client::Finished& result) { finished(request, result); },
      [request](const lock::Queued& queued) { request->queued = queued; });
  arm();
}

void ClientThread::finished(const RequestPtr& request, const client::Finished& result) {
  requests_.erase(request);
  request->done(outcome_of(*request, result));
  if (is_closing_ && requests_.empty()) close();
}

Outcome ClientThread::outcome_of(const Request& request, const client::Finished& result) {
  const auto failure = [&](Reason reason, const std::string& why) -> Outcome {
    return NotAcquired{reason, request.name + ": " + why};
  };
  const auto refusal = [&](const lock::Refused& refused) {
    report_refusal(refused, request.refusal);
    return failure(Reason::refused, refused.text());
  };
  const auto unexpected = [&](const char* kind) {
    return failure(Reason::refused, std::string("unexpected reply from the server: ") + kind);
  };
  return base::visit(
      base::Overload{
          [&](const lock::Granted& grant) -> Outcome { return granted(request, result, grant); },
          [&](const lock::Held& held) {
            return failure(Reason::held, "held for " + format_millis(held.held_for) + " by " + held.holder);
          },
          [&](client::Blocked) { return failure(Reason::held, client::Blocked::kMessage); },
          [&](const client::WaitExpired& wait) -> Outcome { return timed_out(request, wait.held); },
          [&](const client::RateLimited& limited) -> Outcome {
            report_refusal(limited.quota, request.refusal);
            return timed_out(request, std::nullopt);
          },
          [&](const lock::Refused& refused) { return refusal(refused); },
          [&](const lock::Deadlock& deadlock) {
            std::string cycle;
            for (const auto& [who, waits_for] : deadlock.cycle)
              cycle += (cycle.empty() ? "" : ", ") + who + " waits for " + waits_for;
            return failure(Reason::deadlock, "deadlock: " + cycle);
          },
          [&](const lock::SessionExpired&) {
            return failure(Reason::no_answer,
                           "the session expired: no renewal reached the servers within the lease");
          },
          [&](client::Unknown) -> Outcome {
            return OutcomeUnknown{request.name +
                                  ": outcome unknown: the connection was lost during the request; "
                                  "if the lock was granted, it expires with its lease"};
          },
          // The library never requests the queueing that lets a later request supersede an earlier one.
          [&](const lock::Superseded& superseded) { return unexpected(name_of(lock::Reply(superseded))); },
          [&](client::UnexpectedReply reply) { return unexpected(reply.kind); },
      },
      client::interpret_acquire(result.outcome, request.queued));
}

NotAcquired ClientThread::timed_out(const Request& request, const std::optional<lock::Held>& held) const {
  const auto within = " within " + format_millis(net::now() - request.started);
  if (!has_live_session() && !mismatch_.empty()) return {Reason::refused, request.name + ": " + mismatch_};
  if (const auto& refusal = driver_->certificate_refusal(); !has_live_session() && !refusal.empty())
    return {Reason::refused, request.name + ": " + refusal};
  if (!has_live_session()) return {Reason::no_answer, request.name + ": no server replied" + within};
  const auto holder = held && !held->holder.empty() ? ": held by " + held->holder : "";
  return {Reason::held, request.name + " was not acquired" + within + holder};
}

Lock ClientThread::granted(const Request& request, const client::Finished& result,
                           const lock::Granted& granted) {
  const std::shared_ptr<Hold> hold(new Hold{.name = request.name,
                                            .token = granted.token,
                                            .session = driver_->session().value_or(lock::SessionId()),
                                            .sequence = result.sequence,
                                            .ends_by = granted.ends_by,
                                            .thread = weak_from_this(),
                                            .on_lost = request.options.on_lost});
  if (const auto until = deadline_of(*hold)) hold->lease_deadline = until->since_origin.count();
  holds_.insert(hold);
  arm();
  return Lock(hold);
}

void ClientThread::release(const std::shared_ptr<Hold>& hold, const std::function<void()>& done) {
  if (!post([this, hold, done] { send_release(hold, done); }) && done) done();
}

// The session would keep the hold alive, so the release is retried until a server replies or the session
// ends.
void ClientThread::send_release(const std::shared_ptr<Hold>& hold, std::function<void()> done) {
  hold->is_released = true;
  hold->on_released = std::move(done);
  if (!holds_.contains(hold) || is_closing_ || driver_->session() != hold->session)
    return finish_release(hold);
  driver_->begin(lock::Operation(lock::Leave{hold->sequence}), std::nullopt,
                 [this, hold](const client::Finished& result) {
                   const auto* reply = base::get_if<lock::Reply>(&result.outcome);
                   if (reply && base::holds_alternative<lock::NotHeld>(*reply)) hold->lease_deadline = 0;
                   finish_release(hold);
                 });
}

void ClientThread::finish_release(const std::shared_ptr<Hold>& hold) {
  holds_.erase(hold);
  if (const auto callback = std::exchange(hold->on_released, {})) callback();
}

void ClientThread::lose(Hold& hold, const std::string& why) {
  const std::lock_guard lock(hold.mutex);
  hold.lease_deadline = 0;
  if (const auto callback = std::exchange(hold.on_lost, {})) callback(why);
}

std::optional<base::Instant> ClientThread::deadline_of(const Hold& hold) const {
  const auto until =
      driver_->session() == hold.session ? driver_->hold_deadline(hold.token, hold.ends_by) : std::nullopt;
  return until && *until > net::now() ? until : std::nullopt;
}

bool ClientThread::has_live_session() const {
  const auto until = driver_->session_deadline();
  return until && *until > net::now();
}

void ClientThread::check() {
  for (const auto& hold : std::vector(holds_.begin(), holds_.end())) {
    const auto until = deadline_of(*hold);
    if (!until && hold->is_released) {
      finish_release(hold);
    } else if (!until) {
      lose(*hold, "the lease expired: no server replied in time");
    } else if (hold->lease_deadline != 0) {
      hold->lease_deadline = until->since_origin.count();
    }
  }
  // Without a server for a whole lease, a request has lost its place in the wait queue or never had one.
  for (const auto& request : requests_)
    if (!has_live_session() && net::now() - request->started >= lease_) give_up(*request);
}

// The session is renewed several times in each lease, and the deadlines are updated as often.
void ClientThread::arm() {
  if (std::exchange(is_armed_, true)) return;
  timer_.start(std::clamp<base::Duration>(lease_ / 10, 10ms, 1s), [this] {
    is_armed_ = false;
    check();
    if (!requests_.empty() || !holds_.empty()) arm();
  });
}

void ClientThread::give_up(Request& request) {
  if (!std::exchange(request.is_given_up, true)) driver_->give_up(request.call);
}

void ClientThread::close() {
  driver_->begin(client::CloseSession{}, kCloseWithin, [this](const client::Finished&) {
    for (const auto& hold : std::vector(holds_.begin(), holds_.end())) {
      if (!hold->is_released) hold->lease_deadline = 0;
      finish_release(hold);
    }
    io_.stop();
  });
}

}  // namespace lockd
