#include "sim/machine/server.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "core/base/check.hpp"

namespace sim {

namespace {
// A late timer is late by a long time.
constexpr std::int64_t kLateMin = 500'000'000;
constexpr std::int64_t kLateMax = 5'000'000'000;
// A step takes long enough for messages and writes to arrive meanwhile.
constexpr std::int64_t kStepOnLoopMax = 2'000'000;
// The id of a server_wake event for the event loop. The others are for the host.
constexpr std::uint64_t kLoopWake = 1;
}  // namespace

Server::Server(Place place, node::Config config, Queue& queue, Network& network, ServerObserver& observer,
               Identify identify, Clock clock, std::unique_ptr<Disk> disk, RandomStream& timers)
    : place_(place),
      config_(std::move(config)),
      queue_(queue),
      network_(network),
      observer_(observer),
      identify_(std::move(identify)),
      clock_(std::move(clock)),
      disk_(std::move(disk)),
      timers_(timers),
      loop_(clock_, timers, [this](Time at) {
        queue_.push(at, {.kind = EventKind::server_wake, .actor = place_, .epoch = epoch_, .id = kLoopWake});
      }) {}

Server::~Server() {
  if (transport_) transport_->on_exit();
}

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
  config_.level_min = program.level_min;
}

std::optional<store::Failure> Server::start() {
  CHECK(!host_ && id());
  ++epoch_;
  run_soon_ = false;
  armed_.reset();
  free_bytes_ = std::numeric_limits<std::uint64_t>::max();
  auto recovered = disk_->recover(epoch_, config_.newest_level);
  if (auto* failure = base::get_if<store::Failure>(&recovered)) return std::move(*failure);
  departure_.emplace(loop_, [this](host::Departure::Reason reason) { departure_reason_ = reason; });
  config_.process = std::uint64_t{epoch_} << 16 | place_;
  auto config = config_;
  config.raft.seed += epoch_;
  for (auto& [group, log] : base::get<Recovered>(recovered)) {
    auto found = node::recovered(std::move(log), config.limits, config_.newest_level);
    CHECK(found.ok());
    if (group) {
      host_->add(group, std::move(found).value());
    } else {
      start_peers(found->raft);
      host_.emplace(config, std::move(found).value(),
                    host::Ports{clock_, *this, *this, *this, *disk_, *this,
                                loops_.empty() ? nullptr : static_cast<host::Loops*>(this)},
                    tuning_);
    }
  }
  if (list_) {
    list_->self = network_.address_of(place_);
    list_watch_.emplace(*transport_, *host_, *peers_, *list_);
  }
  return std::nullopt;
}

void Server::start_peers(const raft::Recovered& recovered) {
  network_.set_listening(place_, true);
  transport_.emplace(place_, network_, loop_);
  admission_.emplace(id(), recovered, [this] {
    return peers::PeerAdmission::State{node().machine().policy(), node().raft().configuration(),
                                       node().applied()};
  });
  peers_.emplace(
      *transport_, peers::Peers::Self{config_.cluster, id(), network_.address_of(place_)}, &*admission_,
      peers::Peers::Limits{},
      [this](host::NodeId peer, std::optional<node::Announcement> announcement) {
        host_->peer_announced(peer, std::move(announcement));
      },
      [this](host::NodeId peer, const std::string& address) { host_->member_moved(peer, address); });
}

void Server::shut_down() {
  if (shutdown_) return;
  network_.set_listening(place_, false);
  shutdown_.emplace(*host_, loop_, config_.raft.tuning,
                    [this](const host::Shutdown::Result& result) { shutdown_result_ = result; });
}

void Server::end(Disk::End how) {
  CHECK(host_);
  network_.set_listening(place_, false);
  transport_->on_exit();
  shutdown_.reset();
  shutdown_result_.reset();
  departure_.reset();
  departure_reason_.reset();
  list_watch_.reset();
  peers_.reset();
  transport_.reset();
  loop_.clear();
  host_.reset();
  stepped_.clear();
  for (auto& loop : loops_) loop.clear();
  ++epoch_;
  clients_.clear();
  peer_connections_.clear();
  network_.close_all(place_);
  disk_->end(how);
}

wire::ServerHello Server::own_hello() const {
  auto hello = host_->hello();
  hello.version = "simulated";  // so that the digest of a run does not change with each release
  return hello;
}

void Server::on_peer_frame(const Event& event) {
  const host::NodeId from(event.detail);
  if (!network_.is_open(event.connection, place_)) return network_.refuse(event.connection, place_);
  // A hello with a damaged length never ends. The real server closes its connection after a timeout.
  const auto caller = clients_.find(event.connection);
  if (caller != clients_.end() && !caller->second.has_sent_hello && caller->second.reader.buffered() > 0)
    return drop(event.connection);
  // A frame that has overtaken the hello is lost.
  const auto admitted = peer_connections_.find(from);
  if (admitted == peer_connections_.end() || admitted->second != event.connection) return;
  host_->peer_bytes(from, event.bytes.empty());
  if (event.bytes.empty()) return;
  // A damaged frame is dropped, as the real transport would reconnect.
  wire::FrameReader reader(wire::kMessageBytesMax, config_.newest_level, tuning_.fragment_bytes);
  reader.feed(event.bytes);
  const auto frame = reader.next();
  if (!frame.ok() || !frame.value()) return;
  observer_.received(place_, from, *frame.value(), event.sent);
  (void)host_->peer_frame(from, *frame.value()).ok();
}

bool Server::has_route_to(const Server& other) const {
  const bool is_known = is_up() && node().raft().configuration().find(other.id()) != nullptr;
  return !is_known || &other == this || peers_->dials(other.id(), network_.address_of(other.place()));
}

void Server::on_segment(ConnectionNumber connection, const std::string& bytes) {
  if (!network_.is_open(connection, place_)) return network_.refuse(connection, place_);
  if (transport_->on_segment(connection, bytes)) return;
  if (shutdown_ && !clients_.contains(connection)) return network_.refuse(connection, place_);
  const wire::FrameReader reader(wire::kMessageBytesMax, config_.newest_level);
  clients_.try_emplace(connection, ClientConnection{reader}).first->second.reader.feed(bytes);
  for (;;) {
    const auto client = clients_.find(connection);
    if (client == clients_.end()) return;
    const auto frame = client->second.reader.next();
    if (!frame.ok()) return drop(connection);
    if (!frame.value()) return;
    if (!std::exchange(client->second.has_sent_hello, true)) {
      on_hello(connection, *frame.value());
      continue;
    }
    const auto& identity = client->second.identity;
    observer_.received_request(place_, connection, *frame.value(), identity);
    host_->client_frame(host::ConnectionId(connection), *frame.value(), identity);
  }
}

void Server::on_hello(ConnectionNumber connection, const wire::Frame& frame) {
  if (frame.type == wire::FrameType::peer_hello) return on_peer_hello(connection, frame);
  if (frame.type != wire::FrameType::client_hello) return drop(connection);
  clients_.at(connection).identity = identify_(network_.client_of(connection));
  network_.send(connection, place_,
                wire::encode_frame(wire::FrameType::server_hello, wire::encode(own_hello())));
}

void Server::on_peer_hello(ConnectionNumber connection, const wire::Frame& frame) {
  const auto hello = wire::decode_peer_hello(frame.payload);
  CHECK(hello.ok());
  const auto* member = node().raft().configuration().find(hello->from);
  const bool can_prove = member != nullptr && member->incarnation != 0 && hello->incarnation != 0;
  const auto caller = PeerTransport::caller(network_, network_.client_of(connection), !can_prove);
  if (!peers_->admit(hello.value(), caller)) return drop(connection);
  if (const auto former = std::exchange(peer_connections_[hello->from], connection)) drop(former);
}

void Server::on_reset(ConnectionNumber connection) {
  network_.on_reset(connection, place_);
  if (!transport_->on_reset(connection)) forget(connection);
}

void Server::drop(ConnectionNumber connection) {
  network_.close(connection, place_);
  forget(connection);
}

void Server::forget(ConnectionNumber connection) {
  if (clients_.erase(connection) == 0) return;
  const auto peer =
      std::ranges::find_if(peer_connections_, [&](const auto& its) { return its.second == connection; });
  if (peer == peer_connections_.end()) return host_->client_gone(host::ConnectionId(connection));
  peers_->gone(peer_connections_.extract(peer).key());
}

void Server::run_host() {
  host_->run();
  if (shutdown_) shutdown_->after_run();
}

bool Server::on_wake(const Event& event) {
  if (event.id == kLoopWake) {
    loop_.run_one();
    return false;
  }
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
  run_host();
  return true;
}

void Server::on_run() {
  run_soon_ = false;
  run_host();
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
  loop_.on_clock_jump();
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

void Server::send(host::NodeId to, std::string frame) {
  observer_.sent(place_, to, frame);
  peers_->send(to, std::move(frame));
}

void Server::noted(host::GroupId group, const node::Note& note) {
  departure_->noted(group, note);
  observer_.noted(place_, group, note);
}

void Server::members(const raft::Configuration& configuration) {
  peers_->members(configuration);
}

void Server::probe_links(const OnProbed& done) {
  peers_->probe_links(done);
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
