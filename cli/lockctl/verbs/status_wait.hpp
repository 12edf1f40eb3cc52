// lockctl status --wait: waits until a record has an outcome.
#pragma once

#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"
#include "core/base/time.hpp"

namespace lockctl {

struct WaitStatus {
  std::string name;
  std::optional<base::Duration> wait;
  lock::Consistency consistency;
  bool is_for_current_hold = false;  // An outcome from before the current hold or period does not count.
  std::int64_t called_at = 0;        // in milliseconds since 1970
  std::string field = {};            // If it is set, only this field is printed.
};

// Returns the exit code.
int execute(const Global& global, const WaitStatus& wait);

// Prints a name as `lockctl status` does.
void print_status(const Global& global, const lock::NameView& view);

}  // namespace lockctl
