// Verifies that the injected faults hold. Progress that one of them forbids is an error of the harness,
// because the run then says nothing about its scenario.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/engine/event_queue.hpp"
#include "sim/real/server_log.hpp"

namespace real {

class HarnessError : public std::runtime_error {
 public:
  using runtime_error::runtime_error;
};

class FaultChecks {
 public:
  // A server may need this long for the messages that it has received before a fault.
  static constexpr sim::Duration kProcessingTimeMax = std::chrono::milliseconds(1500);
  // If two observations are further apart, the machine was too busy, and the rest does not count.
  static constexpr sim::Duration kObservationGapMax = std::chrono::milliseconds(250);

  // What the faults that are in force permit.
  struct View {
    std::function<bool(sim::Place)> is_up, is_paused;
    std::function<bool(sim::Place from, sim::Place to)> is_cut;
    // Returns the voters as this server has reported them. It is empty while they are unknown or changing.
    std::function<std::vector<sim::Place>(sim::Place)> voters;
    // Returns the least time that delays add to a round trip.
    std::function<sim::Duration(sim::Place client, sim::Place server)> least_delay;
    // Returns the longest time for which the network has delayed data.
    std::function<sim::Duration()> longest_delay;
  };
  FaultChecks(sim::Place servers, sim::Place clients, View view);

  // Call it regularly, and after each change of the faults.
  void observe(sim::Time now);
  // These two throw HarnessError. The second may be called at any later time.
  void check_log(sim::Place server, const LogEvent& event, sim::Time now);
  void check_grant(sim::Place client, const std::string& name, sim::Time requested, sim::Time received) const;

 private:
  // For how long each of these has been true.
  struct Restrictions {
    sim::Duration paused{0};
    sim::Duration without_majority{0};
    sim::Duration without_leader{0};  // No server with a majority can send to it either.
  };
  // A time in which no request of a client could be faster than `round_trip`.
  struct Slowdown {
    sim::Time from, until;
    sim::Duration round_trip;  // the greatest duration if the client is paused or cut off
  };

  bool works(sim::Place server) const;
  bool has_majority(sim::Place server) const;
  void observe_server(sim::Place server, sim::Duration elapsed);
  void observe_client(sim::Place client, sim::Time now);

  sim::Place servers_, clients_;
  View view_;
  sim::Time observed_at_{0};
  std::vector<Restrictions> restrictions_;  // by server
  std::map<sim::Place, std::vector<Slowdown>> slowdowns_;
  std::set<std::uint64_t> tokens_;  // that some server has reported
};

}  // namespace real
