#include "net/client/cluster_poll.hpp"

#include <utility>

namespace net {

ClusterPoll::ClusterPoll(boost::asio::io_context& io, Turn& turn, const Security& security,
                         const std::vector<std::string>& endpoints, base::Duration within, Answered answered)
    : answered_(std::move(answered)), time_out_(io) {
  for (const auto& endpoint : endpoints) {
    auto& connection = asked_[endpoint];
    connection = std::make_shared<ClientConnection>(
        io, turn, security, within,
        ClientConnection::Handlers{
            .connected = lifeline_.guard([this, endpoint](const wire::ServerHello& hello) {
              if (hello.cluster) return answer(endpoint, hello.cluster);
              // 83c91c0 doesn't say who it is.
              (void)asked_.at(endpoint)->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
            }),
            .reply = lifeline_.guard([this, endpoint](const wire::ServerReply& reply) {
              const auto* health = base::get_if<lock::Health>(&reply.reply);
              answer(endpoint, base::ClusterId(health ? health->cluster : 0));
            }),
            .gone = lifeline_.guard([this, endpoint](const std::string&) { answer(endpoint, {}); }),
        });
    connection->open(endpoint);
  }
  time_out_.start(within, [this] { end(); });
}

ClusterPoll::~ClusterPoll() {
  for (const auto& [endpoint, connection] : asked_) connection->close();
}

void ClusterPoll::answer(const std::string& endpoint, base::ClusterId cluster) {
  const auto asked = asked_.extract(endpoint);
  if (!asked) return;
  asked.mapped()->close();
  const auto answered = answered_;
  answered({{asked.key(), cluster}});
}

void ClusterPoll::end() {
  std::vector<client::Affiliation> silent;
  for (const auto& [endpoint, connection] : std::exchange(asked_, {})) {
    connection->close();
    silent.push_back({endpoint, {}});
  }
  const auto answered = answered_;
  if (!silent.empty()) answered(silent);
}

}  // namespace net
