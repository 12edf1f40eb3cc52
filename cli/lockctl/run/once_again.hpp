// lockctl once --again: runs one period by hand.
#pragma once

#include "cli/lockctl/args/global.hpp"

namespace lockctl {

// Runs the period whether or not it has run. No other period runs a second time because of that. Returns the
// exit code.
// `time` is the value of --period, and may be empty.
int run_again(const Global& global, const holder::Once& once, const std::string& time);

}  // namespace lockctl
