// lockctl once --again: runs one period by hand.
#pragma once

#include "cli/lockctl/args/global.hpp"

namespace lockctl {

// Runs the period whether or not it has run. No other period runs a second time because of that. Returns the
// exit code.
int run_again(const Global& global, const holder::Once& once);

}  // namespace lockctl
