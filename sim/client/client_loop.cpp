#include "sim/client/client_loop.hpp"

#include <algorithm>

namespace sim {

class ClientLoop::Timer : public client::Timer {
 public:
  explicit Timer(ClientLoop& loop) : loop_(loop) {}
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
  ClientLoop& loop_;
  std::weak_ptr<Pending> pending_;
  Key key_;
};

std::chrono::nanoseconds ClientLoop::wall_time() const {
  constexpr std::chrono::seconds kStartOfRun{1'767'225'600};  // 2026-01-01
  return kStartOfRun + machine_.now();
}

std::uint64_t ClientLoop::random_seed() {
  return machine_.random.next();
}

std::unique_ptr<client::Timer> ClientLoop::make_timer() {
  return std::make_unique<Timer>(*this);
}

ClientLoop::Key ClientLoop::add(Duration after, std::function<void()> callback) {
  // A longer wait would overflow the conversion to simulated time, and no run lasts that long.
  constexpr Duration kWaitMax = std::chrono::hours(24 * 365 * 50);
  const Key key{now() + std::clamp(after, Duration(0), kWaitMax), ++added_};
  pending_->emplace(key, std::move(callback));
  schedule(key.first);
  return key;
}

void ClientLoop::schedule(Instant at) const {
  machine_.schedule(machine_.clock.when(at), EventKind::client_alarm);
}

void ClientLoop::run_one() {
  if (pending_->empty() || pending_->begin()->first.first > now()) return;
  pending_->extract(pending_->begin()).mapped()();
}

void ClientLoop::on_clock_jump() {
  for (const auto& [key, callback] : *pending_) schedule(key.first);
}

void ClientLoop::clear() {
  // Destroying a callback may post another.
  while (!pending_->empty()) std::exchange(pending_, std::make_shared<Pending>());
}

}  // namespace sim
