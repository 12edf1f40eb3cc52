// Simulates one server: lockd's host with simulated ports, on a machine that crashes, stops and restarts.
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

#include "core/host/departure.hpp"
#include "core/host/shutdown.hpp"
#include "core/peers/peers.hpp"
#include "core/startup/list_watch.hpp"
#include "core/wire/frame.hpp"
#include "sim/engine/machine_clock.hpp"
#include "sim/machine/disk.hpp"
#include "sim/machine/event_loop.hpp"
#include "sim/machine/installed_program.hpp"
#include "sim/machine/peer_transport.hpp"

namespace sim {

// Observes the servers.
class ServerObserver {
 public:
  virtual ~ServerObserver() = default;
  virtual void noted(Place server, host::GroupId group, const node::Note& note) = 0;
  // See host::Observer.
  virtual void erased(Place, host::GroupId, host::NodeId) {}
  virtual void decided(Place, const host::Decision&) {}
  virtual void sent(Place from, host::NodeId to, const std::string& frame) = 0;
  // The server calls this before the step that processes the frame.
  virtual void received(Place at, host::NodeId from, const wire::Frame& frame, Time sent) = 0;
  // These report a client's request and the server's reply.
  virtual void received_request(Place at, ConnectionNumber from, const wire::Frame& frame,
                                const lock::Identity& by) = 0;
  virtual void sent_reply(Place at, ConnectionNumber to, const std::string& frame) = 0;
};

// Returns the identity of a client, as its certificate or access key would.
using Identify = std::function<lock::Identity(Place client)>;

// A machine and the server that is installed on it, if any. Each server that joins has a new id.
class Server : host::Wakeups, host::Peers, host::Clients, host::Observer, host::Loops {
 public:
  // `config` has no server id.
  Server(Place place, node::Config config, Queue& queue, Network& network, ServerObserver& observer,
         Identify identify, Clock clock, std::unique_ptr<Disk> disk, RandomStream& timers);
  ~Server() override;
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  Place place() const { return place_; }
  Clock& clock() { return clock_; }
  const Clock& clock() const { return clock_; }
  // Returns 0 if the machine has no server.
  host::NodeId id() const { return config_.raft.self; }
  bool is_up() const { return host_.has_value(); }
  std::uint32_t epoch() const { return epoch_; }
  // The server must be up.
  const node::Node& node() const { return host_->node(); }
  // Their nodes can be read at any time, because a step on another loop runs atomically when it completes.
  const host::LocalGroups::Replicas& replicas() const { return host_->replicas(); }
  const host::Replica* replica(host::GroupId group) const { return host_->replica(group); }
  // Returns the groups that have stepped since the last call.
  std::vector<host::GroupId> take_stepped() { return std::exchange(stepped_, {}); }
  // `loops` includes the main loop, and applies from the next start.
  void use_loops(std::size_t loops) { loops_.resize(loops - 1); }
  // The tuning applies from the next start.
  void tune(const host::Tuning& tuning) { tuning_ = tuning; }
  // The server runs with --members from the next start.
  void use_list(startup::Settings settings) { list_ = std::move(settings); }
  // Events carry the epoch, so two servers that share a machine need different ones. The server must be down.
  void set_epoch(std::uint32_t epoch) { epoch_ = epoch; }
  const node::Config& config() const { return config_; }
  // Sets the cluster id for the next start. The server must be down.
  void set_cluster(base::ClusterId cluster) { config_.cluster = cluster; }
  // Sets the program for the next start. The server must be down.
  void install(const InstalledProgram& program);
  const Disk& disk() const { return *disk_; }
  Disk& disk() { return *disk_; }

  // Creates a server with a new disk, which begins with `writes`. `initial` is the configuration that
  // bootstraps its cluster, and has no members if the server joins one. The machine must be down.
  void provision(host::NodeId id, const raft::Configuration& initial,
                 const std::vector<raft::Write>& writes = {});
  // Removes the server and erases its disk. The server must be down.
  void decommission();
  // Returns the failure that would keep lockd from starting, if any.
  std::optional<store::Failure> start();
  void end(Disk::End how);
  // Begins a graceful shutdown, as SIGTERM does. The server must be up.
  void shut_down();
  // Is set once the shutdown has finished. The caller must then end the server.
  const std::optional<host::Shutdown::Result>& shutdown_result() const { return shutdown_result_; }
  // Is set once the server has decided to end by itself. The caller must then end it.
  std::optional<host::Departure::Reason> departure_reason() const { return departure_reason_; }

  // Returns whether this server would send to the other's current address. After a move it does so only once
  // the configuration has changed or the other has connected.
  bool has_route_to(const Server& other) const;

  // These handle the events of the queue. The server must be up.
  void on_peer_frame(const Event& event);
  void on_segment(ConnectionNumber connection, const std::string& bytes);
  void on_reset(ConnectionNumber connection);
  // Returns whether the node has stepped.
  bool on_wake(const Event& event);
  void on_run();
  void on_loop_done(std::size_t loop);
  // Returns the failure that must stop the server, if any.
  std::optional<store::Failure> on_disk_done();
  // Recomputes the timer after a jump of the clock.
  void on_clock_jump();

 private:
  void soon() override;
  void at(Instant when) override;
  void send(host::NodeId to, std::string frame) override;
  void members(const raft::Configuration& configuration) override;
  void probe_links(const OnProbed& done) override;
  void send(host::ConnectionId to, std::string frame) override;
  void close(host::ConnectionId connection, const std::string& why) override;
  void noted(host::GroupId group, const node::Note& note) override;
  void stepped(host::GroupId group) override { stepped_.push_back(group); }
  void erased(host::GroupId group, host::NodeId replica) override {
    observer_.erased(place_, group, replica);
  }
  std::int64_t wall_time_us() const override { return clock_.wall_time() / std::chrono::microseconds(1); }
  std::string redis_address() const override { return redis_host_of(place_) + ":6379"; }
  void decided(const host::Decision& decision) override { observer_.decided(place_, decision); }
  std::size_t count() const override { return loops_.size(); }
  // This is so low that a group alternates between loops.
  std::size_t work_min() const override { return 2; }
  void run(std::size_t loop, std::function<void()> work, std::function<void()> done) override;

  wire::ServerHello own_hello() const;
  void start_peers(const raft::Recovered& recovered);
  void run_host();
  void on_hello(ConnectionNumber connection, const wire::Frame& frame);
  void on_peer_hello(ConnectionNumber connection, const wire::Frame& frame);
  void forget(ConnectionNumber connection);
  void drop(ConnectionNumber connection);
  void arm();
  void report_free_space();

  Place place_;
  node::Config config_;
  host::Tuning tuning_;
  std::optional<startup::Settings> list_;
  Queue& queue_;
  Network& network_;
  ServerObserver& observer_;
  Identify identify_;
  Clock clock_;
  std::unique_ptr<Disk> disk_;
  RandomStream& timers_;  // draws how late timers fire
  std::uint32_t epoch_ = 0;
  std::optional<host::Host> host_;
  bool run_soon_ = false;
  std::vector<host::GroupId> stepped_;
  // Each additional loop has a queue of work, with a completion callback for each item.
  std::vector<std::deque<std::pair<std::function<void()>, std::function<void()>>>> loops_;
  Instant wake_at_;
  // This is the time of the earliest wake-up in the queue. A later deadline needs no second event.
  std::optional<Time> armed_;
  Time woken_{0};  // the time of the last wake-up
  std::uint64_t wakes_at_one_moment_ = 0;
  std::uint64_t free_bytes_ = 0;  // on the disk, as last reported to the host
  struct ClientConnection {
    wire::FrameReader reader;
    bool has_sent_hello = false;
    lock::Identity identity = {};
  };
  std::map<ConnectionNumber, ClientConnection> clients_;
  std::map<host::NodeId, ConnectionNumber> peer_connections_;  // the newest that each peer has opened
  EventLoop loop_;
  // These exist while the server is up.
  std::optional<PeerTransport> transport_;
  std::optional<peers::PeerAdmission> admission_;
  std::optional<peers::Peers> peers_;
  std::optional<startup::ListWatch> list_watch_;
  std::optional<host::Shutdown> shutdown_;
  std::optional<host::Shutdown::Result> shutdown_result_;
  std::optional<host::Departure> departure_;
  std::optional<host::Departure::Reason> departure_reason_;
};

}  // namespace sim
