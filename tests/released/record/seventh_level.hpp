// Generates the commands that level 7 has added or changed: the wall clock, entries that are released before
// their work ends, releases after a stop, and former schedules of jobs.
#pragma once

#include <string>

#include "tests/released/record/recorded_clients.hpp"

namespace released {

class SeventhLevel : public RecordedClients {
 public:
  using RecordedClients::RecordedClients;

  void step() {
    name_ = "seventh/" + std::to_string(++steps_);
    const auto kind = below(8);
    if (kind < 1)
      set_wall_clock();
    else if (kind < 3)
      release_before_the_work_ends();
    else if (kind < 6)
      stop_work();
    else
      change_schedule();
    close_sessions();
  }

  // A raised `ttl_max` does not limit a request without expiry. Requires the default limits.
  void hold_under_raised_lease_limit() {
    lock::Limits limits;
    limits.ttl_max *= 2;
    cluster_.apply(GroupId(0), {lock::Configure{lock::settings_of(limits), root()}});
    name_ = "seventh/raised";
    Client client = open();
    auto acquire = detached(name_, "x");
    acquire.detached = lock::kNoExpiry;
    send(client, lock::Release{name_, token_of(send(client, acquire))});
    cluster_.apply(GroupId(0), {lock::Configure{lock::settings_of(lock::Limits()), root()}});
    close_sessions();
  }

 private:
  void set_wall_clock() {
    const auto offset = static_cast<std::int64_t>(1'800'000'000'000 + below(100'000));
    const auto epoch = one_in(2) ? cluster_.machine(group()).counters().token.value + below(1'000) : 0;
    cluster_.apply(group(), {lock::SetWallClock{offset, epoch}});
  }

  // The owner's next request does not get the released entry.
  void release_before_the_work_ends() {
    Client holder = open();
    auto acquire = detached(name_, "x");
    if (one_in(2)) acquire.detached = lock::kNoExpiry;
    const auto token = token_of(send(holder, acquire));
    lock::Renew renewal{name_, token, kLease, entry_of(holder)};
    renewal.is_released = true;
    send(holder, renewal);
    if (one_in(3)) move_name();
    Client next = open();
    acquire.wait = false;
    send(next, acquire);
    send(next, lock::Break{name_, token, "dead", true});
  }

  // A holder with a lock delay releases after its work was stopped, with or without a break.
  void stop_work() {
    Client holder = open();
    Client waiter = open("m1:1");
    auto acquire = detached(name_);
    if (one_in(2)) acquire.detached.reset();
    acquire.lock_delay = lock::Millis(one_in(4) ? 0 : 120);
    const auto token = token_of(send(holder, acquire));
    const auto entry = entry_of(holder);
    if (one_in(2)) send(waiter, lock::Break{name_, token, "stuck"});
    lock::Renew renewal{name_, token, kLease * 2, entry};
    renewal.is_stopping = true;
    if (!one_in(3)) send(holder, renewal);
    if (one_in(4)) move_name();
    send(waiter, detached(name_));
    lock::Release release{name_, token, entry};
    lock::Leave leave{entry.acquire, name_};
    release.was_stopped = leave.was_stopped = !one_in(4);
    send(holder, acquire.detached ? lock::Operation(release) : lock::Operation(leave));
    for (int step = 0; step < 3; ++step) let_time_pass();
  }

  // Two crontabs call a job with different schedules, and an operator may allow the former one again.
  void change_schedule() {
    Client client = open();
    const auto run = [&](std::int64_t now, std::int64_t length_ms) {
      auto once = call_at(now, length_ms);
      if (one_in(2)) once.claim->next_ends = once.period->ends + length_ms;
      if (const auto token = token_of(send(client, once)))
        send(client, lock::FinishOnce{name_, token, 0, {}});
    };
    run(100 * kPeriodMs, kPeriodMs);
    run(102 * kPeriodMs, 2 * kPeriodMs);
    if (one_in(4)) move_name();
    run(104 * kPeriodMs, kPeriodMs);
    if (one_in(2)) send(client, lock::RemoveJob{name_, std::to_string(kPeriodMs) + "ms"});
    run((one_in(2) ? 105 : 110) * kPeriodMs, kPeriodMs);
    send(client, lock::RemoveJob{name_});
  }
};

}  // namespace released
