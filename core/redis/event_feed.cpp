#include "core/redis/event_feed.hpp"

#include <utility>

#include "core/redis/command_calls.hpp"

namespace redis {
namespace {

// Lock libraries subscribe only while they wait, so the watch outlasts short breaks.
constexpr std::chrono::seconds kFeedIdleCheck{5};

}  // namespace

void EventFeed::await(std::int64_t client_id, std::function<void()> ready) {
  if (state_ == State::running) return ready();
  waiting_[client_id] = std::move(ready);
  if (state_ == State::stopped) start();
}

void EventFeed::start() {
  state_ = State::starting;
  if (!driver_) {
    client::Config config;
    config.endpoints = {"this server"};
    config.seed = loop_.random_seed();
    driver_ = open_driver_(std::move(config));
  }
  const auto on_refused = [this](const client::Finished& finished) {
    state_ = State::stopped;
    subscribers_.report_gap(failure_of(finished.outcome));
  };
  driver_->begin(
      lock::Query(lock::Watch{.name = std::string(lock::kKeyScope), .since = {}, .for_pub_sub = true}),
      std::nullopt, on_refused, {}, lock::Consistency::linearizable,
      [this](const lock::Reply& reply) { on_reply(reply); });
  stop_when_unused();
}

void EventFeed::on_reply(const lock::Reply& reply) {
  if (const auto* changes = base::get_if<lock::Changes>(&reply)) {
    for (const auto& change : changes->changes) subscribers_.deliver(change);
  } else if (std::exchange(state_, State::running) == State::running) {
    subscribers_.report_gap(error("this server has missed some messages; subscribe again"));
  } else {
    while (!waiting_.empty()) waiting_.extract(waiting_.begin()).mapped()();
  }
}

void EventFeed::stop_when_unused() {
  if (!timer_) timer_ = loop_.make_timer();
  timer_->start(kFeedIdleCheck, [this] {
    if (subscribers_.need_events()) return stop_when_unused();
    state_ = State::stopped;
    driver_.reset();
  });
}

}  // namespace redis
