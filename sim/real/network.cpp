#include "sim/real/network.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "core/base/check.hpp"
#include "net/relay/socket_owners.hpp"

namespace real {

using sim::EventKind;

namespace {

// A segment that is lost is sent again after so long.
constexpr auto kRetransmitAfter = std::chrono::milliseconds(200);
// A connection on which nothing gets through is given up: by a client's machine, as in the simulator; by a
// server, which sets TCP_USER_TIMEOUT.
constexpr sim::Duration kClientGivesUpAfter = std::chrono::seconds(10);
constexpr sim::Duration kServerGivesUpAfter = std::chrono::seconds(2);
// A server that has nothing to send notices a peer without power by its first keepalive probe.
constexpr sim::Duration kServerProbesAfter = std::chrono::seconds(6);

}  // namespace

Network::Network(boost::asio::io_context& io, sim::Queue& queue, std::function<Time()> now,
                 sim::Coverage& coverage, const sim::Scenario& scenario, Place places,
                 sim::RandomStreams& tape, OwnerOf owner_of)
    : queue_(queue),
      now_(std::move(now)),
      coverage_(coverage),
      links_(queue, coverage, scenario.network, places, scenario.machines(), tape, scenario.links),
      places_(places),
      random_(tape.stream("real network")),
      owner_of_(std::move(owner_of)),
      servers_(scenario.machines()),
      relay_(io, *this) {
  for (Place server = 0; server < servers_; ++server) add_port(server);
}

Network::Route Network::add_port(Place server) {
  auto own = net::PortReservation::of_free_port();
  const auto relayed = own ? relay_.listen(0) : own.failure();
  if (!relayed) throw std::runtime_error(relayed.error());
  const auto& added = ports_.emplace_back(Ports{std::move(own).value(), relayed.value(), server});
  return {"127.0.0.1:" + std::to_string(added.own.port()), "127.0.0.1:" + std::to_string(added.relay)};
}

std::string Network::endpoints(Place servers) const {
  std::string list;
  for (Place place = 0; place < servers; ++place) list += (list.empty() ? "" : ",") + address_of(place);
  return list;
}

std::string Network::address_of(Place server) const {
  return "127.0.0.1:" + std::to_string(ports_[server].relay);
}

Place Network::place_at(const std::string& address) const {
  for (Place server = 0; server < servers_; ++server) {
    if (address_of(server) == address) return server;
  }
  CHECK(false);
  return sim::kNobody;
}

ConnectionNumber Network::connect(Place client, Place server) {
  const auto number = relay_.new_id();
  connections_.emplace(number, Ends{client, server, true});
  relay_.connect(number, port_of(server), [this, number, client](std::string bytes) {
    if (!connections_.at(number).has_agent) return;
    queue_.push(now_(),
                {.kind = EventKind::segment, .actor = client, .id = number, .bytes = std::move(bytes)});
  });
  return number;
}

void Network::send(ConnectionNumber number, Place from, std::string bytes) {
  const auto at = connections_.find(number);
  if (at == connections_.end()) return;
  CHECK(at->second.caller == from);
  relay_.send(number, std::move(bytes));
}

void Network::close(ConnectionNumber number, Place place) {
  const auto at = connections_.find(number);
  if (at != connections_.end() && at->second.caller == place && std::exchange(at->second.has_agent, false))
    relay_.finish(number);
}

void Network::close_all(Place place) {
  for (const auto number : connections_of(place)) close(number, place);
}

void Network::mend(const Cut& links) {
  links_.mend(links);
  for (auto& [number, ends] : connections_) {
    for (const auto way : {Way::to_target, Way::to_caller}) {
      if (!is_cut(number, way)) ends.breaks_at.at(static_cast<std::size_t>(way)).reset();
    }
  }
  relay_.refresh();
}

void Network::begin_delay(std::uint64_t number, const Cut& links, const sim::Distribution& by_ns) {
  links_.begin_delay(number, links, by_ns);
  least_delays_[number] = {links, sim::Duration(by_ns.least())};
}

void Network::end_delay(std::uint64_t number) {
  links_.end_delay(number);
  least_delays_.erase(number);
}

sim::Duration Network::least_delay(Place client, Place server) const {
  const auto is_between = [&](const auto& link) {
    return link == std::pair(client, server) || link == std::pair(server, client);
  };
  sim::Duration total(0);
  for (const auto& [number, delay] : least_delays_) {
    if (std::ranges::any_of(delay.first, is_between)) total += delay.second;
  }
  return total;
}

std::size_t Network::break_all(Place place) {
  const auto its = connections_of(place);
  for (const auto number : its) relay_.reset(number);
  return its.size();
}

void Network::restore_power(Place server) {
  if (powerless_.erase(server) > 0) break_all(server);
}

void Network::check_held(ConnectionNumber number, std::uint32_t way) {
  const auto at = connections_.find(number);
  const auto breaks_at = at == connections_.end() ? std::nullopt : at->second.breaks_at.at(way);
  if (!breaks_at || now_() < *breaks_at) return;
  sim::count(coverage_, "connections_broken");
  relay_.reset(number);
}

std::optional<std::uint16_t> Network::accept(ConnectionNumber number, std::uint16_t port,
                                             std::uint16_t caller_port) {
  const auto target = std::ranges::find(ports_, port, &Ports::relay);
  has_other_protocols_ = has_other_protocols_ || target - ports_.begin() >= servers_;
  const auto ends = identify(target->server, port, caller_port);
  if (!ends.is_abandoned) callers_.insert(ends.caller);
  connections_.emplace(number, ends);
  return target->own.port();
}

// During a search, the caller may close the socket, or leave it to a child and exit.
Network::Ends Network::identify(Place server, std::uint16_t port, std::uint16_t caller_port) {
  constexpr int kSearches = 2;
  Ends ends{sim::kNobody, server};
  for (int search = 0; const auto socket = net::socket_inode(caller_port, port); ++search) {
    if (search == kSearches) return ends;
    ends.caller = owner_of_(*socket);
    if (ends.caller != sim::kNobody) return ends;
  }
  ends.is_abandoned = true;
  return ends;
}

void Network::on_closed(ConnectionNumber number) {
  const auto ends = connections_.extract(number).mapped();
  if (ends.has_agent) queue_.push(now_(), {.kind = EventKind::reset, .actor = ends.caller, .id = number});
}

bool Network::is_cut(ConnectionNumber number, Way way) {
  const auto& ends = connections_.at(number);
  if (powerless_.contains(ends.server) || powerless_.contains(ends.caller)) return true;
  // Its data may come from any machine.
  for (Place place = 0; ends.is_abandoned && place < places_; ++place) {
    if (links_.is_cut(place, ends.server)) return true;
  }
  return ends.caller != sim::kNobody && links_.is_cut(ends.from(way), ends.to(way));
}

void Network::on_held(ConnectionNumber number, Way way) {
  auto& ends = connections_.at(number);
  const auto index = static_cast<std::uint32_t>(way);
  const auto server_limit = powerless_.contains(ends.from(way)) ? kServerProbesAfter : kServerGivesUpAfter;
  const auto breaks_at = now_() + (ends.caller < servers_ ? server_limit : kClientGivesUpAfter);
  ends.breaks_at.at(index) = breaks_at;
  sim::count(coverage_, "messages_cut");
  queue_.push(breaks_at, {.kind = EventKind::resend, .detail = index, .id = number});
}

sim::Duration Network::delay(ConnectionNumber number, Way way) {
  const auto& its = link(number, way);
  const auto& ends = connections_.at(number);
  auto latency =
      sim::Duration(its.latency_ns.sample(random_)) + links_.draw_delay(ends.from(way), ends.to(way));
  if (random_.chance(links_.loss_ppm(linked_as(ends.from(way)), linked_as(ends.to(way))))) {
    sim::count(coverage_, "messages_lost");
    latency += kRetransmitAfter;
  }
  longest_delay_ = std::max(longest_delay_, latency);
  return latency;
}

bool Network::edit(ConnectionNumber number, Way way, std::string& bytes) {
  if (!random_.chance(link(number, way).corrupt)) return true;
  sim::count(coverage_, "frames_corrupted");
  const auto bit = random_.below(bytes.size() * 8);
  bytes[bit / 8] = static_cast<char>(static_cast<unsigned char>(bytes[bit / 8]) ^ (1u << (bit % 8)));
  return true;
}

const sim::Network::Link& Network::link(ConnectionNumber number, Way way) const {
  const auto& ends = connections_.at(number);
  return links_.link(linked_as(ends.from(way)), linked_as(ends.to(way)));
}

std::vector<ConnectionNumber> Network::connections_of(Place place) const {
  std::vector<ConnectionNumber> its;
  for (const auto& [number, ends] : connections_) {
    if (ends.caller == place || ends.server == place) its.push_back(number);
  }
  return its;
}

}  // namespace real
