#include "net/http/outage_watch.hpp"

#include <algorithm>
#include <utility>

#include "core/holder/calls.hpp"

namespace net::http {
namespace {

constexpr base::Duration kPollInterval = std::chrono::milliseconds(500);

}  // namespace

OutageWatch::OutageWatch(client::EventLoop& loop, ::http::OpenDriver open_driver, const Exchanges& exchanges,
                         base::Duration tolerated)
    : loop_(loop),
      open_driver_(std::move(open_driver)),
      exchanges_(exchanges),
      tolerated_(tolerated),
      timer_(loop.make_timer()) {
  schedule();
}

std::vector<std::shared_ptr<::http::Exchange>> OutageWatch::waiting() const {
  std::vector<std::shared_ptr<::http::Exchange>> found;
  for (const auto& weak : exchanges_) {
    if (auto exchange = weak.lock(); exchange && exchange->waiting_since())
      found.push_back(std::move(exchange));
  }
  return found;
}

void OutageWatch::schedule() {
  timer_->start(kPollInterval, [this] { poll(); });
}

void OutageWatch::poll() {
  if (waiting().empty()) {
    outage_since_.reset();
    driver_.reset();
    return schedule();
  }
  if (!driver_) {
    client::Config config;
    config.endpoints = {"this server"};
    config.seed = loop_.random_seed();
    driver_ = open_driver_(std::move(config));
  }
  driver_->begin(lock::Query(lock::GetHealth{}), tolerated_,
                 [this](const client::Finished& finished) { on_health(finished); });
}

void OutageWatch::on_health(const client::Finished& finished) {
  schedule();
  const auto* health = holder::reply_as<lock::Health>(finished.outcome);
  if (health == nullptr || !health->state) return;
  if (health->state->service() != lock::Service::none) return outage_since_.reset();
  const auto now = loop_.now();
  if (!outage_since_) outage_since_ = now;
  for (const auto& exchange : waiting()) {
    const auto since = exchange->waiting_since();
    if (since && now - std::max(*since, *outage_since_) >= tolerated_)
      exchange->end_wait(health->state->reason);
  }
}

}  // namespace net::http
