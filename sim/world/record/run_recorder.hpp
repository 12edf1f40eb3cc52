// Writes a RunRecord during a run. It never influences the run.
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
  // The arguments must outlive this object.
  RunRecorder(RunRecord& record, const WorldView& world);

  // `actor` is kNobody if the event may have changed any machine.
  void after_event(Place actor);
  void happened(const Happening& event);
  // The encoded `payload` distinguishes messages between the same two servers.
  void sent(Place from, std::optional<Place> to, const raft::Message& message, std::string_view payload);
  void received(Place at, std::optional<Place> from, std::string_view payload, Time sent);
  void measured(const Measured& measured) { record_.counted = measured.counted; }
  // `failure` is empty if the violation concerns the whole run.
  void finish(bool has_failed, Moment failure);

 private:
  using HoldKey = std::tuple<Place, std::string, std::uint64_t>;  // client, name, token
  using OpenHolds = std::map<HoldKey, std::size_t>;               // the position in the record

  void enter_period();
  // Counts a state or a message, and returns whether it is to be recorded.
  bool count_detail();
  void record_state(const Server& server);
  void record_client_holds(Place actor);
  void record_holds_of(const Agent& agent);
  void record_server_holds();
  void update_holds(std::vector<RecordedHold>& all, OpenHolds& open, const std::vector<HoldKey>& now);

  RunRecord& record_;
  const WorldView& world_;
  std::vector<std::optional<ServerState>> last_;  // by place
  std::size_t next_period_ = 0;
  std::size_t details_ = 0;
  // The positions in the record, by the sender, the receiver, the time and the digest of the payload.
  std::multimap<std::tuple<Place, Place, Time, std::uint64_t>, std::size_t> in_flight_;
  std::map<Place, OpenHolds> client_holds_;
  Time next_expiry_{0};        // No recorded hold of a client expires earlier.
  std::uint64_t changes_ = 0;  // counts the faults and releases, which can end the hold of any client
  OpenHolds server_holds_;
  raft::Index applied_;
};

}  // namespace sim
