#include "net/peers/version_probe.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace net {

namespace {

// The timeout of an attempt is also the time until the next one. It doubles with each attempt.
constexpr base::Duration kProbeTimeoutMin = std::chrono::seconds(1),
                         kProbeTimeoutMax = std::chrono::seconds(8);

}  // namespace

VersionProbe::VersionProbe(boost::asio::io_context& io, Turn& turn, Security security, Target target,
                           OnVersion on_version)
    : io_(io),
      turn_(turn),
      security_(std::move(security)),
      check_(target.cluster, target.node),
      endpoint_(std::move(target.endpoint)),
      on_version_(std::move(on_version)),
      timeout_(kProbeTimeoutMin),
      retry_(io) {
  connect();
}

VersionProbe::~VersionProbe() {
  if (connection_) connection_->close();
}

void VersionProbe::connect() {
  if (connection_) connection_->close();
  connection_ = std::make_shared<ClientConnection>(
      io_, turn_, security_, timeout_,
      ClientConnection::Handlers{
          .connected = lifeline_.guard([this](const wire::ServerHello& hello) { on_hello(hello); }),
          .reply = lifeline_.guard([this](const wire::ServerReply& reply) { on_reply(reply.reply); }),
          .gone = [](const ClientConnection::Failure&) {},
      });
  connection_->open(endpoint_);
  retry_.start(timeout_, [this] { connect(); });
  timeout_ = std::min<base::Duration>(2 * timeout_, kProbeTimeoutMax);
}

void VersionProbe::on_hello(const wire::ServerHello& hello) {
  using Sender = peers::VersionCheck::Sender;
  const auto sender = check_.sender_of(hello);
  if (sender == Sender::peer) return finish(hello);
  if (sender == Sender::anonymous)
    (void)connection_->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
}

void VersionProbe::on_reply(const lock::Reply& reply) {
  if (const auto hello = check_.hello_from(reply)) finish(*hello);
}

void VersionProbe::finish(const wire::ServerHello& hello) {
  retry_.cancel();
  connection_->close();
  if (const auto on_version = std::exchange(on_version_, {}))
    on_version({.newest = hello.newest, .holds_level = hello.holds_level, .version = hello.version});
}

}  // namespace net
