// Explains what blocks a name, and writes the commands that free it.
#pragma once

#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/request.hpp"

namespace lockctl {

// Returns the lines labeled `hint` and `command` that end the output of `lockctl status`, or "" if nothing
// blocks the name.
//
// Scripts search the lines above these for text such as `token 41`, `held` or `done`. The hints avoid those
// words, and a command has `--token=41`.
std::string status_hints(const Global& global, const lock::NameView& view);

}  // namespace lockctl
