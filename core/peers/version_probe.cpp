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
      on_version_(std::move(on_version)),
      timeout_(kProbeTimeoutMin),
      retry_(transport.loop().make_timer()) {
  connect();
}

void VersionProbe::connect() {
  connection_ =
      transport_.connect_as_client(target_.address, target_.is_plaintext, timeout_,
                                   {.hello = [this](const wire::ServerHello& hello) { on_hello(hello); },
                                    .reply = [](const lock::Reply&) {},
                                    .too_old = [this](const std::string& why) { finish(base::Error{why}); }});
  retry_->start(timeout_, [this] { connect(); });
  timeout_ = std::min<base::Duration>(2 * timeout_, kProbeTimeoutMax);
}

// A different server may be listening by now. Taking its level for the peer's could raise the cluster's level
// too soon.
void VersionProbe::on_hello(const wire::ServerHello& hello) {
  if (hello.cluster != target_.cluster || hello.node != target_.node) return;
  finish(
      node::Announcement{hello.newest, hello.holds_level, hello.version, hello.cluster_name, hello.console});
}

void VersionProbe::finish(const base::Result<node::Announcement>& version) {
  retry_->cancel();
  connection_.reset();
  on_version_(version);
}

}  // namespace peers
