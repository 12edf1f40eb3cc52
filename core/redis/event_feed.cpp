#include "core/redis/event_feed.hpp"

#include <algorithm>
#include <utility>

#include "core/redis/command_calls.hpp"

namespace redis {
namespace {

// Lock libraries subscribe only while they wait, so the watch outlasts short breaks.
constexpr std::chrono::seconds kFeedIdleCheck{5};
// One part of the backlog takes a few milliseconds.
constexpr std::size_t kStepsPerPart = 500'000;
constexpr std::size_t kBacklogBytesMax = 16u << 20;

std::size_t memory_of(const lock::Change& change) {
  return sizeof(change) + change.name.size() + change.who.size() + change.detail.size() +
         change.events.size();
}

Reply missed_messages() {
  return error("this server has missed some messages; subscribe again");
}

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
    report_gap(failure_of(finished.outcome));
  };
  driver_->begin(
      lock::Query(lock::Watch{.name = std::string(lock::kKeyScope), .since = {}, .for_pub_sub = true}),
      std::nullopt, on_refused, {}, lock::Consistency::linearizable,
      [this](const lock::Reply& reply) { on_reply(reply); });
  stop_when_unused();
}

void EventFeed::on_reply(const lock::Reply& reply) {
  if (const auto* changes = base::get_if<lock::Changes>(&reply)) {
    for (const auto& [account, subscribers] : subscribers_.accounts())
      cursors_.try_emplace(account, first_number_ + backlog_.size());
    for (const auto& change : changes->changes) backlog_bytes_ += memory_of(backlog_.emplace_back(change));
    if (backlog_bytes_ > kBacklogBytesMax) trim_backlog();
    if (!is_delivery_posted_) deliver_backlog();
  } else if (std::exchange(state_, State::running) == State::running) {
    report_gap(missed_messages());
  } else {
    while (!waiting_.empty()) waiting_.extract(waiting_.begin()).mapped()();
  }
}

void EventFeed::deliver_backlog() {
  const auto accounts = subscribers_.accounts();
  const auto end = first_number_ + backlog_.size();
  std::erase_if(cursors_, [&](const auto& cursor) { return !accounts.contains(cursor.first); });
  const auto behind =
      std::ranges::count_if(cursors_, [&](const auto& cursor) { return cursor.second < end; });
  const auto share = 1 + kStepsPerPart / std::max<std::size_t>(behind, 1);
  for (auto& [account, next] : cursors_) {
    auto& subscribers = *accounts.at(account);
    for (std::size_t steps = 0; next < end && steps < share; ++next)
      steps += subscribers.deliver(backlog_[next - first_number_]);
  }
  trim_backlog();
  is_delivery_posted_ = !backlog_.empty();
  if (is_delivery_posted_) loop_.post(lifeline_.guard([this] { deliver_backlog(); }));
}

// Drops what all accounts have received. Beyond the limit, it disconnects the accounts that are furthest
// behind.
void EventFeed::trim_backlog() {
  auto needed = first_number_ + backlog_.size();
  for (const auto& [account, next] : cursors_) needed = std::min(needed, next);
  for (; first_number_ < needed || backlog_bytes_ > kBacklogBytesMax; ++first_number_) {
    backlog_bytes_ -= memory_of(backlog_.front());
    backlog_.pop_front();
  }
  if (first_number_ == needed) return;
  for (const auto& [account, subscribers] : subscribers_.accounts()) {
    if (const auto at = cursors_.find(account); at != cursors_.end() && at->second < first_number_)
      subscribers->report_gap(missed_messages());
  }
  std::erase_if(cursors_, [&](const auto& cursor) { return cursor.second < first_number_; });
}

void EventFeed::report_gap(const Reply& error) {
  cursors_.clear();
  trim_backlog();
  for (const auto& [account, subscribers] : subscribers_.accounts()) subscribers->report_gap(error);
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
