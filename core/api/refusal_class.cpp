#include "core/api/refusal_class.hpp"

#include <algorithm>

namespace lock {

const RefusalClass& class_of(const Refused& refused) {
  using enum RefusalKind;
  // Scripts take 124 for "held by another client", so a quota or a full disk must not exit with it.
  // Some Redis clients hide an ERR from their users, so a lack of space is OOM.
  static constexpr RefusalClass kClasses[] = {
      {"invalid", invalid, false, 2, 125, 422, "invalid", "ERR"},
      {"conflict", conflict, false, 2, 125, 422, "invalid", "ERR"},
      {"unauthenticated", unauthenticated, false, 125, 125, 401, "unknown_caller", "NOPERM"},
      {"forbidden", forbidden, false, 125, 125, 403, "forbidden", "NOPERM"},
      {"quota", quota, true, 125, 125, 429, "over_quota", "OOM"},
      {"rate", rate, true, 124, 125, 429, "over_quota", "BUSY"},
      {"capacity", capacity, true, 125, 125, 503, "no_room", "OOM"},
      {"recovering", recovering, true, 125, 125, 503, "no_room", "OOM"},
      {"session_full", session_full, false, 125, 125, 409, "session_full", "ERR"},
      {"unavailable", unavailable, true, 124, 125, 503, "unavailable", "BUSY"},
      {"unsupported", unsupported, false, 125, 125, 501, "unsupported", "ERR"},
      {"interrupted", interrupted, true, 125, 125, 503, "unavailable", "BUSY"},
  };
  const auto* found = std::ranges::find(kClasses, refused.kind(), &RefusalClass::kind);
  CHECK(found != std::end(kClasses));
  return *found;
}

}  // namespace lock
