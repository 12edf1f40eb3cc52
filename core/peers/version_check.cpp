#include "core/peers/version_check.hpp"

namespace peers {

VersionCheck::Sender VersionCheck::sender_of(const wire::ServerHello& hello) const {
  if (!hello.node) return Sender::anonymous;
  return hello.cluster == cluster_ && hello.node == peer_ ? Sender::peer : Sender::other;
}

std::optional<wire::ServerHello> VersionCheck::hello_from(const lock::Reply& reply) const {
  const auto* health = base::get_if<lock::Health>(&reply);
  if (!health || health->cluster != cluster_.value || health->node != peer_.value) return std::nullopt;
  return wire::ServerHello{
      .cluster = cluster_, .node = peer_, .newest = base::kLevelFirst, .version = health->version};
}

}  // namespace peers
