// Warns a holder before its lease can end, at the time at which `lockctl run` would send SIGTERM, and reports
// the loss. It serves holders whose work is not killed.
#pragma once

#include <memory>

#include "core/holder/kill_plan.hpp"
#include "core/holder/lease.hpp"

namespace holder {

class LeaseWatch {
 public:
  LeaseWatch(client::EventLoop& loop, Lease lease, Duration ttl, KillPlan plan, OnNotice on_notice);

  // Sends the notices that are due, and keeps doing so until stop().
  void start();
  void check();
  void stop();

 private:
  enum class State : std::uint8_t { safe, warned, expired, over };

  void enter(State state, const Notice& notice);

  client::EventLoop& loop_;
  Lease lease_;
  Duration ttl_;
  KillPlan plan_;
  OnNotice notify_;
  std::unique_ptr<client::Timer> timer_;
  State state_ = State::safe;
};

}  // namespace holder
