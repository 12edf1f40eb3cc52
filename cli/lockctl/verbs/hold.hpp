// Helpers for the subcommands that address a hold by its token, from any client.
#pragma once

#include <string>

#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/cluster/one_shot.hpp"

namespace lockctl {

struct Hold {
  std::string name;
  lock::Token token;
  bool is_token_given = true;  // It is not from the environment.

  // Returns text such as `deploy with token 41`.
  std::string title() const;
};

struct HoldFlags {
  std::string name, token;

  void declare(Flags& flags);
  Hold read(const Global& global) const;
};

// Reports that the hold has ended, and returns the exit code.
int print_not_held(const Global& global, const Hold& hold, const std::string& line);
// Sends a CheckHold or a Renew, reports the time that is left by the local clock, and returns the exit code.
// It repeats a request whose reply arrives after the lease that it states.
int report_lease(const Global& global, const Hold& hold, const OneShot& request);

}  // namespace lockctl
