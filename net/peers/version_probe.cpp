#include "net/peers/version_probe.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace net {

namespace {

// For one attempt, and until the next; twice as long each time.
constexpr base::Duration kPatienceMin = std::chrono::seconds(1), kPatienceMax = std::chrono::seconds(8);

}  // namespace

VersionProbe::VersionProbe(boost::asio::io_context& io, Turn& turn, Security security, Whom whom,
                           Answered answered)
    : io_(io),
      turn_(turn),
      security_(std::move(security)),
      whom_(std::move(whom)),
      answered_(std::move(answered)),
      patience_(kPatienceMin),
      again_(io) {
  ask();
}

VersionProbe::~VersionProbe() {
  if (connection_) connection_->close();
}

void VersionProbe::ask() {
  if (connection_) connection_->close();
  connection_ = std::make_shared<ClientConnection>(
      io_, turn_, security_, patience_,
      ClientConnection::Handlers{
          .connected = lifeline_.guard([this](const wire::ServerHello& hello) { on_hello(hello); }),
          .reply = lifeline_.guard([this](const wire::ServerReply& reply) { on_reply(reply.reply); }),
          .gone = [](const std::string&) {},
      });
  connection_->open(whom_.endpoint);
  again_.start(patience_, [this] { ask(); });
  patience_ = std::min<base::Duration>(2 * patience_, kPatienceMax);
}

void VersionProbe::on_hello(const wire::ServerHello& hello) {
  if (hello.cluster == whom_.cluster && hello.node == whom_.node)
    return answer({.newest = hello.newest, .holds_level = hello.holds_level, .version = hello.version});
  // 83c91c0 doesn't say who it is.
  if (!hello.node) (void)connection_->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
}

void VersionProbe::on_reply(const lock::Reply& reply) {
  const auto* health = base::get_if<lock::Health>(&reply);
  if (!health || health->node != whom_.node.value || health->cluster != whom_.cluster.value) return;
  answer({.newest = base::kLevelFirst, .version = health->version});
}

void VersionProbe::answer(const node::Announcement& announcement) {
  again_.cancel();
  connection_->close();
  if (const auto answered = std::exchange(answered_, {})) answered(announcement);
}

}  // namespace net
