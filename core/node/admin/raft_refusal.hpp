// Translates Raft's obstacles into refusals for the client.
#pragma once

#include "core/api/refusal.hpp"
#include "core/raft/configuration.hpp"

namespace node {

// `level` is the cluster's level.
lock::Refused refusal_of(const raft::Obstacle& obstacle, base::Level level);

}  // namespace node
