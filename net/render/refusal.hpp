// Why something was refused, for programs: the wire carries the sentence alone.
#pragma once

#include "core/api/reply.hpp"

namespace net {

enum class RefusalKind {
  unknown_caller,  // shows nothing that he could be known by, or an access key that opens nothing
  no_right,
  no_room,       // a bound, a quota or a disk: later it may go
  session_full,  // of answers that may be asked for again
  invalid,       // as it was asked it never goes
};

RefusalKind kind_of(const lock::Refused& refused);

}  // namespace net
