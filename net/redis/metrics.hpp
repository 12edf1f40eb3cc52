// The metrics of the Redis port.
#pragma once

#include <vector>

#include "core/api/admin.hpp"
#include "core/redis/counters.hpp"

namespace net::redis {

std::vector<lock::Metric> metrics_of(const ::redis::Counters& counters);

}  // namespace net::redis
