// Which cluster the endpoints of an agent mean: asked as net/client/client_driver.cpp does it, before the
// server that was reached is asked for anything.
#include <utility>

#include "core/wire/codec.hpp"
#include "sim/client/agent.hpp"
#include "sim/machine/server.hpp"

namespace sim {

namespace {
// Less than the client protocol waits for a connection.
constexpr Duration kAffiliationWithin = std::chrono::milliseconds(500);
}  // namespace

void Agent::greeted(const client::Connect& wanted, const wire::ServerHello& hello) {
  const auto link = wanted.link;
  const client::Connected reached{link, hello.cluster, hello.is_full};
  if (!world_.has_strays || wanted.is_shortcut) return step(reached);
  client::ClusterIdCheck census(endpoints_, {wanted.endpoint, hello.cluster, hello.members, hello.is_lone},
                                client_->cluster());
  const auto unasked = census.unasked();
  doubt_.emplace(Doubt{reached, std::move(census), {}});
  for (const auto& other : unasked) {
    const auto connection = world_.network.connect(place(), world_.network.place_at(other));
    doubt_->asked[connection] = other;
    world_.network.send(connection, place(), wire::encode_frame(wire::FrameType::client_hello, {}));
  }
  if (!unasked.empty()) {
    world_.queue.push(world_now() + kAffiliationWithin,
                      {.kind = EventKind::client_wake, .actor = place(), .epoch = epoch_, .id = link.value});
  }
  follow_doubt();
}

void Agent::on_affiliation(ConnectionNumber connection, const std::string& bytes) {
  const auto hello = server_hello_in(bytes);
  world_.network.close(connection, place());
  told_cluster(connection, hello ? hello->cluster : base::ClusterId());
}

void Agent::told_cluster(ConnectionNumber connection, base::ClusterId cluster) {
  doubt_->census.add({doubt_->asked.extract(connection).mapped(), cluster});
  follow_doubt();
}

// Who has said nothing until now belongs to nobody.
void Agent::on_silence(client::LinkId link) {
  if (!doubt_ || doubt_->reached.link != link) return;
  for (const auto& [connection, endpoint] : std::exchange(doubt_->asked, {})) {
    world_.network.close(connection, place());
    doubt_->census.add({endpoint, {}});
  }
  follow_doubt();
}

void Agent::follow_doubt() {
  const auto verdict = doubt_->census.verdict();
  if (verdict == client::ClusterIdCheck::Verdict::open) return;
  const auto reached = doubt_->reached;
  end_doubt();
  if (verdict == client::ClusterIdCheck::Verdict::one_cluster) return step(reached);
  note(verdict == client::ClusterIdCheck::Verdict::mixture ? "mixtures_refused" : "strays_refused");
  const auto connection = connections_.extract(reached.link).mapped();
  links_.erase(connection);
  world_.network.close(connection, place());
  step(client::Disconnected{reached.link});
}

void Agent::end_doubt() {
  for (const auto& [connection, endpoint] : doubt_->asked) world_.network.close(connection, place());
  doubt_.reset();
}

}  // namespace sim
