// Helpers for the subcommands that address a hold by its token or its owner, from any client.
#pragma once

#include <functional>
#include <string>

#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"

namespace lockctl {

struct Hold {
  std::string name;
  lock::Token token;
  bool is_token_given = true;  // Otherwise `token` is from the environment, or 0.
  std::string owner = {};      // If it is set, with_token() finds the token.

  // Returns text such as `deploy with token 41`.
  std::string title() const;
};

struct HoldFlags {
  std::string name, token, owner;

  void declare(Flags& flags);
  void declare_owner(Flags& flags);
  Hold read(const Global& global) const;
};

// Returns the request that finds the entry of the hold's owner.
OneShot request_for_owner(const Global& global, const Hold& hold);
using UseOfHold = std::function<int(const Hold&, const lock::EntryList&, ClusterClient&)>;
// Calls `use` with a hold that has its token, with the owner's entry if the hold has an owner, and with the
// client that has found them. Returns the exit code, which is 1 if the owner holds nothing, and 125 if its
// hold belongs to another account. `doing` is that of a ClusterClient.
int with_token(const Global& global, Hold hold, const std::string& doing, const UseOfHold& use);
// Reports that the calling script has no such hold, and returns the exit code.
int print_not_own(const Global& global, const Hold& hold);
// Reports that the hold has ended, and returns the exit code.
int print_not_held(const Global& global, const Hold& hold, const std::string& line);
// Sends a CheckHold or a Renew, reports the time that is left by the local clock, and returns the exit code.
// It repeats a request whose reply arrives after the lease that it states.
int report_lease(const Global& global, const Hold& hold, const OneShot& request, ClusterClient& cluster);
// Does the same with `send`, which passes the reply to its argument as request_once() does.
using OnLeaseReply = std::function<int(const lock::Reply&)>;
int report_lease(const Global& global, const Hold& hold, const std::function<int(const OnLeaseReply&)>& send);

}  // namespace lockctl
