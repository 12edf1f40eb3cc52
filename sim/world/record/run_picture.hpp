// Draws a run as a Perfetto trace, with rows for each server and client, and bars for operations and faults.
#pragma once

#include <iosfwd>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/client/history_recorder.hpp"
#include "sim/engine/violation.hpp"
#include "sim/world/record/perfetto.hpp"
#include "sim/world/record/world_view.hpp"

namespace sim {

class RunPicture {
 public:
  RunPicture(std::ostream& out, const WorldView& world);

  // Redraws `actor` after its event. With kNobody it redraws everything.
  void draw(Place actor);
  // Marks the violation and closes the trace. Returns whether the trace was truncated.
  bool finish(const std::optional<Violation>& violation, Location location);

 private:
  void draw_server(const Server& server);
  void draw_client(const Agent& agent);
  void draw_operations();
  void draw_faults();

  Perfetto picture_;
  const WorldView& world_;
  std::map<OperationNumber, std::uint32_t> operations_;  // the group of each open operation
  OperationNumber last_operation_ = 0;
  std::set<std::uint64_t> faults_;
  raft::Index committed_;
};

}  // namespace sim
