#include "sim/machine/server.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/base/check.hpp"
#include "core/peers/version_check.hpp"

namespace sim {

namespace {
// A late timer is late by a long time.
constexpr std::int64_t kLateMin = 500'000'000;
constexpr std::int64_t kLateMax = 5'000'000'000;
// A step takes long enough for messages and writes to arrive meanwhile.
constexpr std::int64_t kStepOnLoopMax = 2'000'000;
// A refused probe is retried as soon as the real transport would reconnect. A probe without a reply is
// retried after the timeout.
constexpr Duration kProbeRetryDelay = std::chrono::milliseconds(50);
constexpr Duration kProbeTimeout = std::chrono::seconds(1);

bool is_first(base::Level level) {
  return level == base::kLevelFirst;
}
}  // namespace

Server::Server(Place place, node::Config config, Queue& queue, Network& network, ServerObserver& observer,
               Identify identify, Clock clock, std::unique_ptr<Disk> disk, RandomStream& timers)
    : place_(place),
      config_(config),
      queue_(queue),
      network_(network),
      observer_(observer),
      identify_(std::move(identify)),
      clock_(std::move(clock)),
      disk_(std::move(disk)),
      timers_(timers) {}

void Server::provision(host::NodeId id, const raft::Configuration& initial,
                       const std::vector<raft::Write>& writes) {
  CHECK(!host_ && id);
  config_.raft.self = id;
  disk_->format({.cluster = config_.cluster, .node = id, .address = network_.address_of(place_)}, initial,
                writes);
}

void Server::decommission() {
  CHECK(!host_);
  config_.raft.self = host::NodeId(0);
  disk_->clear();
}

void Server::install(const InstalledProgram& program) {
  CHECK(!host_);
  config_.newest_level = program.newest;
  config_.holds_level = program.holds_level;
}

std::optional<store::Failure> Server::start() {
  CHECK(!host_ && id());
  ++epoch_;
  run_soon_ = false;
  armed_.reset();
  free_bytes_ = std::numeric_limits<std::uint64_t>::max();
  auto recovered = disk_->recover(epoch_, config_.newest_level);
  if (auto* failure = base::get_if<store::Failure>(&recovered)) return std::move(*failure);
  auto config = config_;
  config.raft.seed += epoch_;
  for (auto& [group, log] : base::get<Recovered>(recovered)) {
    auto found = node::recovered(std::move(log), config.limits, config_.newest_level);
    CHECK(found.ok());
    if (group) {
      host_->add(group, std::move(found).value());
    } else {
      host_.emplace(config, std::move(found).value(),
                    host::Ports{clock_, *this, *this, *this, *disk_, *this,
                                loops_.empty() ? nullptr : static_cast<host::Loops*>(this)});
    }
  }
  return std::nullopt;
}

void Server::end(Disk::End how) {
  CHECK(host_);
  host_.reset();
  stepped_.clear();
  for (auto& loop : loops_) loop.clear();
  ++epoch_;
  clients_.clear();
  routes_.clear();
  probes_.clear();
  probed_peers_.clear();
  network_.close_all(place_);
  disk_->end(how);
}

wire::ServerHello Server::own_hello() const {
  return host::hello_of(config_, node().raft().configuration());
}

// Peers address a server by this number. It includes the cluster, because another cluster may have a server
// with the same id.
std::uint32_t Server::peer_number(host::NodeId id) const {
  CHECK(id.value < 1u << 16);
  return static_cast<std::uint32_t>((config_.cluster.value - 1) << 16 | id.value);
}

void Server::on_peer_frame(const Event& event) {
  const host::NodeId from(event.detail);
  // A server ignores a frame that is addressed to another server.
  if (event.id >> 32 != peer_number(id())) return;
  if (event.connection != 0 && !clients_.contains(event.connection))
    return network_.refuse(event.connection, place_);
  // A damaged frame is dropped, as the real transport would reconnect.
  wire::FrameReader reader(wire::kMessageBytesMax, config_.newest_level);
  reader.feed(event.bytes);
  const auto frame = reader.next();
  if (!frame.ok() || !frame.value()) return;
  track_address(from, static_cast<Place>(event.id));
  observer_.received(place_, from, *frame.value());
  (void)host_->peer_frame(from, *frame.value()).ok();
}

// A peer's frame carries its current address. If that is not the listed one, the listed one is vacant.
void Server::track_address(host::NodeId peer, Place source) {
  auto& route = routes_[peer];
  route.current = network_.now_at(source);
  if (!route.listed || route.listed == route.current) return route.move_detector.on_occupied();
  // Simulated frames carry no incarnation: a simulated server always has the one that is listed for it.
  const auto* member = node().raft().configuration().find(peer);
  if (!peers::proves_identity(member, member ? member->incarnation : 0)) return;
  if (route.move_detector.on_vacant(Instant{queue_.now()}))
    host_->member_moved(peer, to_string(route.current));
}

bool Server::has_route_to(const Server& other) const {
  const auto route = routes_.find(other.id());
  return route == routes_.end() || route->second.current == network_.now_at(other.place());
}

void Server::on_segment(ConnectionNumber connection, const std::string& bytes) {
  if (!network_.is_open(connection, place_)) return network_.refuse(connection, place_);
  if (probed_peers_.contains(connection)) return on_hello(connection, bytes);
  const wire::FrameReader reader(wire::kMessageBytesMax, config_.newest_level);
  clients_.try_emplace(connection, ClientConnection{reader}).first->second.reader.feed(bytes);
  for (;;) {
    const auto client = clients_.find(connection);
    if (client == clients_.end()) return;
    const auto frame = client->second.reader.next();
    if (!frame.ok()) return drop(connection);
    if (!frame.value()) return;
    const bool hello = frame.value()->type == wire::FrameType::client_hello;
    if (hello == client->second.has_sent_hello) return drop(connection);
    if (hello) {
      client->second.has_sent_hello = true;
      client->second.identity = identify_(network_.client_of(connection));
      // Version 0.1.0 sends an empty hello.
      const auto payload = is_first(config_.newest_level) ? "" : wire::encode(own_hello());
      network_.send(connection, place_, wire::encode_frame(wire::FrameType::server_hello, payload));
    } else {
      const auto& identity = client->second.identity;
      observer_.received_request(place_, connection, *frame.value(), identity);
      host_->client_frame(host::ConnectionId(connection), *frame.value(), identity);
    }
  }
}

void Server::on_reset(ConnectionNumber connection) {
  network_.on_reset(connection, place_);
  if (probed_peers_.contains(connection)) return end_probe(connection);
  if (clients_.erase(connection) != 0) host_->client_gone(host::ConnectionId(connection));
}

void Server::drop(ConnectionNumber connection) {
  network_.close(connection, place_);
  if (clients_.erase(connection) != 0) host_->client_gone(host::ConnectionId(connection));
}

bool Server::on_wake() {
  // A later wake-up has replaced this one.
  if (armed_ && *armed_ > queue_.now()) return false;
  armed_.reset();
  if (clock_.now() < wake_at_) {
    arm();
    return false;
  }
  // A host that wakes forever at one instant would keep a real processor busy, and stops simulated time.
  constexpr std::uint64_t kWakesAtOneMomentMax = 100'000;
  wakes_at_one_moment_ = std::exchange(woken_, queue_.now()) == queue_.now() ? wakes_at_one_moment_ + 1 : 1;
  CHECK(wakes_at_one_moment_ < kWakesAtOneMomentMax);
  host_->run();
  return true;
}

void Server::on_run() {
  run_soon_ = false;
  host_->run();
}

void Server::run(std::size_t loop, std::function<void()> work, std::function<void()> done) {
  loops_.at(loop).emplace_back(std::move(work), std::move(done));
  queue_.push(queue_.now() + Duration(timers_.between(0, kStepOnLoopMax)),
              {.kind = EventKind::loop_done,
               .actor = place_,
               .epoch = epoch_,
               .detail = static_cast<std::uint32_t>(loop)});
}

void Server::on_loop_done(std::size_t loop) {
  const auto [work, done] = std::move(loops_.at(loop).front());
  loops_.at(loop).pop_front();
  work();
  done();
}

std::optional<store::Failure> Server::on_disk_done() {
  auto done = disk_->done();
  if (done.durable) host_->durable(*done.durable);
  if (!done.failure) report_free_space();
  return std::move(done.failure);
}

// Nothing is reported for a disk without a limit.
void Server::report_free_space() {
  const auto bytes = disk_->room();
  if (bytes != std::exchange(free_bytes_, bytes)) host_->disk_room(bytes);
}

void Server::on_clock_jump() {
  armed_.reset();
  arm();
}

void Server::soon() {
  if (std::exchange(run_soon_, true)) return;
  queue_.push(queue_.now(), {.kind = EventKind::server_run, .actor = place_, .epoch = epoch_});
}

void Server::at(Instant when) {
  wake_at_ = when;
  arm();
}

void Server::arm() {
  auto deadline = std::max(clock_.when(wake_at_), queue_.now());
  if (armed_ && *armed_ <= deadline) return;
  // This happens only if a sweep injects the fault.
  if (timers_.chance(0, FaultSite::late_timer)) deadline += Duration(timers_.between(kLateMin, kLateMax));
  armed_ = deadline;
  queue_.push(deadline, {.kind = EventKind::server_wake, .actor = place_, .epoch = epoch_});
}

ConnectionNumber Server::probe_version(host::NodeId peer, Place at) {
  if (is_first(config_.newest_level)) return 0;
  auto& probe = probes_[peer];
  if (probe.has_replied) return probe.connection;
  if (queue_.now() < probe.retry_at) return 0;
  if (probe.connection != 0) {
    network_.close(probe.connection, place_);
    probed_peers_.erase(probe.connection);
  }
  probe.retry_at = queue_.now() + kProbeTimeout;
  probe.connection = network_.connect(place_, at);
  probed_peers_[probe.connection] = peer;
  network_.send(probe.connection, place_, wire::encode_frame(wire::FrameType::client_hello, {}));
  return 0;
}

std::optional<wire::ServerHello> decode_hello_frame(const std::string& frame) {
  wire::FrameReader reader;
  reader.feed(frame);
  const auto read = reader.next();
  if (!read.ok() || !read.value() || read.value()->type != wire::FrameType::server_hello) return std::nullopt;
  auto hello = wire::decode_server_hello(read.value()->payload);
  return hello.ok() ? std::optional(std::move(hello).value()) : std::nullopt;
}

void Server::on_hello(ConnectionNumber connection, const std::string& bytes) {
  const auto hello = decode_hello_frame(bytes);
  const auto peer = probed_peers_.at(connection);
  // Unlike net::VersionProbe, this one accepts an anonymous hello without requesting the server's health.
  const peers::VersionCheck check(config_.cluster, peer);
  if (!hello || check.sender_of(*hello) == peers::VersionCheck::Sender::other) {
    network_.close(connection, place_);
    return end_probe(connection);
  }
  probes_[peer].has_replied = true;
  host_->peer_announced(peer, node::Announcement{hello->newest, hello->holds_level, "simulated"});
}

void Server::end_probe(ConnectionNumber connection) {
  const auto peer = probed_peers_.extract(connection).mapped();
  const bool has_replied = probes_[peer].has_replied;
  probes_[peer] = {.retry_at = queue_.now() + (has_replied ? Duration(0) : kProbeRetryDelay)};
  if (has_replied) host_->peer_announced(peer, std::nullopt);
}

void Server::send(host::NodeId to, std::string frame) {
  observer_.sent(place_, to, frame);
  const auto route = routes_.find(to);
  if (route == routes_.end()) return;
  const auto& [place, moves] = route->second.current;
  if (network_.now_at(place).moves != moves) return;
  const auto connection = probe_version(to, place);
  network_.send_datagram(place_, place, std::move(frame), static_cast<std::uint32_t>(id().value),
                         peer_number(to), connection);
}

// A removed member keeps its route, so that it can learn of its removal.
void Server::members(const raft::Configuration& configuration) {
  for (const auto& member : configuration.members) {
    auto& route = routes_[member.id];
    const auto listed = address_in(member.address);
    if (route.listed == listed) continue;
    route = {listed, listed};
  }
}

void Server::send(host::ConnectionId to, std::string frame) {
  observer_.sent_reply(place_, to.value, frame);
  network_.send(to.value, place_, std::move(frame));
}

void Server::close(host::ConnectionId connection, const std::string&) {
  // The host learns of the close in a separate event, as with a real socket.
  network_.close(connection.value, place_);
  queue_.push(
      queue_.now(),
      {.kind = EventKind::reset, .actor = place_, .epoch = epoch_, .detail = 1, .id = connection.value});
}

}  // namespace sim
