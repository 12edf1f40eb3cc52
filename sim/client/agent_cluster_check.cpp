// Runs an agent's cluster-id check over the simulated network, as net::ClusterPoll does over TCP.
#include <utility>

#include "core/wire/codec.hpp"
#include "sim/client/agent.hpp"
#include "sim/machine/server.hpp"

namespace sim {

namespace {

using CheckVerdict = client::ClusterIdCheck::Verdict;

// This must not exceed the client protocol's connect timeout.
constexpr Duration kClusterPollTimeout = std::chrono::milliseconds(500);

}  // namespace

void Agent::greeted(const client::Connect& wanted, const wire::ServerHello& hello) {
  if (!world_.has_strays) return step(client::Connected{wanted.link, hello.cluster, hello.is_full});
  const client::ClusterIdCheck check(
      endpoints_, wanted, {hello.cluster, hello.members, hello.is_lone, hello.is_full}, client_->cluster());
  if (check.verdict() != CheckVerdict::pending) return conclude(check);
  poll_.emplace(ClusterPoll{check, {}});
  for (const auto& endpoint : check.pending()) {
    const auto connection = world_.network.connect(place(), world_.network.place_at(endpoint));
    poll_->probes[connection] = endpoint;
    world_.network.send(connection, place(), wire::encode_frame(wire::FrameType::client_hello, {}));
  }
  world_.queue.push(
      world_now() + kClusterPollTimeout,
      {.kind = EventKind::client_wake, .actor = place(), .epoch = epoch_, .id = wanted.link.value});
}

void Agent::on_probe_reply(ConnectionNumber connection, const std::string& bytes) {
  const auto hello = server_hello_in(bytes);
  world_.network.close(connection, place());
  end_probe(connection, hello ? hello->cluster : base::ClusterId());
}

void Agent::end_probe(ConnectionNumber connection, base::ClusterId cluster) {
  poll_->check.add({poll_->probes.extract(connection).mapped(), cluster});
  if (poll_->check.verdict() != CheckVerdict::pending) conclude(client::ClusterIdCheck(poll_->check));
}

void Agent::on_silence(client::LinkId link) {
  if (!poll_ || poll_->check.connected().link != link) return;
  auto check = poll_->check;
  check.time_out();
  conclude(check);
}

// This ends the poll, so `check` must not be the poll's own.
void Agent::conclude(const client::ClusterIdCheck& check) {
  const auto link = check.connected().link;
  end_poll(link);
  if (check.verdict() == CheckVerdict::accepted) return step(check.connected());
  note(check.verdict() == CheckVerdict::mismatch ? "mixtures_refused" : "strays_refused");
  const auto connection = connections_.extract(link).mapped();
  links_.erase(connection);
  world_.network.close(connection, place());
  step(client::Disconnected{link});
}

void Agent::end_poll(client::LinkId link) {
  if (!poll_ || poll_->check.connected().link != link) return;
  for (const auto& [connection, endpoint] : poll_->probes) world_.network.close(connection, place());
  poll_.reset();
}

}  // namespace sim
