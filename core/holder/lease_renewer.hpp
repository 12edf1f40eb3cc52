// Renews a detached hold for as long as a process lives, as `lockctl acquire --while-pid` does.
#pragma once

#include <memory>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/holder/calls.hpp"

namespace holder {

struct DetachedHold {
  std::string name;
  lock::Token token;
  lock::Millis ttl;
  lock::DetachedEntry entry = {};
  bool entered = false;  // The hold already existed, and others keep holding it.
};

// Releases only this entry of the hold, and closes the session. Level 1 can release only whole holds, so
// there a re-acquired hold ends with its lease.
void release_entry(client::Driver& driver, const DetachedHold& hold, Duration within, Done done);

class LeaseRenewer {
 public:
  LeaseRenewer(client::Driver& driver, client::EventLoop& loop, DetachedHold hold);

  // Sends one renewal at a time. Calls `done` when the hold has ended or was released.
  void start(Done done);
  // Releases the hold.
  void on_process_exit();

 private:
  void renew();
  void on_renewal(const client::Outcome& outcome);

  client::Driver& driver_;
  DetachedHold hold_;
  std::unique_ptr<client::Timer> timer_;
  Done done_;
  bool is_ending_ = false;
  base::Lifeline lifeline_;
};

}  // namespace holder
