#pragma once

#include <vector>

#include "core/node/admin/service_check.hpp"
#include "core/node/disk/disk_monitor.hpp"
#include "core/node/reads/blocking_queries.hpp"
#include "core/node/writes/proposals.hpp"

namespace node {

// Returns every metric of a node with its name, kind and help text.
std::vector<lock::Metric> metrics_of(const Context& context, const Proposals& proposals,
                                     const BlockingQueries& blocking, const DiskMonitor& monitor,
                                     const ServiceCheck& service, std::size_t replies_owed);

}  // namespace node
