#include "core/peers/peers.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/peer/codec.hpp"

namespace peers {

using Severity = Transport::Severity;

Peers::Peers(Transport& transport, Self self, PeerAdmission* admission, Limits limits, OnAnnounced announced,
             OnMoved moved)
    : transport_(transport),
      self_(std::move(self)),
      admission_(admission),
      limits_(limits),
      announced_(std::move(announced)),
      moved_(std::move(moved)),
      sweeper_(transport.loop().make_timer()) {}

void Peers::send(host::NodeId to, std::string frame) {
  const auto way = ways_.find(to);
  if (way == ways_.end() || !way->second.link) return;
  if (!way->second.member) way->second.used = transport_.loop().now();
  way->second.link->send(frame);
}

void Peers::members(const raft::Configuration& configuration) {
  configuration_ = configuration;
  for (auto& [id, way] : ways_) {
    const bool stays = configuration.find(id) != nullptr;
    if (way.member && !stays) way.used = transport_.loop().now();
    way.member = stays;
  }
  // A removed server is no longer dialed once a member has its address.
  std::erase_if(ways_, [&](const auto& entry) {
    const auto& [id, way] = entry;
    const bool is_replaced =
        !way.member && !way.calls_from &&
        std::ranges::count(configuration.members, way.address, &raft::Member::address) != 0;
    if (is_replaced) announced_(id, std::nullopt);
    return is_replaced;
  });
  for (const auto& member : configuration.members) {
    if (member.id == self_.id) continue;
    auto& way = ways_[member.id];
    way.member = true;
    if (!way.link || way.address != member.address) {
      lead_to(member.id, way, member.address);
      // A server that catches up passes through old addresses, while the member is connected from its new
      // one.
      if (way.link && way.calls_from) way.link->look_at(*way.calls_from);
    }
    if (way.link) way.link->prove_by(proof());
  }
  sweep_later();
}

// An address comes from an operator by way of the log, or from a caller: it may be anything.
void Peers::lead_to(host::NodeId peer, Way& way, const std::string& address) {
  if (std::exchange(way.link, nullptr)) announced_(peer, std::nullopt);
  way.former.reset();
  way.address = address;
  auto endpoint = transport_.parse_address(address);
  if (!endpoint)
    return transport_.log(Severity::error, "server " + std::to_string(peer.value) + ": " + endpoint.error());
  way.link = std::make_unique<PeerLink>(
      transport_,
      PeerLink::Config{
          .peer = peer,
          .address = std::move(endpoint).value(),
          .hello = {self_.cluster, self_.id, peer, self_.address, way.member ? proof() : 0},
          .admission = admission_,
          .announced =
              [this, peer](std::optional<node::Announcement> announcement) {
                if (!announcement) ways_.at(peer).former.reset();
                announced_(peer, std::move(announcement));
              },
          .found_elsewhere = [this, peer](const std::string& where) { found_elsewhere(peer, where); }},
      counters_);
}

// For members alone. Where this server has moved, some know it at its former address for longer than the
// leader does.
std::uint64_t Peers::proof() const {
  const auto* self = configuration_.find(self_.id);
  return self ? self->incarnation : 0;
}

// The cluster is told once nobody listens any more where it is known. The member's proof comes over its own
// connection, which may be made after this one.
void Peers::found_elsewhere(host::NodeId peer, const std::string& address) {
  auto& way = ways_.at(peer);
  if (!way.member || !transport_.has_certificate()) return;
  const auto moved = [this, peer, from = way.address, address] {
    if (!ways_.at(peer).has_proved) return;
    transport_.log(Severity::event, "server " + std::to_string(peer.value) + " has moved from " + from +
                                        " to " + address + "; updating its member address");
    moved_(peer, address);
  };
  way.former = std::make_unique<AddressProbe>(transport_, transport_.parse_address(way.address).value(),
                                              limits_.vacant_for, moved);
}

bool Peers::is_reached(host::NodeId peer) const {
  const auto way = ways_.find(peer);
  return way != ways_.end() && way->second.link && way->second.link->is_at_home();
}

bool Peers::is_too_old(host::NodeId peer) const {
  const auto way = ways_.find(peer);
  return way != ways_.end() && way->second.link && way->second.link->is_too_old();
}

void Peers::look_for(host::NodeId member, const std::string& address) {
  const auto way = ways_.find(member);
  if (way != ways_.end() && way->second.member && way->second.link) way->second.link->look_at(address);
}

bool Peers::dials(host::NodeId peer, const std::string& address) const {
  const auto way = ways_.find(peer);
  return way != ways_.end() && way->second.link && way->second.link->dials(address);
}

base::Status Peers::check_hello(const wire::PeerHello& hello) const {
  const auto from = std::to_string(hello.from.value);
  if (!self_.cluster) return base::Error{"server " + from + " is ignored until this server has a store"};
  if (hello.cluster != self_.cluster)
    return base::Error{"server " + from + " belongs to another cluster; check its member list"};
  if (hello.to != self_.id) {
    return base::Error{"server " + from + " expected to reach server " + std::to_string(hello.to.value) +
                       " at this address; check its member list"};
  }
  if (!hello.from || hello.from == self_.id)
    return base::Error{"a peer claims server id " + from + ", which is invalid or this server's own"};
  return base::Done{};
}

// A copy would replace the member's connection, and receive its messages whenever that is dialed again. A
// member that never connects from its member address may have two addresses, so it is not protected.
base::Status Peers::check_not_copy(const wire::PeerHello& hello) const {
  const auto way = ways_.find(hello.from);
  if (way == ways_.end() || !way->second.member) return base::Done{};
  const auto& address = way->second.address;
  if (hello.address == address || way->second.calls_from != address || !is_reached(hello.from))
    return base::Done{};
  return base::Error{"server " + std::to_string(hello.from.value) + " is connected at " + address +
                     ", so the process at " + hello.address + " runs on a copy of its data; stop the copy"};
}

// A single server commits every new member itself. So the caller's log has diverged from this server's, and
// Raft must not compare them.
base::Status Peers::check_known(const wire::PeerHello& hello) {
  const bool is_single = configuration_.members.size() == 1 && configuration_.find(self_.id) != nullptr;
  if (!is_single || hello.from <= configuration_.last_id) return base::Done{};
  const auto address = transport_.parse_address(hello.address);
  if (!address) return address.failure();
  const auto now = transport_.loop().now();
  std::erase_if(unknown_members_, [&](const auto& entry) { return entry.second <= now; });
  if (unknown_members_.size() < limits_.guests_max)
    unknown_members_[address.value()] = now + limits_.guests_kept;
  return base::Error{"server " + std::to_string(hello.from.value) +
                     " has joined this cluster, but this server's data does not show that"};
}

std::vector<std::string> Peers::unknown_members() const {
  std::vector<std::string> addresses;
  for (const auto& [address, until] : unknown_members_) {
    if (transport_.loop().now() < until) addresses.push_back(address);
  }
  return addresses;
}

base::Status Peers::admit(const wire::PeerHello& hello, const Caller& caller) {
  if (auto addressed = check_hello(hello); !addressed) return addressed;
  const auto from = std::to_string(hello.from.value);
  const auto* member = configuration_.find(hello.from);
  const auto known_at = member ? member->address : hello.address;
  const bool has_proved = caller.is_tls && proves_identity(member, hello.incarnation);
  auto proved = caller.check_server(known_at);
  if (proved && has_proved && admission_ && caller.certificate)
    admission_->proved(hello.from, *caller.certificate);
  // Its certificate may be for the address that it has moved to. A copy of its data directory would present
  // the same proof, so it is admitted only if the member is not connected at its listed address.
  if (!proved && has_proved && !is_reached(hello.from)) proved = caller.check_server(hello.address);
  if (!proved) {
    const auto advice = "; if it has moved, run `lockctl members address " + from + " " + hello.address + "`";
    return base::Error{"server " + from + ": " + proved.error() + (known_at == hello.address ? "" : advice)};
  }
  if (auto admitted = check_admitted(hello.from, caller.certificate); !admitted) return admitted;
  if (auto original = check_not_copy(hello); !original) return original;
  if (auto known = check_known(hello); !known) return known;
  auto welcome = called(hello.from, hello.address, has_proved);
  return welcome ? welcome : base::Error{"server " + from + ": " + welcome.error()};
}

base::Status Peers::check_admitted(host::NodeId peer,
                                   const std::optional<lock::Identity>& certificate) const {
  if (!admission_ || !certificate) return base::Done{};
  auto admitted = admission_->check(peer, *certificate);
  return admitted ? admitted : base::Error{"server " + std::to_string(peer.value) + ": " + admitted.error()};
}

std::size_t Peers::guests() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(ways_, [](const auto& entry) { return !entry.second.member; }));
}

base::Status Peers::called(host::NodeId peer, const std::string& address, bool has_proved) {
  auto known = ways_.find(peer);
  if (known == ways_.end()) {
    if (guests() >= limits_.guests_max)
      return base::Error{"too many connections from servers that are not members"};
    if (auto endpoint = transport_.parse_address(address); !endpoint) return endpoint.failure();
    known = ways_.try_emplace(peer).first;
  }
  auto& way = known->second;
  const bool again = std::exchange(way.calls_from, address).has_value();
  way.has_proved = has_proved;
  if (way.member) {
    if (way.link) way.link->look_at(address), way.link->retry_now();
    return base::Done{};
  }
  way.used = transport_.loop().now();
  // It was down when that happened, and doesn't know.
  if (!again && peer <= configuration_.last_id) {
    transport_.log(
        Severity::event,
        "server " + std::to_string(peer.value) + " at " + address +
            " was removed from the cluster but is still running; stop it and delete its data directory");
  }
  if (!way.link || way.address != address) lead_to(peer, way, address);
  sweep_later();
  return base::Done{};
}

void Peers::gone(host::NodeId peer) {
  const auto way = ways_.find(peer);
  if (way != ways_.end()) way->second.calls_from.reset();
}

void Peers::sweep_later() {
  if (sweeping_ || guests() == 0) return;
  sweeping_ = true;
  sweeper_->start(limits_.guests_kept / 2, [this] {
    sweeping_ = false;
    sweep();
    sweep_later();
  });
}

void Peers::sweep() {
  const auto forgotten = transport_.loop().now() - limits_.guests_kept;
  std::erase_if(ways_, [&](const auto& entry) {
    const auto& [id, way] = entry;
    if (way.member || way.calls_from || way.used > forgotten) return false;
    transport_.log(Severity::detail,
                   "server " + std::to_string(id.value) + " is not a member: disconnected from it");
    announced_(id, std::nullopt);
    return true;
  });
}

void Peers::probe_links(const OnProbed& done) {
  std::vector<VersionProbe::Target> targets;
  for (const auto& [id, way] : ways_) {
    if (way.member && way.link && way.link->is_connected()) targets.push_back(way.link->target());
  }
  link_probe_.start(targets, done);
}

Peers::Counters Peers::counters() const {
  Counters all{.links = counters_, .guests = guests()};
  for (const auto& [id, way] : ways_) {
    if (!way.link) continue;
    all.unsent += way.link->unsent();
    all.connected += way.link->is_connected() ? 1 : 0;
  }
  return all;
}

}  // namespace peers
