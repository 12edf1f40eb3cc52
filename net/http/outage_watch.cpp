#include "net/http/outage_watch.hpp"

#include <utility>

#include "core/holder/calls.hpp"

namespace net::http {
namespace {

constexpr base::Duration kPollInterval = std::chrono::milliseconds(500);
// An attempt that lasts this long has succeeded: a client leaves a silent server earlier.
constexpr base::Duration kServedAfter = std::chrono::seconds(3);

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

void OutageWatch::schedule() {
  timer_->start(kPollInterval, [this] { poll(); });
}

void OutageWatch::poll() {
  driver_.reset();
  const auto now = loop_.now();
  const auto earlier = std::exchange(failures_, {});
  Exchanges failing;
  for (const auto& weak : exchanges_) {
    const auto exchange = weak.lock();
    const auto count = exchange ? exchange->failed_attempts() : std::nullopt;
    if (!count) continue;
    const auto known = earlier.find(weak);
    auto& failures = failures_[weak] = known == earlier.end() ? Failures{*count} : known->second;
    if (std::exchange(failures.count, *count) == *count) continue;
    if (!failures.first || now - failures.latest > kServedAfter) failures.first = now;
    failures.latest = now;
    if (now - *failures.first >= tolerated_) failing.push_back(weak);
  }
  failing.empty() ? schedule() : end_with_reason(std::move(failing));
}

void OutageWatch::end_with_reason(Exchanges failing) {
  client::Config config;
  config.endpoints = {"this server"};
  config.seed = loop_.random_seed();
  driver_ = open_driver_(std::move(config));
  driver_->begin(
      lock::Query(lock::GetHealth{}), kPollInterval,
      [this, failing = std::move(failing)](const client::Finished& finished) {
        const auto* health = holder::reply_as<lock::Health>(finished.outcome);
        const bool is_down = health && health->state && health->state->service() == lock::Service::none;
        const auto reason = is_down ? health->state->reason : "it reaches no leader for these names";
        for (const auto& weak : failing) {
          if (const auto exchange = weak.lock()) exchange->end_wait(reason);
        }
        schedule();
      });
}

}  // namespace net::http
