#include "net/peers/peers.hpp"

#include <algorithm>
#include <utility>

#include "core/wire/peer/codec.hpp"
#include "net/os/clock.hpp"
#include "net/render/metric_rows.hpp"

namespace net {

Peers::Peers(boost::asio::io_context& io, Turn& turn, const Log& log, Self self, Security security,
             const PeerAdmission* admission, Limits limits, OnAnnounced announced, OnMoved moved)
    : io_(io),
      turn_(turn),
      log_(log),
      self_(std::move(self)),
      security_(std::move(security)),
      admission_(admission),
      limits_(limits),
      announced_(std::move(announced)),
      moved_(std::move(moved)),
      sweeper_(io) {}

void Peers::send(host::NodeId to, std::string frame) {
  const auto way = ways_.find(to);
  if (way == ways_.end() || !way->second.link) return;
  if (!way->second.member) way->second.used = now();
  way->second.link->send(frame);
}

void Peers::members(const raft::Configuration& configuration) {
  configuration_ = configuration;
  for (auto& [id, way] : ways_) {
    const bool stays = configuration.find(id) != nullptr;
    if (way.member && !stays) way.used = now();
    way.member = stays;
  }
  for (const auto& member : configuration.members) {
    if (member.id == self_.id) continue;
    auto& way = ways_[member.id];
    way.member = true;
    if (!way.link || way.address != member.address) lead_to(member.id, way, member.address);
    if (way.link) way.link->prove_by(proof());
  }
  sweep_later();
}

// An address comes from an operator by way of the log, or from a caller: it may be anything.
void Peers::lead_to(host::NodeId peer, Way& way, const std::string& address) {
  if (std::exchange(way.link, nullptr)) announced_(peer, std::nullopt);
  way.former.reset();
  way.address = address;
  auto endpoint = parse_endpoint(address);
  if (!endpoint) return log_.error("server " + std::to_string(peer.value) + ": " + endpoint.error());
  way.link = std::make_unique<PeerLink>(
      io_, turn_, log_,
      PeerLink::Config{.peer = peer,
                       .endpoint = std::move(endpoint).value(),
                       .hello = {self_.cluster, self_.id, peer, self_.address, way.member ? proof() : 0},
                       .security = security_,
                       .admission = admission_,
                       .announced =
                           [this, peer](std::optional<node::Announcement> announcement) {
                             if (!announcement) ways_.at(peer).former.reset();
                             announced_(peer, std::move(announcement));
                           },
                       .found_elsewhere =
                           [this, peer](const std::string& where) { found_elsewhere(peer, where); }},
      counters_);
}

// For members alone. Where this server has moved, some know it at its former address for longer than the
// leader does.
std::uint64_t Peers::proof() const {
  const auto* self = configuration_.find(self_.id);
  return self ? self->incarnation : 0;
}

// The cluster is told once nobody listens any more where it is known.
void Peers::found_elsewhere(host::NodeId peer, const std::string& address) {
  auto& way = ways_.at(peer);
  if (!way.member || !way.has_proved) return;
  way.former = std::make_unique<AddressProbe>(io_, parse_endpoint(way.address).value(), limits_.vacant_for,
                                              [this, peer, from = way.address, address] {
                                                log_.event("server " + std::to_string(peer.value) +
                                                           " has moved from " + from + " to " + address +
                                                           "; updating its member address");
                                                moved_(peer, address);
                                              });
}

bool Peers::is_reached(host::NodeId peer) const {
  const auto way = ways_.find(peer);
  return way != ways_.end() && way->second.link && way->second.link->is_at_home();
}

std::optional<raft::Member> Peers::member(host::NodeId peer) const {
  const auto* member = configuration_.find(peer);
  return member ? std::optional(*member) : std::nullopt;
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
    if (auto endpoint = parse_endpoint(address); !endpoint) return endpoint.failure();
    known = ways_.try_emplace(peer).first;
  }
  auto& way = known->second;
  const bool again = std::exchange(way.calls, true);
  way.has_proved = has_proved;
  if (way.member) {
    if (way.link) way.link->look_at(address), way.link->retry_now();
    return base::Done{};
  }
  way.used = now();
  // It was down when that happened, and doesn't know.
  if (!again && peer <= configuration_.last_id) {
    log_.event("server " + std::to_string(peer.value) + " at " + address +
               " was removed from the cluster but is still running; stop it and delete its data directory");
  }
  if (!way.link || way.address != address) lead_to(peer, way, address);
  sweep_later();
  return base::Done{};
}

void Peers::gone(host::NodeId peer) {
  const auto way = ways_.find(peer);
  if (way != ways_.end()) way->second.calls = false;
}

void Peers::sweep_later() {
  if (sweeping_ || guests() == 0) return;
  sweeping_ = true;
  sweeper_.start(limits_.guests_kept / 2, [this] {
    sweeping_ = false;
    sweep();
    sweep_later();
  });
}

void Peers::sweep() {
  const auto forgotten = now() - limits_.guests_kept;
  std::erase_if(ways_, [&](const auto& entry) {
    const auto& [id, way] = entry;
    if (way.member || way.calls || way.used > forgotten) return false;
    log_.detail("server " + std::to_string(id.value) + " is not a member: disconnected from it");
    announced_(id, std::nullopt);
    return true;
  });
}

std::vector<lock::Metric> Peers::metrics() const {
  std::uint64_t unsent = 0, connected = 0;
  for (const auto& [id, way] : ways_) {
    if (!way.link) continue;
    unsent += way.link->unsent();
    connected += way.link->is_connected() ? 1 : 0;
  }
  return {
      gauge("lockd_peer_links_connected", "Established outgoing connections to other servers", connected),
      gauge("lockd_peer_guests", "Servers that are connected to this server but are not members", guests()),
      gauge("lockd_peer_unsent_bytes", "Bytes queued for sending to other servers", unsent),
      counter("lockd_peer_connects_total", "Outgoing connections established to other servers",
              counters_.connects),
      counter("lockd_peer_connects_failed_total",
              "Outgoing connections to other servers that failed or were lost", counters_.failures),
      counter("lockd_peer_frames_unsendable_total",
              "Messages dropped because the other server was not connected", counters_.unsendable),
      counter("lockd_peer_frames_dropped_total", "Messages dropped because the other server read too slowly",
              counters_.dropped),
      counter("lockd_peer_sent_frames_total", "Messages sent to other servers", counters_.traffic.frames_out),
      counter("lockd_peer_sent_bytes_total", "Bytes sent to other servers", counters_.traffic.bytes_out),
  };
}

}  // namespace net
