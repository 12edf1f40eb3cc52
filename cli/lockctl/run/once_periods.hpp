// Runs the periods that a call of `lockctl once --every` stands for. Both functions return the exit code.
#pragma once

#include "cli/lockctl/run/once_runner.hpp"

namespace lockctl {

// Requests the current period, after the missed ones with --catch-up.
int run_periods(const Global& global, Once once);
// Runs one period, whether or not it has run. No other period runs a second time because of that.
int run_again(const Global& global, Once once);

}  // namespace lockctl
