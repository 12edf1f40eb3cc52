// The texts that describe why a hold ended. The state machine decides the reason: expiry, a release, a break
// or the end of a session.
#pragma once

#include "core/api/event.hpp"

namespace lock {

struct EndReasonText {
  const char* name;    // for programs
  const char* logged;  // follows the hold in a server's log
  const char* change;  // Change::what, for watchers
  const char* detail;  // Change::detail
};

EndReasonText text_of(EndReason reason);

}  // namespace lock
