// Renews a detached hold for as long as a script works, as `lockctl acquire --while-pid` does. The script
// is warned or stopped before the lease can end, and the hold is released after its work.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/base/lifeline.hpp"
#include "core/holder/confirmation.hpp"
#include "core/holder/supervisor.hpp"

namespace holder {

// Returns the times at which the holder of a valid detached grant is warned or stopped.
KillPlan plan_for(const Grant& grant, Instant now);

// Returns the newest entry about a hold in the reply to a GetAudit, or null.
const lock::AuditEntry* last_event_of(lock::Token token, const client::Outcome& audit);

class LeaseRenewer {
 public:
  struct Config {
    Grant grant;
    KillPlan plan;
    bool kills = false;  // the script if the lock is lost
    OnNotice on_notice;
    std::function<void(Instant deadline)> on_renewed = {};  // may be empty
    std::optional<lock::EndedEntry> record = {};            // See lock::Release.
  };

  // `script` is running already. It reports its exit when none of its work is left.
  LeaseRenewer(client::Driver& driver, client::EventLoop& loop, Command& script, Config config);

  // Calls `done` when the hold has ended or was released, and a script that is being killed has ended.
  void start(Done done);
  // The script is about to release its entry. Returns false, and continues, if the script is being stopped.
  bool dismiss();
  // The script has ended, and these processes keep the lock. The renewals report them to the servers.
  void set_kept_for(std::string processes);

 private:
  Lease lease();
  void renew();
  void on_renewal(const client::Finished& finished, Instant begun);
  void explain_end();
  void on_ended(const std::string& why);
  void on_script_end(const CommandEnd& end);

  client::Driver& driver_;
  client::EventLoop& loop_;
  Config config_;
  Supervisor supervisor_;
  std::unique_ptr<client::Timer> timer_;
  Done done_;
  Lease::OnTaken on_taken_;
  std::string kept_for_;
  bool is_at_max_hold_;
  bool is_renewing_ = false;  // A renewal is pending.
  bool is_ending_ = false;
  base::Lifeline lifeline_;
};

}  // namespace holder
