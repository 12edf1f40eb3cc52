#include "tests/fuzz/local_server.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include "core/wire/peer/codec.hpp"

namespace fuzz {
namespace {

constexpr base::ClusterId kLocalCluster(7);
constexpr base::NodeId kLocalNode(1);
constexpr std::size_t kHandlersMax = 200'000;  // of both sides, for all requests of one input

node::Node lone_node() {
  node::Config config;
  config.raft.self = kLocalNode;
  config.cluster = kLocalCluster;
  raft::Recovered recovered;
  recovered.snapshot.configuration = raft::bootstrap(1, {"host:1"});
  recovered.snapshot.configuration.level = base::kLevelNewest;
  return {config, {recovered, lock::Machine(config.limits, base::kLevelNewest)}, {}};
}

}  // namespace

SocketEnd::SocketEnd() {
  CHECK(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends_) == 0);
}

SocketEnd::~SocketEnd() {
  ::close(ends_[0]);
}

bool SocketEnd::transfer(std::string& received) {
  const auto sent =
      unsent_.empty() ? 0 : ::send(ends_[0], unsent_.data(), unsent_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent > 0) unsent_.erase(0, static_cast<std::size_t>(sent));
  char buffer[16'384];
  const auto count = ::recv(ends_[0], buffer, sizeof buffer, MSG_DONTWAIT);
  if (count > 0) received.append(buffer, static_cast<std::size_t>(count));
  return sent > 0 || count > 0;
}

LocalServer::LocalServer() : node_(lone_node()) {
  step(node::TimerFired{});
  CHECK(node_.raft().is_leader());
}

net::Admission LocalServer::admission() {
  return [this](const lock::Identity&) {
    const auto ends = net::Channel::open();
    auto& channel = *channels_.emplace_back(ends.server);
    channel.start(io_, turn_, {std::bind_front(&LocalServer::serve, this, std::ref(channel)), [] {}});
    const wire::ServerHello hello{
        .cluster = kLocalCluster, .node = kLocalNode, .newest = base::kLevelNewest, .version = "0"};
    channel.send(wire::encode_frame(wire::FrameType::server_hello, wire::encode(hello)));
    return ends.client;
  };
}

void LocalServer::settle() {
  io_.restart();
  // A front end that spins while it waits for the server never runs out of handlers.
  for (std::size_t handlers = 0; io_.poll_one() > 0;) CHECK(++handlers < kHandlersMax);
}

// value() throws where the front end has sent what a server cannot read.
void LocalServer::serve(net::Channel& channel, const wire::Frame& frame) {
  auto request = wire::decode_request(frame.payload, frame.level).value();
  calls_.push_back({&channel, request.call});
  step(node::make_slot(node::Ticket(calls_.size()), std::move(request.request), request.consistency));
}

void LocalServer::step(node::Input input) {
  const auto now = base::Instant() + std::chrono::seconds(1);
  std::vector<node::Input> inputs;
  inputs.push_back(std::move(input));
  while (!inputs.empty()) {
    const auto effects = node_.step(now, std::exchange(inputs, {}));
    if (effects.write) inputs.emplace_back(node::Durable{effects.write->id});
    for (const auto& [ticket, reply] : effects.responses) {
      const auto& call = calls_.at(ticket.value - 1);
      call.channel->send(
          wire::encode_frame(wire::FrameType::reply, wire::encode(wire::ServerReply{call.number, reply})));
    }
  }
}

}  // namespace fuzz
