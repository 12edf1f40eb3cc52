// What a shell sees.
#pragma once

#include "core/holder/exit_code.hpp"

namespace cli {

using holder::ExitCode;
using enum holder::ExitCode;

}  // namespace cli
