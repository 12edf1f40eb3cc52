#include "net/process/server_process.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "core/base/overload.hpp"
#include "net/os/random.hpp"
#include "net/process/listeners.hpp"
#include "net/server/event_fields.hpp"
#include "net/server/event_line.hpp"

namespace net {

namespace {

node::Config node_config(const store::Identity& identity, const ServerProcess::Config& config) {
  node::Config node;
  node.raft.self = identity.node;
  node.raft.tuning = config.tuning;
  node.raft.seed = config.seed;
  node.cluster = identity.cluster;
  node.snapshots = config.snapshots;
  node.holds_level = config.holds_level;
  node.cluster_name = config.cluster_name;
  node.console = config.console;
  // The seed cannot serve as this public number, because it determines the members' secret incarnations.
  node.process = random_number() | 1U;
  return node;
}

void append(std::vector<lock::Metric>& all, std::vector<lock::Metric> some) {
  for (auto& metric : some) all.push_back(std::move(metric));
}

}  // namespace

ServerProcess::ServerProcess(boost::asio::io_context& io, const Log& log, std::unique_ptr<store::Store> store,
                             node::Recovered recovered, const Config& config, Handlers handlers)
    : io_(io),
      log_(log),
      handlers_(std::move(handlers)),
      turn_(io),
      wakeups_(io, [this] { run(); }),
      transport_(io, turn_, log, config.security),
      tuning_(config.tuning) {
  const auto identity = store->identity();
  const auto host_config = node_config(identity, config);
  const auto reached_at = config.reached_at.empty() ? store->address() : config.reached_at;
  if (config.security.credentials) {
    credentials_ = std::make_unique<CredentialWatch>(io, log, config.security.credentials);
    peer_admission_ = std::make_unique<peers::PeerAdmission>(identity.node, recovered.raft, [this] {
      const auto& node = host_->node();
      return peers::PeerAdmission::State{node.machine().policy(), node.raft().configuration(),
                                         node.applied()};
    });
  }
  peers_ = std::make_unique<peers::Peers>(
      transport_, peers::Peers::Self{identity.cluster, identity.node, reached_at}, peer_admission_.get(),
      config.ways,
      [this](host::NodeId peer, std::optional<node::Announcement> announcement) {
        if (!stopped_) host_->peer_announced(peer, std::move(announcement));
      },
      [this](host::NodeId peer, const std::string& address) {
        if (!stopped_) host_->member_moved(peer, address);
      });
  server_ = std::make_unique<Server>(
      io, turn_, log, config.security, config.limits,
      Server::Handlers{
          .hello = [this] { return host_->hello(); },
          .peer_frame = [this](host::NodeId from,
                               const wire::Frame& frame) { return host_->peer_frame(from, frame); },
          .peer_bytes = [this](host::NodeId from, bool is_partial) { host_->peer_bytes(from, is_partial); },
          .client_frame = [this](host::ConnectionId from, const wire::Frame& frame,
                                 const lock::Identity& by) { host_->client_frame(from, frame, by); },
          .client_gone = [this](host::ConnectionId connection) { host_->client_gone(connection); },
          .server_addresses = [this] { return server_addresses(); },
      },
      *peers_, peer_admission_.get(), access_);
  disk_ = std::make_unique<Disk>(
      io, std::move(store),
      Disk::Handlers{
          .durable = [this](raft::WriteId write) { durable(write); },
          .room =
              [this](std::uint64_t bytes) {
                if (!stopped_) host_->disk_room(bytes);
              },
          .full =
              [this](const store::Failure& failure) {
                log_.error(failure.message + "; writes are paused until space is freed");
              },
          .failed =
              [this](const store::Failure& failure) {
                stop();
                handlers_.failed(failure);
              },
      });
  departure_.emplace(transport_.loop(), std::move(handlers_.departed));
  if (config.loops > 1) loops_ = std::make_unique<Loops>(io, config.loops - 1, config.work_min);
  host_ = std::make_unique<host::Host>(host_config, std::move(recovered),
                                       host::Ports{.clock = clock_,
                                                   .wakeups = wakeups_,
                                                   .peers = *peers_,
                                                   .clients = *server_,
                                                   .disk = *disk_,
                                                   .observer = *this,
                                                   .loops = loops_.get()});
  if (config.list) list_watch_.emplace(transport_, *host_, *peers_, *config.list);
  publish_policy();
}

ServerProcess::~ServerProcess() = default;

ServerAccess ServerProcess::make_access() {
  return in_process_access(io_, lifeline_.guard([this](const std::shared_ptr<Channel>& channel,
                                                       const lock::Identity& by, const std::string& origin) {
    if (!stopped_) server_->admit(channel, by, origin);
  }));
}

void ServerProcess::set_listed_members(std::vector<std::string> members) {
  if (list_watch_) list_watch_->set_members(std::move(members));
}

std::vector<std::string> ServerProcess::server_addresses() const {
  auto addresses = list_watch_ ? list_watch_->members() : std::vector<std::string>();
  for (const auto& member : host_->node().raft().configuration().members) addresses.push_back(member.address);
  return addresses;
}

void ServerProcess::publish_policy() {
  const auto& machine = host_->node().machine();
  access_.policy->publish(machine.access().shared_policy(), machine.stamp());
}

void ServerProcess::publish_health() {
  const auto& changed = access_.redis->health_changed;
  if (!changed) return;
  const auto& raft = host_->node().raft();
  const std::pair health(raft.leader(), raft.is_catching_up());
  if (std::exchange(published_health_, health) != health) changed();
}

void ServerProcess::run() {
  if (stopped_) return;
  turn_.begin();
  host_->run();
  // This precedes the replies, so a port that has read from this server has the rules of that read.
  publish_policy();
  publish_health();
  turn_.end();
  if (!stopped_) server_->recheck_peers();
  if (shutdown_) shutdown_->after_run();
}

void ServerProcess::durable(raft::WriteId write) {
  if (!stopped_) host_->durable(write);
}

void ServerProcess::retire(std::function<void()> ready) {
  if (stopped_ || shutdown_) return;
  server_->stop_accepting();
  shutdown_.emplace(*host_, transport_.loop(), tuning_,
                    [this, on_ready = std::move(ready)](const host::Shutdown::Result& result) {
                      if (!result.message.empty()) log_.event(result.message);
                      on_ready();
                    });
  if (shutdown_->is_transferring()) log_.event("transferring leadership");
}

void ServerProcess::stop() {
  if (std::exchange(stopped_, true)) return;
  shutdown_.reset();
  departure_.reset();
  list_watch_.reset();
  server_.reset();
  peers_.reset();
  loops_.reset();
  disk_->finish();
}

void ServerProcess::noted(host::GroupId group, const node::Note& note) {
  if (departure_) departure_->noted(group, note);
  // The owner of this object logs the removal when the server has stopped.
  if (base::holds_alternative<node::Removed>(note)) return;
  if (base::holds_alternative<lock::Event>(note) || base::holds_alternative<node::WaiterDisconnected>(note)) {
    // A busy server has thousands of events a second, so a line is formatted only if it is logged.
    if (log_.detailed()) log_.detail(to_line(group, note), log_fields(group, note));
    return;
  }
  const auto line = (group ? "group " + std::to_string(group.value) + ": " : "") + to_line(group, note);
  if (base::holds_alternative<node::Outdated>(note) && handlers_.outdated) handlers_.outdated();
  if (needs_action(note)) return log_.error(line);
  log_.event(line, log_fields(group, note));
}

void ServerProcess::erased(host::GroupId group, host::NodeId) {
  log_.event("group " + std::to_string(group.value) + " was removed from this server");
}

std::vector<lock::Metric> ServerProcess::metrics() const {
  std::vector<lock::Metric> all;
  append(all, server_->metrics());
  append(all, transport_.metrics(peers_->counters()));
  append(all, disk_->metrics());
  if (credentials_) append(all, credentials_->metrics());
  if (access_.redis->metrics) append(all, access_.redis->metrics());
  return all;
}

void ServerProcess::ask_redis_port(const lock::AskRedisPort& question,
                                   const std::function<void(lock::Reply)>& reply) {
  if (!access_.redis->ask) return reply(lock::RedisPortState{});
  const auto deliver = lifeline_.guard([this, reply](const lock::RedisPortState& state) {
    if (!stopped_) reply(state);
  });
  access_.redis->ask(question, [&io = io_, deliver](lock::RedisPortState state) {
    boost::asio::post(io, std::bind_front(deliver, std::move(state)));
  });
}

std::int64_t ServerProcess::wall_time_us() const {
  return std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch())
      .count();
}

std::vector<lock::CertificateExpiry> ServerProcess::certificates() const {
  return credentials_ ? credentials_->expiries() : std::vector<lock::CertificateExpiry>();
}

}  // namespace net
