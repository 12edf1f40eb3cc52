// lockctl jobs NAME --pause and --resume.
#pragma once

#include <optional>
#include <string>

#include "cli/lockctl/args/flags.hpp"
#include "cli/lockctl/args/global.hpp"
#include "core/api/types.hpp"

namespace lockctl {

struct PauseChange {
  bool pauses = false;  // or resumes
  std::optional<lock::Millis> length = {};
  std::string reason = {};
};

struct PauseFlags {
  bool pause = false, resume = false;
  std::string length, reason;

  void declare(Flags& flags);
  // Returns nullopt without --pause and --resume.
  std::optional<PauseChange> read() const;
};

// Returns the exit code.
int change_pause(const Global& global, const std::string& name, const PauseChange& change);

}  // namespace lockctl
