// One server's figures, from those of its replicas.
#pragma once

#include <vector>

#include "core/api/admin.hpp"

namespace host {

using MetricRows = std::vector<lock::Metric>;

// Adds another replica's to those of the first group. What tells of a log's place, of its elections or of a
// bound stays that of the first group.
void add_up(MetricRows& sums, const MetricRows& other);
// Of a replica that is erased: what has to stay in the sums, since counters never fall.
void keep_counters(MetricRows& kept, MetricRows erased);

}  // namespace host
