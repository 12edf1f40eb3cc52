// A run as a picture: rows for each server and client, bars for operations and faults.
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

// When and at whose place.
struct Scene {
  Time at{0};
  Place place = kNobody;
};

class RunPicture {
 public:
  RunPicture(std::ostream& out, const WorldView& world);

  // After an event of this actor; of nobody: what the world itself did may have changed anything.
  void draw(Place actor);
  // `scene`: where the violation happened. Answers whether it is cut short.
  bool end(const std::optional<Violation>& violation, const Scene& scene);

 private:
  void draw_server(const Server& server);
  void draw_client(const Agent& agent);
  void draw_operations();
  void draw_faults();

  Perfetto picture_;
  const WorldView& world_;
  std::map<OperationNumber, std::uint32_t> operations_;  // under way, and in which group
  OperationNumber last_operation_ = 0;
  std::set<std::uint64_t> faults_;
  raft::Index committed_;
};

}  // namespace sim
