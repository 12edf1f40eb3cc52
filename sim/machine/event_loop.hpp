// The event loop of a process on a simulated machine.
#pragma once

#include <map>
#include <memory>
#include <utility>

#include "core/client/event_loop.hpp"
#include "sim/engine/machine_clock.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim {

class EventLoop : public client::EventLoop {
 public:
  // `schedule` must arrange for a call of run_one() at that time.
  EventLoop(const Clock& clock, RandomStream& random, std::function<void(Time)> schedule)
      : clock_(clock), random_(random), schedule_(std::move(schedule)) {}

  Instant now() const override { return clock_.now(); }
  std::chrono::nanoseconds wall_time() const override;
  std::uint64_t random_seed() override;
  void post(std::function<void()> callback) override { add(Duration(0), std::move(callback)); }
  std::unique_ptr<client::Timer> make_timer() override;

  // Runs the first callback that is due. Every callback has its own event, which calls this.
  void run_one();
  void on_clock_jump();
  // Drops all callbacks, because the process has ended.
  void clear();

 private:
  class Timer;
  using Key = std::pair<Instant, std::uint64_t>;
  using Pending = std::map<Key, std::function<void()>>;

  Key add(Duration after, std::function<void()> callback);

  const Clock& clock_;
  RandomStream& random_;
  std::function<void(Time)> schedule_;
  // Timers have weak references, because a callback that is being destroyed may own one.
  std::shared_ptr<Pending> pending_ = std::make_shared<Pending>();
  std::uint64_t added_ = 0;
};

}  // namespace sim
