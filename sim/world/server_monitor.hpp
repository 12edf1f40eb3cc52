// Observes the servers of a run: counts what they do, publishes it to the timeline, and feeds the checks.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <tuple>

#include "sim/world/checks/safety_checks.hpp"
#include "sim/world/cluster/deployment.hpp"
#include "sim/world/commit_tracker.hpp"
#include "sim/world/record/raft_text.hpp"
#include "sim/world/record/run_recorder.hpp"
#include "sim/world/record/state_watch.hpp"

namespace sim {

class ServerMonitor : public ServerObserver {
 public:
  // With `traces_messages`, the trace has a line for each Raft message of the first group.
  ServerMonitor(RunContext& run, Deployment& deployment, SafetyChecks& checks, StateWatch& states,
                bool traces_messages);

  // Runs the safety checks on a server that has made a step.
  void after_step(Server& server);
  // Adds the counters of a server's current process to the coverage. Call it once, before the process ends.
  void collect_counters(const Server& server);
  // Passes messages to `recorder` from now on.
  void record_messages(RunRecorder& recorder) { recorder_ = &recorder; }
  // Returns the server that led before the one that was elected last.
  std::optional<Place> old_leader() const { return old_leader_; }

 private:
  void narrate(const Server& server);
  void publish_transfer(const Server& server);
  void publish_role(const Server& server, const char* event);
  void noted(Place server, host::GroupId group, const node::Note& note) override;
  void erased(Place server, host::GroupId group, host::NodeId replica) override;
  void decided(Place server, const host::Decision& decision) override;
  void sent(Place from, host::NodeId to, const std::string& frame) override;
  void received(Place at, host::NodeId from, const wire::Frame& frame, Time sent) override;
  void received_request(Place at, ConnectionNumber from, const wire::Frame& frame,
                        const lock::Identity& by) override;
  void sent_reply(Place at, ConnectionNumber to, const std::string& frame) override;

  std::string join_fragments(const std::string& frames);
  void on_first_group_note(const Server& server, const node::Note& note);
  void on_other_group_note(Place server, host::GroupId group, const node::Note& note);
  void on_lock_event(Place server, host::GroupId group, const lock::Event& event);
  void on_elected(const Server& server);
  void on_reconfigured(const Server& server, const raft::Configuration& configuration);

  RunContext& run_;
  Deployment& deployment_;
  SafetyChecks& checks_;
  StateWatch& states_;
  CommitTracker commits_;
  bool traces_messages_;
  RaftNarrator narrator_;
  RunRecorder* recorder_ = nullptr;
  // Every replica reports the same lock events. Only the first report counts.
  std::set<std::tuple<std::size_t, std::uint64_t, std::uint64_t, std::string>> seen_events_;
  std::optional<Place> leader_;
  std::optional<Place> old_leader_;
  std::map<Place, std::optional<host::NodeId>> transfer_targets_;  // after the last step of each server
};

}  // namespace sim
