// The words for why a hold ended. What ends one is decided in due.cpp (time), holds.cpp (release, break) and
// sessions.cpp.
#pragma once

#include <optional>
#include <string_view>

#include "core/api/event.hpp"

namespace lock {

struct EndReasonText {
  const char* name;    // to programs
  const char* logged;  // in a server's log, behind the hold
  const char* change;  // Change::what, to watchers
  const char* detail;  // Change::detail
};

EndReasonText text_of(EndReason reason);

// The reason that a server's log tells by these words; nothing: none.
std::optional<EndReason> end_reason_logged_as(std::string_view text);

}  // namespace lock
