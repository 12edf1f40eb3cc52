// lockctl status --wait: until a record tells an outcome.
#pragma once

#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/command.hpp"
#include "core/api/reply.hpp"
#include "core/base/time.hpp"

namespace lockctl {

struct WaitStatus {
  std::string name;
  std::optional<base::Duration> wait;
  lock::Consistency consistency;
};

// Answers the exit code.
int carry_out(const Global& global, const WaitStatus& wait);

// A name as `lockctl status` prints it.
void print_status(const Global& global, const lock::NameView& view);

}  // namespace lockctl
