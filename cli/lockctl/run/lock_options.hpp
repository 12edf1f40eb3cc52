// The lock flags that `run`, `once`, `elect` and `acquire` share: names, modes, timeouts and leases.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/lockctl/args/verb.hpp"
#include "core/api/request.hpp"
#include "core/base/time.hpp"
#include "core/holder/interventions.hpp"

namespace lockctl {

struct LockOptions {
  std::string name;                 // the first name; any of its names identifies a grant
  std::vector<lock::Wanted> locks;  // without the prefix Global::ns
  std::uint32_t any = 0;            // how many of the names are wanted, in this order; 0 means all
  std::string pattern;              // an unresolved pool pattern, such as gpu*
  bool no_wait = false;
  holder::Stage stage = holder::Stage::waiting;  // decides which signals end the wait
  std::optional<base::Duration> wait;
  lock::Millis ttl{0};
  int timeout_code = 0;
  lock::Acquire request;             // complete but for `locks`, `any`, `wait` and `detached`
  int watched = -1;                  // The wait ends when this pidfd is readable.
  std::optional<int> watched_pid;    // the same process
  std::optional<lock::Token> shown;  // the token of the detached hold to re-acquire
  bool allow_leftovers = false;      // run even if leftover processes cannot be found
  std::string public_command;        // the part of the command that other clients may see

  // With --pool, `name` and `locks` are the name of the pool.
  bool is_for_members() const { return request.members.has_value(); }
  // Returns the text for messages: all names, as in `a,b`, or the request for a pool.
  std::string title() const;
  // Returns the start of the message for a request that was not granted.
  std::string not_acquired() const;
};

struct LockFlags {
  std::string name;
  std::string any, pool;  // instead of the name
  std::vector<std::string> labels;
  bool is_even = false;
  bool exclusive = false, shared = false;
  std::string permits;  // the size of a semaphore
  bool no_wait = false;
  std::string wait, ttl;
  lock::Acquire request;  // a flag that needs no conversion is read straight into its field
  int timeout_code = 124;
  bool barge = false;
  std::string queue, max_hold, lock_delay, token;

  // `ttl_about` is the help of --ttl. The caller may add flags to the last section, and then calls
  // declare_names().
  void declare(Flags& flags, const char* ttl_about);
  // Declares NAME. `instead` lists the flags other than --any and --pool that can replace it.
  void declare_names(Flags& flags, std::vector<const char*> instead = {});
  // Declares the flags for one exclusive name, without those for sharing and queueing.
  void declare_exclusive(Flags& flags, const char* ttl_about);
  // Declares the same, and --pool as an alternative to the name.
  void declare_exclusive_or_pool(Flags& flags, const char* ttl_about);
  LockOptions read(const Global& global, const char* default_ttl) const;
  // Refuses several names and shared names. `what` names the subject in errors, such as `a job`.
  void check_exclusive(const std::string& what) const;

 private:
  void declare_waiting(Flags& flags, const char* ttl_about);
  void declare_pool(Flags& flags);
};

}  // namespace lockctl
