// One simulated server: the host of lockd behind simulated ports, on a machine that crashes, stops and starts
// again.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/host/host.hpp"
#include "core/peers/move_detector.hpp"
#include "core/wire/frame.hpp"
#include "sim/engine/machine_clock.hpp"
#include "sim/machine/disk.hpp"
#include "sim/machine/installed_program.hpp"
#include "sim/machine/network.hpp"

namespace sim {

// Sees what servers do.
class Onlooker {
 public:
  virtual ~Onlooker() = default;
  virtual void noted(Place server, host::GroupId group, const node::Note& note) = 0;
  // As host::Observer has them.
  virtual void erased(Place, host::GroupId, host::NodeId) {}
  virtual void decided(Place, const host::Decision&) {}
  virtual void sent(Place from, host::NodeId to, const std::string& frame) = 0;
  // Before the step that takes it in.
  virtual void received(Place at, host::NodeId from, const wire::Frame& frame) = 0;
  // A client asks, and is answered.
  virtual void asked(Place at, ConnectionNumber from, const wire::Frame& frame, const lock::Identity& by) = 0;
  virtual void answered(Place at, ConnectionNumber to, const std::string& frame) = 0;
};

// Whom a server has at the other end of a connection, as a certificate or an access key would tell it.
using Identify = std::function<lock::Identity(Place client)>;

// A machine, and the server that lives on it, if any: one that has joined under an id of its own.
class Server : host::Wakeups, host::Peers, host::Clients, host::Observer, host::Loops {
 public:
  // `config` is without the id.
  Server(Place place, node::Config config, Queue& queue, Network& network, Onlooker& onlooker,
         Identify identify, Clock clock, std::unique_ptr<Disk> disk, RandomStream& timers);
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  Place place() const { return place_; }
  Clock& clock() { return clock_; }
  const Clock& clock() const { return clock_; }
  // 0: nobody lives here.
  host::NodeId id() const { return config_.raft.self; }
  bool is_up() const { return host_.has_value(); }
  std::uint32_t epoch() const { return epoch_; }
  // Only while it is up.
  const node::Node& node() const { return host_->node(); }
  // Their nodes may always be read: a step on another loop is made in one moment, when that is done.
  const host::LocalGroups::Replicas& replicas() const { return host_->replicas(); }
  const host::Replica* replica(host::GroupId group) const { return host_->replica(group); }
  // Groups that have made a step since this was last asked.
  std::vector<host::GroupId> take_stepped() { return std::exchange(stepped_, {}); }
  // Its own among them, from its next start on.
  void use_loops(std::size_t loops) { loops_.resize(loops - 1); }
  const node::Config& config() const { return config_; }
  // Of another cluster from its next start on. Not while it is up.
  void belong_to(base::ClusterId cluster) { config_.cluster = cluster; }
  // From its next start on. Not while it is up.
  void install(const InstalledProgram& program);
  const Disk& disk() const { return *disk_; }
  Disk& disk() { return *disk_; }

  // A server moves in, under an id and with a new disk, which begins with `writes`. `initial`: what its
  // cluster is bootstrapped with, or no members where it joins one. Not while one is up.
  void move_in(host::NodeId id, const raft::Configuration& initial,
               const std::vector<raft::Write>& writes = {});
  // Whoever lives here is gone, and what was on the disk. Not while it is up.
  void move_out();
  // Why it must not start, if so, as lockd would say it.
  std::optional<store::Failure> start();
  void end(Disk::End how);

  // Whether it would send to where that one is now: not until it has been told, or called, after a move.
  bool finds(const Server& other) const;

  // Events of the queue. Only while it is up.
  void on_peer_frame(const Event& event);
  void on_segment(ConnectionNumber connection, const std::string& bytes);
  void on_reset(ConnectionNumber connection);
  // Whether the node has made a step.
  bool on_wake();
  void on_run();
  void on_loop_done(std::size_t loop);
  // Why it must end.
  std::optional<store::Failure> on_disk_done();
  // Its clock has jumped: what is due now?
  void on_clock_jump();

 private:
  void soon() override;
  void at(Instant when) override;
  void send(host::NodeId to, std::string frame) override;
  void members(const raft::Configuration& configuration) override;
  void send(host::ConnectionId to, std::string frame) override;
  void close(host::ConnectionId connection, const std::string& why) override;
  void noted(host::GroupId group, const node::Note& note) override { onlooker_.noted(place_, group, note); }
  void stepped(host::GroupId group) override { stepped_.push_back(group); }
  void erased(host::GroupId group, host::NodeId replica) override {
    onlooker_.erased(place_, group, replica);
  }
  void decided(const host::Decision& decision) override { onlooker_.decided(place_, decision); }
  std::size_t count() const override { return loops_.size(); }
  // So low that a group steps now here, now there.
  std::size_t work_min() const override { return 2; }
  void run(std::size_t loop, std::function<void()> work, std::function<void()> done) override;

  wire::ServerHello greeting() const;
  std::uint32_t name_of(host::NodeId id) const;
  void drop(ConnectionNumber connection);
  void arm();
  void tell_room();
  // Asks a peer what its program is, as net/inquiry does, and keeps the connection: what is sent to the peer
  // from then on goes with it.
  ConnectionNumber inquire(host::NodeId peer, Place at);
  void look_where(host::NodeId peer, Place calls_from);
  void on_hello(ConnectionNumber connection, const std::string& bytes);
  void end_inquiry(ConnectionNumber connection);

  Place place_;
  node::Config config_;
  Queue& queue_;
  Network& network_;
  Onlooker& onlooker_;
  Identify identify_;
  Clock clock_;
  std::unique_ptr<Disk> disk_;
  RandomStream& timers_;  // how late they fire
  std::uint32_t epoch_ = 0;
  std::optional<host::Host> host_;
  bool run_soon_ = false;
  std::vector<host::GroupId> stepped_;
  // What each of its further loops is to do, and to say then.
  std::vector<std::deque<std::pair<std::function<void()>, std::function<void()>>>> loops_;
  Instant wake_at_;
  // When the earliest wake-up in the queue is due: a later wish needs no second one.
  std::optional<Time> armed_;
  Time woken_{0};  // last
  std::uint64_t wakes_at_one_moment_ = 0;
  std::uint64_t room_ = 0;  // on the disk, as last told
  struct Caller {
    wire::FrameReader reader;
    bool greeted = false;
    lock::Identity identity = {};
  };
  std::map<ConnectionNumber, Caller> callers_;
  struct VersionProbe {
    ConnectionNumber connection = 0;  // 0: there is none
    bool answered = false;
    Time again{0};
  };
  std::map<host::NodeId, VersionProbe> inquiries_;
  std::map<ConnectionNumber, host::NodeId> inquired_;  // by the connection of each
  // As net/peers/peers.hpp has it: where a server is listed, where it is answered, and since when it calls
  // from elsewhere.
  struct Way {
    std::optional<Address> listed;
    Address answered;
    peers::MoveDetector move_detector = peers::MoveDetector();
  };
  std::map<host::NodeId, Way> ways_;  // of whom it was told, or has heard from
};

// What a server says of itself to whoever connects; nothing: that frame is no such hello.
std::optional<wire::ServerHello> server_hello_in(const std::string& frame);

}  // namespace sim
