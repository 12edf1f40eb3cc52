// The caller of `acquire`: whose exit cancels the wait, and for which process the lease is renewed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <sys/types.h>

#include "cli/lockctl/held_work/watched_script.hpp"
#include "cli/lockctl/output/call_log.hpp"
#include "cli/lockctl/renewer/renewer.hpp"
#include "cli/lockctl/script/entry_origin.hpp"
#include "cli/lockctl/script/recent_processes.hpp"
#include "core/base/result.hpp"
#include "core/holder/verbs/options.hpp"

namespace lockctl {

class AcquireCaller {
 public:
  // Fails if the options do not fit the process.
  static base::Result<AcquireCaller> find(const holder::DetachedAcquire& acquire,
                                          std::optional<pid_t> while_pid);

  std::string origin(lock::Millis lease) const { return origin_.encode(lease); }
  LoggedWork work(const holder::Settings& settings, const holder::LockOptions& lock) const {
    return {settings, lock, origin_.watched ? std::vector{*origin_.watched} : origin_.shells, kills_, true};
  }
  // Returns a descriptor that is readable once the caller has exited, or the token has no reader.
  int open_cancellation() const;
  bool has_exited() const;
  std::uint64_t forks_at_start() const { return forks_at_start_; }
  // Returns the end of the holder's description, which names the script.
  std::string description() const;

  // Call it after the grant. Returns the process for which the lease is to be renewed, or null, and sets the
  // members of `hold` that depend on it.
  WatchedScript* prepare(RenewedHold& hold);

 private:
  EntryOrigin origin_;
  std::optional<WatchedScript> caller_;  // only for its exit
  std::optional<WatchedScript> script_;
  OwnerChain owners_;
  std::uint64_t forks_at_start_ = count_forks();
  bool kills_ = false;
};

}  // namespace lockctl
