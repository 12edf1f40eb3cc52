#include "library/client_thread.hpp"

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

// For a session's end, where the servers answer.
constexpr base::Duration kCloseWithin = 500ms;

using Reason = NotAcquired::Reason;

std::string in_words(base::Duration duration) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(duration));
}

void report_refusal(const lock::Refused& refused, Refusal* to) {
  const auto& its = lock::class_of(refused);
  if (to != nullptr) *to = {name_of(refused.code), its.name, its.is_temporary};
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
    mixture_ = why;
    for (const auto& request : requests_) give_up(*request);
  });
}

// Signals are for the threads that expect them.
void ClientThread::start() {
  sigset_t all, former;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &former);
  thread_ = std::thread([this] { io_.run(); });
  ::pthread_sigmask(SIG_SETMASK, &former, nullptr);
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
  // What was posted behind the end.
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
    request->done(NotAcquired{Reason::refused, request->name + ": the client has ended"});
}

void ClientThread::begin(const RequestPtr& request) {
  const auto refuse = [&](const std::string& why) {
    request->done(NotAcquired{Reason::refused, request->name + ": " + why});
  };
  if (is_closing_) return refuse("the client has ended");
  if (const auto checked = lock::check_name(request->name); !checked) {
    report_refusal(checked.failure(), request->refusal);
    return refuse(checked.error());
  }
  const auto asks = [&](const auto& other) { return other->name == request->name; };
  const auto has = [&](const auto& hold) { return hold->name == request->name && !hold->is_given_back; };
  if (std::ranges::any_of(requests_, asks) || std::ranges::any_of(holds_, has)) {
    return refuse("this client holds it or asks for it already; another thread takes a client of its own");
  }
  requests_.insert(request);
  request->begun = net::now();
  lock::Acquire wanted;
  wanted.locks = {{request->name, request->options.shared ? lock::Mode(lock::Shared{}) : lock::Exclusive{}}};
  const auto& wait = request->options.wait;
  wanted.wait = wait != 0ms;
  request->call = driver_->begin(
      lock::Operation(std::move(wanted)), wait == 0ms ? lease_ : std::optional<base::Duration>(wait),
      [this, request](const client::Finished& answer) { finished(request, answer); },
      [request](const lock::Queued& queued) { request->queued = queued; });
  arm();
}

void ClientThread::finished(const RequestPtr& request, const client::Finished& answer) {
  requests_.erase(request);
  request->done(judge(*request, answer));
  if (is_closing_ && requests_.empty()) close();
}

Outcome ClientThread::judge(const Request& request, const client::Finished& answer) {
  const auto failure = [&](Reason reason, const std::string& why) -> Outcome {
    return NotAcquired{reason, request.name + ": " + why};
  };
  const auto refusal = [&](const lock::Refused& refused) {
    report_refusal(refused, request.refusal);
    return failure(Reason::refused, refused.text());
  };
  const auto unexpected = [&](const char* kind) {
    return failure(Reason::refused, std::string("the answer does not belong to the question: ") + kind);
  };
  return base::visit(
      base::Overload{
          [&](const lock::Granted& grant) -> Outcome { return granted(request, answer, grant); },
          [&](const lock::Held& held) {
            return failure(Reason::held, "held for " + in_words(held.held_for) + " by " + held.holder);
          },
          [&](client::Blocked) { return failure(Reason::held, client::Blocked::kMessage); },
          [&](const client::WaitExpired& wait) -> Outcome { return not_in_time(request, wait.held); },
          [&](const client::RateLimited& limited) { return refusal(limited.quota); },
          [&](const lock::Refused& refused) { return refusal(refused); },
          [&](const lock::Deadlock& deadlock) {
            std::string cycle;
            for (const auto& [who, waits_for] : deadlock.cycle)
              cycle += (cycle.empty() ? "" : ", ") + who + " waits for " + waits_for;
            return failure(Reason::deadlock, "waiting would never end: " + cycle);
          },
          [&](const lock::SessionExpired&) {
            return failure(Reason::no_answer,
                           "the servers have heard nothing of this client for the length of its lease");
          },
          [&](client::Unknown) -> Outcome {
            return OutcomeUnknown{request.name +
                                  ": whether it was acquired is unknown: the cluster was lost "
                                  "while asking; a lock that nobody uses ends with its lease"};
          },
          // The library never requests the queueing that lets a later request supersede an earlier one.
          [&](const lock::Superseded& superseded) { return unexpected(name_of(lock::Reply(superseded))); },
          [&](client::UnexpectedReply reply) { return unexpected(reply.kind); },
      },
      client::interpret_acquire(answer.outcome, request.queued));
}

NotAcquired ClientThread::not_in_time(const Request& request, const std::optional<lock::Held>& held) const {
  const auto within = " within " + in_words(net::now() - request.begun);
  if (!is_heard() && !mixture_.empty()) return {Reason::refused, request.name + ": " + mixture_};
  if (!is_heard()) return {Reason::no_answer, request.name + ": no server answered" + within};
  const auto holder = held && !held->holder.empty() ? ": held by " + held->holder : "";
  return {Reason::held, request.name + " was not acquired" + within + holder};
}

Lock ClientThread::granted(const Request& request, const client::Finished& answer,
                           const lock::Granted& granted) {
  const std::shared_ptr<Hold> hold(new Hold{.name = request.name,
                                            .token = granted.token,
                                            .session = driver_->session().value_or(lock::SessionId()),
                                            .sequence = answer.sequence,
                                            .ends_by = granted.ends_by,
                                            .thread = weak_from_this(),
                                            .on_lost = request.options.on_lost});
  if (const auto until = deadline_of(*hold)) hold->stands_until = until->since_origin.count();
  holds_.insert(hold);
  arm();
  return Lock(hold);
}

void ClientThread::release(const std::shared_ptr<Hold>& hold, const std::function<void()>& over) {
  if (!post([this, hold, over] { give_back(hold, over); }) && over) over();
}

// The session goes on, and would keep it alive: so this is asked until it is answered, or the session over.
void ClientThread::give_back(const std::shared_ptr<Hold>& hold, std::function<void()> then) {
  hold->is_given_back = true;
  hold->on_over = std::move(then);
  if (!holds_.contains(hold) || is_closing_ || driver_->session() != hold->session) return over(hold);
  driver_->begin(lock::Operation(lock::Leave{hold->sequence}), std::nullopt,
                 [this, hold](const client::Finished& answer) {
                   const auto* reply = base::get_if<lock::Reply>(&answer.outcome);
                   if (reply && base::holds_alternative<lock::NotHeld>(*reply)) hold->stands_until = 0;
                   over(hold);
                 });
}

void ClientThread::over(const std::shared_ptr<Hold>& hold) {
  holds_.erase(hold);
  if (const auto tell = std::exchange(hold->on_over, {})) tell();
}

void ClientThread::lose(Hold& hold, const std::string& why) {
  const std::lock_guard lock(hold.mutex);
  hold.stands_until = 0;
  if (const auto tell = std::exchange(hold.on_lost, {})) tell(why);
}

std::optional<base::Instant> ClientThread::deadline_of(const Hold& hold) const {
  const auto until = driver_->session() == hold.session ? driver_->hold_deadline(hold.ends_by) : std::nullopt;
  return until && *until > net::now() ? until : std::nullopt;
}

bool ClientThread::is_heard() const {
  const auto until = driver_->session_deadline();
  return until && *until > net::now();
}

void ClientThread::check() {
  for (const auto& hold : std::vector(holds_.begin(), holds_.end())) {
    const auto until = deadline_of(*hold);
    if (!until && hold->is_given_back) {
      over(hold);
    } else if (!until) {
      lose(*hold, "its lease has ended: no server answered for so long");
    } else if (hold->stands_until != 0) {
      hold->stands_until = until->since_origin.count();
    }
  }
  // Whoever has been silent for so long has lost its place in the queue, or never had one.
  for (const auto& request : requests_)
    if (!is_heard() && net::now() - request->begun >= lease_) give_up(*request);
}

// Renewals come several times a lease, and what they have moved is looked up as often.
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
      if (!hold->is_given_back) hold->stands_until = 0;
      over(hold);
    }
    io_.stop();
  });
}

}  // namespace lockd
