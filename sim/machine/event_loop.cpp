#include "sim/machine/event_loop.hpp"

#include <algorithm>

namespace sim {

class EventLoop::Timer : public client::Timer {
 public:
  explicit Timer(EventLoop& loop) : loop_(loop) {}
  ~Timer() override { Timer::cancel(); }

  void start(Duration after, std::function<void()> expired) override {
    cancel();
    pending_ = loop_.pending_;
    key_ = loop_.add(after, std::move(expired));
  }
  void cancel() override {
    // The callback is destroyed after it has left the map.
    if (const auto pending = std::exchange(pending_, {}).lock()) pending->extract(key_);
  }

 private:
  EventLoop& loop_;
  std::weak_ptr<Pending> pending_;
  Key key_;
};

std::chrono::nanoseconds EventLoop::wall_time() const {
  return clock_.wall_time();
}

std::uint64_t EventLoop::random_seed() {
  return random_.next();
}

std::unique_ptr<client::Timer> EventLoop::make_timer() {
  return std::make_unique<Timer>(*this);
}

EventLoop::Key EventLoop::add(Duration after, std::function<void()> callback) {
  // A longer wait would overflow the conversion to simulated time, and no run lasts that long.
  constexpr Duration kWaitMax = std::chrono::hours(24 * 365 * 50);
  const Key key{now() + std::clamp(after, Duration(0), kWaitMax), ++added_};
  pending_->emplace(key, std::move(callback));
  schedule_(clock_.when(key.first));
  return key;
}

void EventLoop::run_one() {
  if (pending_->empty() || pending_->begin()->first.first > now()) return;
  pending_->extract(pending_->begin()).mapped()();
}

void EventLoop::on_clock_jump() {
  for (const auto& [key, callback] : *pending_) schedule_(clock_.when(key.first));
}

void EventLoop::clear() {
  // Destroying a callback may post another.
  while (!pending_->empty()) std::exchange(pending_, std::make_shared<Pending>());
}

}  // namespace sim
