// The machine's clock: monotonic and counting suspend, so that a lease goes on ending while a laptop sleeps.
#pragma once

#include "core/base/time.hpp"

namespace net {

// CLOCK_BOOTTIME. The same in every process of one boot.
base::Instant now();

}  // namespace net
