// Which locks are wanted, how, and for how long: what `run`, `once`, `elect` and `acquire` have in common.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"
#include "core/api/command.hpp"
#include "core/base/time.hpp"

namespace lockctl {

struct LockOptions {
  std::string name;                 // the first of them: any of its names stands for a grant
  std::vector<lock::Wanted> locks;  // as their user knows them, without Global::ns
  std::uint32_t any = 0;            // so many of them are wanted, in that order; 0: all
  std::string pattern;  // of the pool's names that the cluster knows, such as gpu*: before it is asked
  bool no_wait = false;
  std::optional<base::Duration> wait;
  lock::Millis ttl{0};
  int timeout_code = 0;
  lock::Acquire request;             // complete but for `locks`, `any`, `wait` and `detached`
  std::optional<lock::Token> shown;  // of the detached hold that is entered
  bool allow_leftovers = false;      // that can't be found
  std::string public_command;        // what others may read of the command under the lock

  // All names, `a,b`, or what is wanted of a pool: what a person is told.
  std::string title() const;
};

struct LockFlags {
  std::string name;
  std::string any;  // instead of the name
  bool exclusive = false, shared = false;
  std::string permits;  // of a semaphore
  bool no_wait = false;
  std::string wait, ttl;
  lock::Acquire request;  // a flag that needs no conversion is read straight into its field
  int timeout_code = 124;
  bool barge = false;
  std::string queue, max_hold, lock_delay, token;

  // `ttl_about`: the help of --ttl.
  // `instead`: flags of the verb's own that stand in the place of a name, too.
  void declare(Flags& flags, const char* ttl_about, std::vector<const char*> instead = {});
  // Of one name that is held by one alone: without those that say how to share and to queue.
  void declare_exclusive(Flags& flags, const char* ttl_about);
  LockOptions read(const Global& global, const char* default_ttl) const;
  // Refuses several names and shared ones. `what`: the one that has but one name, such as `a job`.
  void check_exclusive(const std::string& what) const;

 private:
  void declare_waiting(Flags& flags, const char* ttl_about);
};

}  // namespace lockctl
