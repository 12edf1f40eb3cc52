#include "core/peers/version_probe.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace peers {

namespace {

// The timeout of an attempt is also the time until the next one. It doubles with each attempt.
constexpr base::Duration kProbeTimeoutMin = std::chrono::seconds(1),
                         kProbeTimeoutMax = std::chrono::seconds(8);

}  // namespace

VersionProbe::VersionProbe(Transport& transport, Target target, OnVersion on_version)
    : transport_(transport),
      target_(std::move(target)),
      check_(target_.cluster, target_.node),
      on_version_(std::move(on_version)),
      timeout_(kProbeTimeoutMin),
      retry_(transport.loop().make_timer()) {
  connect();
}

void VersionProbe::connect() {
  connection_ =
      transport_.connect_as_client(target_.address, target_.is_plaintext, timeout_,
                                   {.hello = [this](const wire::ServerHello& hello) { on_hello(hello); },
                                    .reply = [this](const lock::Reply& reply) { on_reply(reply); }});
  retry_->start(timeout_, [this] { connect(); });
  timeout_ = std::min<base::Duration>(2 * timeout_, kProbeTimeoutMax);
}

void VersionProbe::on_hello(const wire::ServerHello& hello) {
  using Sender = VersionCheck::Sender;
  const auto sender = check_.sender_of(hello);
  if (sender == Sender::peer) return finish(hello);
  if (sender == Sender::anonymous) connection_->send({.call = 1, .request = lock::Query(lock::GetHealth{})});
}

void VersionProbe::on_reply(const lock::Reply& reply) {
  if (const auto hello = check_.hello_from(reply)) finish(*hello);
}

void VersionProbe::finish(const wire::ServerHello& hello) {
  const node::Announcement announcement{hello.newest, hello.holds_level, hello.version, hello.cluster_name};
  retry_->cancel();
  connection_.reset();
  on_version_(announcement);
}

}  // namespace peers
