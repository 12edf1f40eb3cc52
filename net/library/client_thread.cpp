#include "net/library/client_thread.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <csignal>
#include <utility>

#include "net/library/outcomes.hpp"

namespace lockd {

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
  if (!has_stopped_) boost::asio::post(io_, std::move(task));
  return !has_stopped_;
}

void ClientThread::acquire(std::string name, LockOptions options, Refusal* refusal,
                           std::function<void(Outcome)> done) {
  if (!process_.is_this_process())
    return done(refused(name, "the client belongs to the parent process; create another one after fork"));
  const auto request =
      std::make_shared<Request>(Request{std::move(name), std::move(options), refusal, std::move(done)});
  if (!post([this, request] { begin(request); }))
    request->done(refused(request->name, "the client is closed"));
}

void ClientThread::begin(const RequestPtr& request) {
  const auto& name = request->name;
  if (is_closing_) return request->done(refused(name, "the client is closed"));
  // The prefix would hide a name that begins with a dash, for example.
  for (const auto& checked : {lock::check_name(name), lock::check_name(prefix_ + name)}) {
    if (!checked) return request->done(refused(name, checked.failure(), request->refusal));
  }
  if (request->options.stop.stop_requested()) return request->done(canceled(name));
  if (!std::exchange(has_acquired_, true)) watch_for_exit();
  request->started = net::now();
  const auto hold = std::make_shared<Hold>();
  const auto id = locks_->acquire(request_for(request, hold));
  if (!id) {
    return request->done(
        refused(name, "this client already holds or has requested the lock; use one client per thread"));
  }
  hold->id = *id;
  request->on_stop = std::make_unique<std::stop_callback<std::function<void()>>>(
      request->options.stop, [this, id = *id] { post([this, id] { locks_->cancel(id); }); });
}

holder::SessionLocks::Request ClientThread::request_for(const RequestPtr& request,
                                                        const std::shared_ptr<Hold>& hold) {
  auto& options = request->options;
  holder::SessionLocks::Request wanted{prefix_ + request->name, options.shared};
  if (options.wait) wanted.wait = std::clamp(*options.wait, std::chrono::milliseconds(0), kDurationMax);
  wanted.wants_warning = options.on_lost != nullptr;
  wanted.on_deadline = [hold](base::Instant deadline) {
    hold->lease_deadline = deadline.since_origin.count();
  };
  wanted.on_lost = [this, hold](const std::string& why) {
    const std::lock_guard lock(hold->mutex);
    hold->lease_deadline = 0;
    const auto callback = std::exchange(hold->on_lost, {});
    if (callback && !(is_closing_ && is_process_exiting())) callback(why);
  };
  wanted.done = [this, request, hold](const holder::Acquired& acquired) {
    request->on_stop.reset();
    if (acquired.verdict != holder::Verdict::granted) return request->done(failure_of(*request, acquired));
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
  return outcome_of(acquired, {.name = request.name,
                               .waited = now - request.started,
                               .has_session = has_session,
                               .is_canceled = request.options.stop.stop_requested(),
                               .rejection = has_session ? "" : rejection,
                               .refusal = request.refusal});
}

void ClientThread::release(holder::SessionLocks::Id id, const std::function<void(bool)>& done) {
  if (!post([this, id, done] { locks_->release(id, done); }) && done) done(false);
}

}  // namespace lockd
