// Translates Jepsen's calls into operations. docs/reference/histories.md lists the conventions.
#pragma once

#include "sim/check/history/jepsen/calls.hpp"

namespace check {

// Detects the model unless `options` names it. An error begins with the line number and a colon.
base::Result<Recording> recording_of(Calls calls, const ReadOptions& options);

}  // namespace check
