// The check `final_requests`: after a run, one grant and one write go through every server that should be up.
#pragma once

#include <functional>
#include <memory>

#include "sim/client/agent.hpp"
#include "sim/world/cluster/run_context.hpp"

namespace sim {

// Returns a client that sends these requests, reports a violation to the run's status, and sets `is_done`.
// `must_serve` says whether nothing keeps a server from serving now.
std::unique_ptr<Program> make_final_requests(RunContext& run, std::function<bool(Place)> must_serve,
                                             bool& is_done);

}  // namespace sim
