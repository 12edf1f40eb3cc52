#include "net/client/cluster_poll.hpp"

#include <utility>

namespace net {

ClusterPoll::ClusterPoll(boost::asio::io_context& io, Turn& turn, const Security& security,
                         client::ClusterIdCheck check, base::Duration timeout, OnVerdict on_verdict)
    : check_(std::move(check)), on_verdict_(std::move(on_verdict)), timeout_(io) {
  for (const auto& endpoint : check_.pending()) {
    auto& connection = probes_[endpoint];
    connection = std::make_shared<ClientConnection>(
        io, turn, security, timeout,
        ClientConnection::Handlers{
            .connected = lifeline_.guard([this, endpoint](const wire::ServerHello& hello) {
              if (hello.cluster) return add({endpoint, hello.cluster, hello.node, hello.process});
              // Version 0.1.0 reports its cluster only in its health.
              (void)probes_.at(endpoint)->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
            }),
            .reply = lifeline_.guard([this, endpoint](const wire::ServerReply& reply) {
              const auto* health = base::get_if<lock::Health>(&reply.reply);
              add({endpoint, base::ClusterId(health ? health->cluster : 0),
                   base::NodeId(health ? health->node : 0)});
            }),
            .gone = lifeline_.guard([this, endpoint](const ClientConnection::Failure&) {
              add({endpoint, {}});
            }),
        });
    connection->open(endpoint);
  }
  timeout_.start(timeout, [this] {
    check_.time_out();
    finish_if_decided();
  });
}

ClusterPoll::~ClusterPoll() {
  for (const auto& [endpoint, connection] : probes_) connection->close();
}

void ClusterPoll::add(const client::EndpointCluster& reply) {
  const auto probe = probes_.extract(reply.endpoint);
  if (!probe) return;
  probe.mapped()->close();
  check_.add(reply);
  finish_if_decided();
}

// The callback receives a copy of the check, which outlives the poll.
void ClusterPoll::finish_if_decided() {
  if (check_.verdict() == client::ClusterIdCheck::Verdict::pending) return;
  if (const auto on_verdict = std::exchange(on_verdict_, {})) on_verdict(client::ClusterIdCheck(check_));
}

}  // namespace net
