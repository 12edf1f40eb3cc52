#include "net/client/cluster_poll.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace net {

namespace {

// A dead machine among the endpoints delays a client's first connection by this much.
constexpr base::Duration kStragglersWithin = std::chrono::milliseconds(100);

}  // namespace

ClusterPoll::ClusterPoll(boost::asio::io_context& io, Turn& turn, const Security& security,
                         client::ClusterIdCheck check, base::Duration timeout, OnVerdict on_verdict)
    : io_(io),
      turn_(turn),
      security_(security),
      probe_timeout_(timeout),
      check_(std::move(check)),
      on_verdict_(std::move(on_verdict)),
      timeout_(io) {
  time_out_after(timeout);
  advance();
}

ClusterPoll::~ClusterPoll() {
  for (const auto& [endpoint, connection] : probes_) connection->close();
}

bool ClusterPoll::is_finished(const client::ClusterIdCheck& check) {
  return check.verdict() != client::ClusterIdCheck::Verdict::pending && check.stragglers().empty();
}

void ClusterPoll::probe(const std::string& endpoint) {
  auto& connection = probes_[endpoint];
  if (connection) return;
  connection = std::make_shared<ClientConnection>(
      io_, turn_, security_, probe_timeout_,
      ClientConnection::Handlers{
          .connected = lifeline_.guard([this, endpoint](const wire::ServerHello& hello) {
            if (!check_.needs_health()) return add({endpoint, hello.cluster, hello.node, hello.process});
            (void)probes_.at(endpoint)->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
          }),
          .reply = lifeline_.guard([this, endpoint](const wire::ServerReply& reply) {
            const auto* health = base::get_if<lock::Health>(&reply.reply);
            if (health == nullptr) return add({endpoint, {}});
            add({endpoint, base::ClusterId(health->cluster), base::NodeId(health->node), health->process,
                 health->last_index});
          }),
          .gone = lifeline_.guard([this, endpoint](const ClientConnection::Failure&) {
            add({endpoint, {}});
          }),
      });
  connection->open(endpoint);
}

void ClusterPoll::add(const client::EndpointCluster& reply) {
  const auto probe = probes_.extract(reply.endpoint);
  if (!probe) return;
  probe.mapped()->close();
  const bool needed_health = check_.needs_health();
  check_.add(reply);
  // The second round of probes gets the whole time again.
  if (check_.needs_health() && !needed_health) {
    awaits_stragglers_ = false;
    time_out_after(probe_timeout_);
  }
  advance();
}

void ClusterPoll::time_out_after(base::Duration timeout) {
  timeout_.start(timeout, [this] {
    check_.time_out();
    advance();
  });
}

// The callback receives a copy of the check, which outlives the poll.
void ClusterPoll::advance() {
  if (is_finished(check_)) {
    if (const auto on_verdict = std::exchange(on_verdict_, {})) on_verdict(client::ClusterIdCheck(check_));
    return;
  }
  const auto stragglers = check_.stragglers();
  if (!stragglers.empty() && !std::exchange(awaits_stragglers_, true))
    time_out_after(std::min(probe_timeout_, kStragglersWithin));
  for (const auto& endpoint : stragglers.empty() ? check_.pending() : stragglers) probe(endpoint);
}

}  // namespace net
