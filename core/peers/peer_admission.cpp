#include "core/peers/peer_admission.hpp"

#include <algorithm>
#include <utility>

#include "core/api/policy.hpp"
#include "core/state/snapshot/message_codec.hpp"
#include "core/wire/peer/codec.hpp"

namespace peers {
namespace {

bool changes_rules(const raft::Command& entry, base::Level level) {
  const auto commands = wire::decode_commands(lock::kMessageCodec, entry.bytes.view(), level);
  return commands && std::ranges::any_of(commands.value(), [](const lock::Command& command) {
           return base::holds_alternative<lock::ChangePolicy>(command);
         });
}

// The commit index is not durable: until a leader calls, a restarted server has only its snapshot's rules.
raft::Index last_change_of_rules(const raft::Recovered& recovered) {
  raft::Index last;
  auto level = recovered.snapshot.configuration.level;
  for (const auto& entry : recovered.entries) {
    if (entry.at.index <= recovered.snapshot.at.index) continue;
    if (const auto* members = base::get_if<raft::Configuration>(&entry.payload)) level = members->level;
    const auto* command = base::get_if<raft::Command>(&entry.payload);
    if (command && changes_rules(*command, level)) last = entry.at.index;
  }
  return last;
}

}  // namespace

PeerAdmission::PeerAdmission(base::NodeId self, const raft::Recovered& recovered,
                             std::function<State()> state)
    : self_(self), rules_known_at_(last_change_of_rules(recovered)), state_(std::move(state)) {}

bool PeerAdmission::is_server(const lock::Identity& certificate) const {
  const auto& policy = state_().policy;
  return certificate.is_server && !policy.state().rules.contains(certificate.name) &&
         policy.groups_of(certificate.name).empty();
}

void PeerAdmission::proved(base::NodeId member, const lock::Identity& certificate) {
  proved_[member] = certificate.name;
}

base::Status PeerAdmission::check(base::NodeId peer, const lock::Identity& certificate) const {
  const auto [policy, configuration, applied] = state_();
  const auto known = proved_.find(peer);
  if (known != proved_.end() && known->second == certificate.name && configuration.find(peer))
    return base::Done{};
  if (is_server(certificate)) return base::Done{};
  // A joining server replays old rules and old members, by which it might refuse today's leader for good.
  if (configuration.last_id < self_) return base::Done{};
  if (applied >= rules_known_at_ && policy.allows(certificate.name, lock::Right::administer, "*"))
    return base::Done{};
  return base::Error{"its certificate names the client account '" + certificate.name +
                     "', which is not known to have the administer permission; a server needs a server "
                     "certificate, and its address in --members"};
}

}  // namespace peers
