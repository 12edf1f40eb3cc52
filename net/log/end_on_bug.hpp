// A failed CHECK ends the process where it stands: nothing that the broken object still holds may reach the
// disk.
#pragma once

#include <cstdlib>
#include <string>

#include "core/base/check.hpp"
#include "net/log/crash.hpp"

namespace net {

template <class F>
void end_on_bug(F f) {
  try {
    f();
  } catch (const base::CheckFailed& bug) {
    log_last_line(std::string("internal error, please report this bug: ") + bug.what());
    std::abort();
  }
}

}  // namespace net
