#include "core/startup/health_poll.hpp"

#include <utility>

namespace startup {

namespace {

base::Result<lock::Health> health_in(const base::Result<lock::Reply>& reply) {
  if (!reply) return reply.failure();
  if (const auto* health = base::get_if<lock::Health>(&reply.value())) return *health;
  const auto* refused = base::get_if<lock::Refused>(&reply.value());
  return base::Error{refused ? refused->text() : "unexpected reply"};
}

}  // namespace

Call::Call(peers::Transport& transport, const std::string& address, lock::Request request,
           base::Duration timeout, Done done, base::ClusterId cluster)
    : request_(std::move(request)), done_(std::move(done)), timer_(transport.loop().make_timer()) {
  timer_->start(timeout, [this] { finish(base::Error{"timed out"}); });
  connection_ =
      transport.connect_as_client(address, false, timeout,
                                  {.hello =
                                       [this, cluster](const wire::ServerHello& hello) {
                                         if (cluster && hello.cluster && hello.cluster != cluster)
                                           return finish(base::Error{"another cluster"});
                                         connection_->send({.call = 1, .request = request_});
                                       },
                                   .reply = [this](const lock::Reply& reply) { finish(reply); },
                                   .closed = [this](const std::string& why) { finish(base::Error{why}); }});
}

void Call::finish(const base::Result<lock::Reply>& result) {
  timer_->cancel();
  connection_.reset();
  std::exchange(done_, {})(result);
}

HealthPoll::HealthPoll(peers::Transport& transport, const std::vector<std::string>& addresses,
                       base::Duration timeout, Done done, OnAnswer on_answer)
    : pending_(addresses.size() + 1),
      done_(std::move(done)),
      on_answer_(std::move(on_answer)),
      start_(transport.loop().make_timer()) {
  // This completes a poll without addresses.
  start_->start(base::Duration(0), [this] { count_down(); });
  for (const auto& address : addresses) {
    const auto on_reply = [this, index = answers_.size()](const base::Result<lock::Reply>& reply) {
      answers_[index].health = health_in(reply);
      if (on_answer_) on_answer_(answers_[index]);
      count_down();
    };
    answers_.push_back({address, base::Error{}});
    calls_.push_back(
        std::make_unique<Call>(transport, address, lock::Query(lock::GetHealth{}), timeout, on_reply));
  }
}

void HealthPoll::count_down() {
  if (--pending_ == 0) std::exchange(done_, {})(std::exchange(answers_, {}));
}

}  // namespace startup
