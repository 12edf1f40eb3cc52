// Writes a RunRecord while a world runs. It only looks: no run depends on it.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/raft/message.hpp"
#include "sim/world/record/run_record.hpp"
#include "sim/world/record/world_view.hpp"

namespace sim {

class RunRecorder {
 public:
  // Both live as long as it does.
  RunRecorder(RunRecord& record, const WorldView& world);

  // After each event.
  void look();
  // `payload`: as it travels, which tells messages between the same two apart.
  void sent(Place from, std::optional<Place> to, const raft::Message& message, std::string_view payload);
  void received(Place at, std::optional<Place> from, std::string_view payload);
  void end();

 private:
  using HoldKey = std::tuple<Place, std::string, std::uint64_t>;  // client, name, token
  using OpenHolds = std::map<HoldKey, std::size_t>;               // where in the record

  bool is_wanted() const;
  void look_at(const Server& server);
  void look_at_beliefs();
  void look_at_grants();
  void follow(std::vector<RecordedHold>& all, OpenHolds& open, const std::vector<HoldKey>& now);

  RunRecord& record_;
  const WorldView& world_;
  std::vector<std::optional<ServerState>> last_;  // by place
  std::map<std::tuple<Place, Place, std::uint64_t>, std::vector<std::size_t>> on_their_way_;
  OpenHolds believed_;
  OpenHolds granted_;
  raft::Index applied_;
};

}  // namespace sim
