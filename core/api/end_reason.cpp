#include "core/api/end_reason.hpp"

#include "core/base/check.hpp"

namespace lock {

EndReasonText text_of(EndReason reason) {
  switch (reason) {
    case EndReason::released:
      return {"released", "released", "released", "released"};
    case EndReason::session_closed:
      return {"session_closed", "its session closed", "closed", "its session was closed"};
    case EndReason::session_expired:
      return {"session_expired", "its session expired", "expired", "its session expired"};
    case EndReason::lease_expired:
      return {"lease_expired", "its lease expired", "expired", "its lease ended"};
    case EndReason::over_max:
      return {"over_max", "its maximum hold time expired", "over-max", "over its maximum"};
    case EndReason::broken:
      return {"broken", "broken", "broken", "broken"};
  }
  CHECK(!"unknown end reason");
  return {};
}

}  // namespace lock
