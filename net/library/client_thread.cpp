#include "net/library/client_thread.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <csignal>
#include <string>
#include <utility>

#include "core/api/refusal_class.hpp"
#include "core/base/duration.hpp"
#include "core/base/overload.hpp"
#include "core/client/acquire_result.hpp"
#include "core/holder/acquisition.hpp"
#include "net/library/include/lockd/client.hpp"

namespace lockd {

namespace {

// Translates a request that was not granted into the library's outcomes and messages.

struct Circumstances {
  std::string name;
  base::Duration waited;
  bool has_session;       // whose lease has time left
  bool is_canceled;       // by the program
  std::string rejection;  // why the endpoints cannot be used; empty if that is not known
  Refusal* refusal;       // may be null
};

using Reason = NotAcquired::Reason;

std::string format_millis(base::Duration duration) {
  return base::format_duration(std::chrono::floor<std::chrono::milliseconds>(duration));
}

void report_refusal(const lock::Refused& why, Refusal* to) {
  const auto& refusal_class = lock::class_of(why);
  if (to != nullptr) *to = {name_of(why.code), refusal_class.name, refusal_class.is_temporary};
}

NotAcquired refused(const std::string& name, const std::string& why) {
  return {Reason::refused, name + ": " + why};
}

// Also sets `refusal`, unless that is null.
NotAcquired refused(const std::string& name, const lock::Refused& why, Refusal* refusal) {
  report_refusal(why, refusal);
  return refused(name, why.text());
}

NotAcquired canceled(const std::string& name) {
  return {Reason::held, name + ": the wait was canceled"};
}

NotAcquired timed_out(const holder::Acquired& acquired, const Circumstances& request,
                      const std::optional<lock::Held>& held) {
  const auto& name = request.name;
  const auto within = " within " + format_millis(request.waited);
  if (request.is_canceled) return canceled(name);
  if (!request.rejection.empty()) return refused(name, request.rejection);
  if (!request.has_session || acquired.verdict == holder::Verdict::not_reached)
    return {Reason::no_answer, name + ": no server replied" + within};
  const auto holder = held && !held->holder.empty() ? ": held by " + held->holder : "";
  return {Reason::held, name + " was not acquired" + within + holder};
}

Outcome outcome_of(const holder::Acquired& acquired, const Circumstances& request) {
  const auto failure = [&](Reason reason, const std::string& why) -> Outcome {
    return NotAcquired{reason, request.name + ": " + why};
  };
  const auto unexpected = [&](const char* kind) {
    return failure(Reason::refused, std::string("unexpected reply from the server: ") + kind);
  };
  return base::visit(
      base::Overload{
          [&](const lock::Granted&) -> Outcome {
            if (acquired.verdict != holder::Verdict::too_late)
              return timed_out(acquired, request, std::nullopt);
            return failure(Reason::no_answer, "the hold had ended when its grant arrived");
          },
          [&](const lock::Held& held) {
            return failure(Reason::held, "held for " + format_millis(held.held_for) + " by " + held.holder);
          },
          [&](client::Blocked) { return failure(Reason::held, client::Blocked::kMessage); },
          [&](const client::WaitExpired& wait) -> Outcome { return timed_out(acquired, request, wait.held); },
          [&](const client::RateLimited& limited) -> Outcome {
            report_refusal(limited.quota, request.refusal);
            return timed_out(acquired, request, std::nullopt);
          },
          [&](const lock::Refused& why) -> Outcome { return refused(request.name, why, request.refusal); },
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
      client::interpret_acquire(acquired.outcome, acquired.queued));
}

std::uint64_t number_of_this_thread() {
  static std::atomic<std::uint64_t> last = 0;
  thread_local const std::uint64_t number = ++last;
  return number;
}

}  // namespace

ClientThread::ClientThread(client::Config config, net::Security security, std::string prefix)
    : prefix_(std::move(prefix)), work_(io_.get_executor()) {
  const base::Duration lease = config.session_ttl;
  driver_.emplace(io_, std::move(config), std::move(security));
  locks_.emplace(*driver_, loop_, lease);
  driver_->on_mismatch([this](const std::string& why) {
    mismatch_ = why;
    locks_->cancel_all();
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
    turns_.dismiss_waiters();
    locks_->close([this] { io_.stop(); });
  });
  thread_.join();
  {
    const std::lock_guard lock(mutex_);
    has_stopped_ = true;
  }
  // Tasks may have been posted after the loop stopped.
  io_.restart();
  io_.poll();
  locks_.reset();
  driver_.reset();
}

bool ClientThread::post(std::function<void()> task) {
  const std::lock_guard lock(mutex_);
  if (has_stopped_) return false;
  if (tasks_.empty()) boost::asio::post(io_, [this] { run_tasks(); });
  tasks_.push_back(std::move(task));
  return true;
}

// The event loop is first in, first out. It gets a few tasks at a time, so that renewals, replies and lease
// deadlines do not wait for a burst of calls.
void ClientThread::run_tasks() {
  constexpr int kTasksPerTurn = 64;
  for (int i = 0; i < kTasksPerTurn; ++i) {
    std::unique_lock lock(mutex_);
    const auto task = std::move(tasks_.front());
    tasks_.pop_front();
    const bool is_last = tasks_.empty();
    lock.unlock();
    task();
    if (is_last) return;
  }
  boost::asio::post(io_, [this] { run_tasks(); });
}

void ClientThread::acquire(std::string name, LockOptions options, Refusal* refusal, bool is_blocking,
                           std::function<void(Outcome)> done) {
  if (!process_.is_this_process())
    return done(refused(name, "the client belongs to the parent process; create another one after fork"));
  const auto hold = std::make_shared<Hold>(std::move(name), Caller{number_of_this_thread(), is_blocking});
  if (options.wait) options.wait = std::clamp(*options.wait, std::chrono::milliseconds(0), kDurationMax);
  const auto request = std::make_shared<Request>(Request{hold, std::move(options), refusal, std::move(done)});
  if (!post([this, request] { begin(request); })) request->done(refused(hold->name, "the client is closed"));
}

void ClientThread::begin(const RequestPtr& request) {
  const auto& hold = request->hold;
  const auto& name = hold->name;
  if (is_closing_) return request->done(refused(name, "the client is closed"));
  // The prefix would hide a name that begins with a dash, for example.
  for (const auto& checked : {lock::check_name(name), lock::check_name(prefix_ + name)}) {
    if (!checked) return request->done(refused(name, checked.failure(), request->refusal));
  }
  if (request->options.stop.stop_requested()) return request->done(canceled(name));
  if (const auto refusal = refuse_endless_wait(*hold)) return request->done(*refusal);
  if (!std::exchange(has_acquired_, true)) watch_for_exit();
  request->started = net::now();
  request->on_stop =
      std::make_unique<std::stop_callback<std::function<void()>>>(request->options.stop, [this, hold] {
        post([this, hold] { hold->id == 0 ? turns_.leave(*hold) : locks_->cancel(hold->id); });
      });
  turns_.enter(hold, request->options.wait, [this, request](bool has_turn) { on_turn(request, has_turn); });
}

// A thread that blocks cannot release its own locks. One that it has lost makes way for the new request.
std::optional<NotAcquired> ClientThread::refuse_endless_wait(const Hold& hold) {
  if (!hold.caller.is_blocking) return std::nullopt;
  if (const Hold* own = turns_.find(hold.name, hold.caller.thread)) {
    if (own->token == 0 || own->lease_deadline > net::now().since_origin.count())
      return refused(hold.name, "this thread already holds or has requested the lock");
    turns_.leave(*own);
  }
  if (!turns_.would_deadlock(hold.name, hold.caller.thread)) return std::nullopt;
  return NotAcquired{Reason::deadlock, hold.name + ": deadlock: its holder waits for a lock of this thread"};
}

void ClientThread::on_turn(const RequestPtr& request, bool has_turn) {
  Hold& hold = *request->hold;
  if (const auto id = has_turn ? locks_->acquire(request_for(request)) : std::nullopt) {
    hold.id = *id;
    return;
  }
  request->on_stop.reset();
  turns_.leave(hold);
  if (is_closing_) return request->done(refused(hold.name, "the client is closed"));
  if (request->options.stop.stop_requested()) return request->done(canceled(hold.name));
  request->done(
      NotAcquired{Reason::held, hold.name + ": held or requested by another caller of this client"});
}

holder::SessionLocks::Request ClientThread::request_for(const RequestPtr& request) {
  const auto& hold = request->hold;
  auto& options = request->options;
  holder::SessionLocks::Request wanted{prefix_ + hold->name, options.shared};
  if (options.wait)
    wanted.wait = std::max(*options.wait - (net::now() - request->started), base::Duration(0));
  wanted.wants_warning = options.on_lost != nullptr;
  wanted.on_deadline = [hold](base::Instant deadline) {
    hold->lease_deadline = deadline.since_origin.count();
  };
  wanted.on_lost = [this, hold](const std::string& why) {
    const std::lock_guard lock(hold->mutex);
    // Like another client, the next caller leaves the work the rest of the lease to stop.
    turns_.leave_after(*hold, base::Duration(hold->lease_deadline.exchange(0)) - net::now().since_origin);
    const auto callback = std::exchange(hold->on_lost, {});
    if (callback && !(is_closing_ && is_process_exiting())) callback(why);
  };
  wanted.done = [this, request, hold](const holder::Acquired& acquired) {
    request->on_stop.reset();
    if (acquired.verdict != holder::Verdict::granted) {
      turns_.leave(*hold);
      return request->done(failure_of(*request, acquired));
    }
    hold->thread = weak_from_this();
    hold->token = acquired.grant.granted.token.value;
    hold->lease_deadline = acquired.grant.deadline.since_origin.count();
    hold->on_lost = std::exchange(request->options.on_lost, {});
    request->done(Lock(hold));
  };
  return wanted;
}

Outcome ClientThread::failure_of(const Request& request, const holder::Acquired& acquired) const {
  const auto now = net::now();
  const bool has_session = driver_->session_deadline() > now;
  const auto& rejection = mismatch_.empty() ? driver_->certificate_refusal() : mismatch_;
  return outcome_of(acquired, {.name = request.hold->name,
                               .waited = now - request.started,
                               .has_session = has_session,
                               .is_canceled = request.options.stop.stop_requested(),
                               .rejection = has_session ? "" : rejection,
                               .refusal = request.refusal});
}

void ClientThread::release(const std::shared_ptr<Hold>& hold, const std::function<void(bool)>& done) {
  const bool is_posted = post([this, hold, done] {
    locks_->release(hold->id, done);
    turns_.leave(*hold);
  });
  if (!is_posted && done) done(false);
}

}  // namespace lockd
