// Helpers for the subcommands that address a hold by its token, from any client.
#pragma once

#include <string>

#include "cli/lockctl/args/lock_flags.hpp"

namespace lockctl {

struct Hold {
  std::string name;
  lock::Token token;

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
// Prints JSON, or in text mode `line` unless it is empty.
void print_time_left(const Global& global, const Hold& hold, lock::Millis left, const std::string& line);

}  // namespace lockctl
