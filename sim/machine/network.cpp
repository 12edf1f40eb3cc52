#include "sim/machine/network.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace sim {

namespace {

// As Linux does it, about: a lost segment is sent again after this, then after twice as long, …
constexpr Duration kRetransmitAfter = std::chrono::milliseconds(200);
// … and after so long without an answer the connection is given up.
constexpr Duration kGiveUpAfter = std::chrono::seconds(10);

// net::PeerTransport sets these timeouts for connections between servers.
constexpr Duration kPeerGivesUpAfter = std::chrono::seconds(2);
constexpr Duration kPeerKeepAlive = std::chrono::seconds(5);

// The receiver of a slow frame gets a part of it after each packet, but not more often than this.
constexpr std::uint64_t kPacketBytes = 1'448;
constexpr Duration kPartInterval = std::chrono::milliseconds(10);
constexpr std::uint64_t kNanosecondsPerSecond = 1'000'000'000;

std::uint32_t index_of(const std::array<Place, 2>& ends, Place end) {
  CHECK(ends[0] == end || ends[1] == end);
  return ends[0] == end ? 0 : 1;
}

}  // namespace

Network::Network(Queue& queue, Coverage& coverage, const Tuning& tuning, Place places, Place servers,
                 RandomStreams& tape, const std::vector<Override>& overrides)
    : queue_(queue),
      coverage_(coverage),
      places_(places),
      servers_(servers),
      tape_(tape),
      draws_(std::size_t{places} * places),
      cuts_(std::size_t{places} * places),
      cut_until_(std::size_t{places} * places),
      last_arrival_(std::size_t{places} * places) {
  lay_links(tuning, overrides);
}

// Links of the same overrides are one.
void Network::lay_links(const Tuning& tuning, const std::vector<Override>& overrides) {
  auto& random = tape_.stream("network rates");
  const auto drawn = [&](const Distribution& rate) {
    return static_cast<std::uint32_t>(rate.sample(random));
  };
  Link usual{tuning.latency_ns};
  usual.loss = drawn(tuning.loss);
  usual.dup = drawn(tuning.dup);
  usual.reorder = drawn(tuning.reorder);
  usual.corrupt = drawn(tuning.corrupt);
  usual.bandwidth = tuning.bandwidth;
  links_ = {usual};
  link_of_.resize(cuts_.size());
  for (const auto& own : overrides) {
    std::map<std::size_t, std::size_t> changed;  // what a link was, and what it becomes
    Link theirs;
    const auto draw = [&](const std::optional<Distribution>& rate, std::uint32_t& into) {
      if (rate) into = drawn(*rate);
    };
    draw(own.loss, theirs.loss);
    draw(own.dup, theirs.dup);
    draw(own.reorder, theirs.reorder);
    draw(own.corrupt, theirs.corrupt);
    for (const auto from : own.from) {
      for (const auto to : own.to) {
        auto& at = link_of_[from * places_ + to];
        const auto [becomes, fresh] = changed.try_emplace(at, links_.size());
        if (fresh) {
          auto link = links_[at];
          if (own.latency_ns) link.latency_ns = *own.latency_ns;
          if (own.loss) link.loss = theirs.loss;
          if (own.dup) link.dup = theirs.dup;
          if (own.reorder) link.reorder = theirs.reorder;
          if (own.corrupt) link.corrupt = theirs.corrupt;
          if (own.bandwidth) link.bandwidth = *own.bandwidth;
          links_.push_back(std::move(link));
        }
        at = becomes->second;
      }
    }
  }
}

RandomStream& Network::draws(Place from, Place to) {
  auto& known = draws_[from * places_ + to];
  if (known) return *known;
  const auto name = [&](Place place) {
    return place < servers_ ? "s" + std::to_string(place + 1) : "c" + std::to_string(place - servers_ + 1);
  };
  known = &tape_.stream("network " + name(from) + ">" + name(to));
  return *known;
}

void Network::send_datagram(Place from, Place to, std::string frame, std::uint32_t sender,
                            ConnectionNumber connection) {
  if (is_cut(from, to)) return count(coverage_, "messages_cut");
  const auto& link = this->link(from, to);
  auto& random = draws(from, to);
  if (random.chance(loss_ppm(from, to), FaultSite::loss)) return count(coverage_, "messages_lost");
  Event event{.kind = EventKind::peer_frame,
              .actor = to,
              .detail = sender,
              .id = from,
              .bytes = std::move(frame),
              .connection = connection};
  if (random.chance(link.dup, FaultSite::dup)) {
    count(coverage_, "messages_duplicated");
    deliver(from, event, false);
  }
  const bool reordered = random.chance(link.reorder, FaultSite::reorder);
  if (reordered) count(coverage_, "messages_reordered");
  deliver(from, std::move(event), !reordered);
}

// Returns when the frame's last byte arrives. Its earlier parts arrive as events without bytes.
Time Network::transmit(Place from, const Event& frame, Duration latency) {
  const auto bandwidth = link(from, frame.actor).bandwidth;
  if (bandwidth == 0) return queue_.now() + latency;
  const auto time_for = [&](std::uint64_t bytes) {
    return Duration(static_cast<std::int64_t>(bytes * kNanosecondsPerSecond / bandwidth));
  };
  auto& transmission = transmissions_[{from, frame.actor}];
  auto& last_arrival = last_arrival_[from * places_ + frame.actor];
  if (transmission.connection != frame.connection) {
    // The data of a closed connection no longer occupies the link.
    transmission = {frame.connection};
    last_arrival = queue_.now();
  }
  const bool is_queued = transmission.ends > queue_.now();
  const auto begins = std::max(transmission.ends, queue_.now());
  transmission.ends = begins + time_for(frame.bytes.size());
  if (!is_queued && frame.bytes.size() <= kPacketBytes) return transmission.ends + latency;
  count(coverage_, "frames_slowed");
  const Event part{.kind = frame.kind,
                   .actor = frame.actor,
                   .detail = frame.detail,
                   .id = frame.id,
                   .connection = frame.connection,
                   .sent = queue_.now()};
  for (auto at = begins; at < transmission.ends; at += std::max(time_for(kPacketBytes), kPartInterval))
    queue_.push(std::max(at + latency, last_arrival), part);
  return transmission.ends + latency;
}

std::size_t Network::unsent(Place from, Place to, ConnectionNumber connection) const {
  const auto found = transmissions_.find({from, to});
  if (found == transmissions_.end() || found->second.connection != connection) return 0;
  const auto left = std::chrono::floor<std::chrono::milliseconds>(found->second.ends - queue_.now());
  return static_cast<std::size_t>(std::max<std::int64_t>(left.count(), 0)) * link(from, to).bandwidth / 1'000;
}

void Network::deliver(Place from, Event event, bool in_order) {
  const auto to = event.actor;
  auto arrival = transmit(from, event, latency(from, to));
  if (in_order) {
    auto& last = last_arrival_[from * places_ + to];
    arrival = last = std::max(arrival, last);
  } else {
    // Held up somewhere: others overtake it.
    // Two draws, two statements: the order of operands is the compiler's.
    const auto times = draws(from, to).between(1, 20);
    arrival += latency(from, to) * times;
  }
  maybe_corrupt(event.bytes, from, to);
  event.sent = queue_.now();
  queue_.push(arrival, std::move(event));
}

void Network::maybe_corrupt(std::string& bytes, Place from, Place to) {
  auto& draws = this->draws(from, to);
  if (bytes.empty() || !draws.chance(link(from, to).corrupt, FaultSite::corrupt)) return;
  count(coverage_, "frames_corrupted");
  const auto bit = draws.below(bytes.size() * 8);
  bytes[bit / 8] = static_cast<char>(static_cast<unsigned char>(bytes[bit / 8]) ^ (1u << (bit % 8)));
}

std::string Network::address_of(Place server) const {
  return to_string(now_at(server));
}

Place Network::place_at(const std::string& address) const {
  return address_in(address).place;
}

Address Network::now_at(Place server) const {
  const auto moves = moves_.find(server);
  return {server, moves == moves_.end() ? 0 : moves->second};
}

void Network::set_listening(Place server, bool listens) {
  listens ? void(listening_.insert(server)) : void(listening_.erase(server));
  if (listens) without_power_.erase(server);
}

bool Network::accepts(Place from, const Address& to) const {
  return listening_.contains(to.place) && now_at(to.place) == to && !is_cut(from, to.place);
}

std::string to_string(const Address& address) {
  const auto place = "s" + std::to_string(address.place + 1);
  return address.moves == 0 ? place : place + "." + std::to_string(address.moves);
}

Address address_in(const std::string& text) {
  CHECK(text.size() > 1 && text.front() == 's');
  const auto dot = text.find('.');
  const auto number = [](const std::string& digits) {
    return static_cast<std::uint32_t>(std::stoul(digits));
  };
  return {number(text.substr(1)) - 1, dot == std::string::npos ? 0 : number(text.substr(dot + 1))};
}

ConnectionNumber Network::connect(Place client, Place server) {
  Connection connection;
  connection.ends = {client, server};
  connections_.emplace(++last_connection_, std::move(connection));
  return last_connection_;
}

bool Network::is_open(ConnectionNumber number, Place end) const {
  const auto at = connections_.find(number);
  return at != connections_.end() && at->second.open[index_of(at->second.ends, end)];
}

void Network::send(ConnectionNumber number, Place from, std::string bytes) {
  const auto at = connections_.find(number);
  if (at == connections_.end()) return;
  auto& connection = at->second;
  const auto which = index_of(connection.ends, from);
  if (!connection.open[which]) return;
  auto& way = connection.ways[which];
  const auto to = connection.ends[1 - which];
  const auto segment = ++way.last_segment;
  if (way.unsent.empty()) {
    if (!is_cut(from, to) && !draws(from, to).chance(loss_ppm(from, to), FaultSite::loss))
      return deliver(number, connection, which, segment, std::move(bytes));
    count(coverage_, is_cut(from, to) ? "messages_cut" : "messages_lost");
    resend_later(number, way, which);
  }
  way.unsent.emplace(segment, std::move(bytes));
}

void Network::resend_later(ConnectionNumber number, Way& way, std::uint32_t which) {
  way.stalled_since = queue_.now();
  way.backoff = kRetransmitAfter;
  stall(number, way, which);
}

bool Network::is_lost(const Event& event, Place from) const {
  return is_cut(from, event.actor) || cut_until_[from * places_ + event.actor] > event.sent;
}

bool Network::arrives(Event& event) {
  if (event.kind == EventKind::segment) return segment_arrives(event);
  std::optional<Place> from;
  if (event.kind == EventKind::peer_frame) from = static_cast<Place>(event.id);
  if (event.kind == EventKind::reset && event.detail == 0) {
    const auto at = connections_.find(event.id);
    if (at != connections_.end()) from = at->second.ends[1 - index_of(at->second.ends, event.actor)];
  }
  if (!from || !is_lost(event, *from)) return true;
  if (event.kind == EventKind::reset) notice_by_keep_alive(event.id, *from, event.actor);
  count(coverage_, "messages_cut");
  return false;
}

bool Network::segment_arrives(Event& event) {
  const auto at = connections_.find(event.id);
  if (at == connections_.end()) return true;
  auto& connection = at->second;
  const auto which = 1 - index_of(connection.ends, event.actor);
  auto& way = connection.ways[which];
  const bool cut = is_lost(event, connection.ends[which]);
  const bool waits = !way.unsent.empty() && way.unsent.begin()->first < event.detail;
  if (!cut && !waits) return true;
  if (cut) count(coverage_, "messages_cut");
  // Its sender has crashed: nobody sends it again.
  if (!connection.open[which] && !connection.lingers[which]) return false;
  if (way.unsent.empty()) resend_later(event.id, way, which);
  way.unsent.emplace(event.detail, std::move(event.bytes));
  return false;
}

void Network::deliver(ConnectionNumber number, Connection& connection, std::uint32_t way,
                      std::uint32_t segment, std::string bytes) {
  const auto from = connection.ends[way];
  const auto to = connection.ends[1 - way];
  auto& last = connection.ways[way].last_arrival;
  last = std::max(last, queue_.now() + latency(from, to));
  maybe_corrupt(bytes, from, to);
  queue_.push(last, {.kind = EventKind::segment,
                     .actor = to,
                     .detail = segment,
                     .id = number,
                     .bytes = std::move(bytes),
                     .sent = queue_.now()});
}

void Network::stall(ConnectionNumber number, Way& way, std::uint32_t which) {
  queue_.push(queue_.now() + way.backoff, {.kind = EventKind::resend, .detail = which, .id = number});
  way.backoff *= 2;
}

void Network::resend(ConnectionNumber number, std::uint32_t which) {
  const auto at = connections_.find(number);
  if (at == connections_.end()) return;
  auto& connection = at->second;
  if (!connection.open[which] && !connection.lingers[which]) return;
  auto& way = connection.ways[which];
  const auto from = connection.ends[which];
  const auto to = connection.ends[1 - which];
  if (is_cut(from, to) || draws(from, to).chance(loss_ppm(from, to), FaultSite::loss)) {
    const auto timeout = from < servers_ && to < servers_ ? kPeerGivesUpAfter : kGiveUpAfter;
    if (queue_.now() - way.stalled_since >= timeout) return break_both(number, connection);
    return stall(number, way, which);
  }
  auto unsent = std::exchange(way.unsent, {});
  for (auto& [segment, bytes] : unsent) deliver(number, connection, which, segment, std::move(bytes));
  if (!unsent.empty() && connection.lingers[which] && connection.open[1 - which])
    reset(number, connection, 1 - which);
}

void Network::break_both(ConnectionNumber number, Connection& connection) {
  count(coverage_, "connections_broken");
  for (const std::uint32_t end : {0u, 1u}) {
    if (connection.open[end]) {
      queue_.push(queue_.now(),
                  {.kind = EventKind::reset, .actor = connection.ends[end], .detail = 1, .id = number});
    }
  }
}

void Network::close(ConnectionNumber number, Place end) {
  const auto at = connections_.find(number);
  if (at == connections_.end()) return;
  auto& connection = at->second;
  const auto which = index_of(connection.ends, end);
  if (!connection.open[which]) return;
  connection.lingers[which] = true;
  // Its end goes behind what waits for a retransmission.
  const bool is_heard = connection.open[1 - which] && !connection.ways[which].unsent.empty();
  if (!is_heard) return close_end(number, connection, which);
  connection.open[which] = false;
}

std::vector<ConnectionNumber> Network::connections_of(Place end) const {
  std::vector<ConnectionNumber> its;
  for (const auto& [number, connection] : connections_) {
    if (connection.ends[0] == end || connection.ends[1] == end) its.push_back(number);
  }
  return its;
}

void Network::close_all(Place end) {
  for (const auto number : connections_of(end)) {
    auto& connection = connections_.at(number);
    const auto which = index_of(connection.ends, end);
    connection.lingers[which] = false;
    if (connection.open[which]) close_end(number, connection, which);
  }
}

std::size_t Network::break_all(Place end) {
  const auto its = connections_of(end);
  for (const auto number : its) break_both(number, connections_.at(number));
  return its.size();
}

void Network::close_end(ConnectionNumber number, Connection& connection, std::uint32_t end) {
  connection.open[end] = false;
  connection.ways[end].unsent.clear();
  if (connection.open[1 - end]) {
    reset(number, connection, 1 - end);
  } else {
    connections_.erase(number);
  }
}

// Goes behind what was said before; nobody repeats a reset that is lost, but the next segment brings another.
void Network::reset(ConnectionNumber number, Connection& connection, std::uint32_t end) {
  const auto from = connection.ends[1 - end];
  const auto to = connection.ends[end];
  if (is_cut(from, to) || without_power_.contains(from)) return notice_by_keep_alive(number, from, to);
  const auto arrival = std::max(connection.ways[1 - end].last_arrival, queue_.now() + latency(from, to));
  queue_.push(arrival,
              {.kind = EventKind::reset, .actor = connection.ends[end], .id = number, .sent = queue_.now()});
}

void Network::notice_by_keep_alive(ConnectionNumber number, Place from, Place to) {
  if (from >= servers_ || to >= servers_) return;
  queue_.push(queue_.now() + kPeerKeepAlive,
              {.kind = EventKind::reset, .actor = to, .detail = 1, .id = number});
}

void Network::refuse(ConnectionNumber number, Place gone) {
  const auto at = connections_.find(number);
  if (at == connections_.end()) return;
  const auto which = index_of(at->second.ends, gone);
  if (at->second.open[which]) return close_end(number, at->second, which);
  if (at->second.open[1 - which]) reset(number, at->second, 1 - which);
}

void Network::on_reset(ConnectionNumber number, Place end) {
  const auto at = connections_.find(number);
  if (at == connections_.end()) return;
  auto& connection = at->second;
  const auto which = index_of(connection.ends, end);
  if (!connection.open[which]) return;
  connection.open[which] = false;
  connection.ways[which].unsent.clear();
  // The end that sent the reset has closed; one that gave up on silence gets its own.
  if (!connection.open[1 - which]) connections_.erase(at);
}

void Network::cut(const Cut& links) {
  ++changes_;
  for (const auto& [from, to] : links) ++cuts_[from * places_ + to];
}

void Network::mend(const Cut& links) {
  ++changes_;
  for (const auto& [from, to] : links) {
    CHECK(is_cut(from, to));
    const auto link = from * places_ + to;
    if (--cuts_[link] == 0) cut_until_[link] = queue_.now();
  }
}

void Network::begin_delay(std::uint64_t number, const Cut& links, const Distribution& by_ns) {
  delays_.emplace(number, Delayed{{links.begin(), links.end()}, by_ns});
}

void Network::begin_loss(std::uint64_t number, const Cut& links, std::uint32_t ppm) {
  ++changes_;
  losses_.emplace(number, Lossy{{links.begin(), links.end()}, ppm});
}

void Network::end_loss(std::uint64_t number) {
  ++changes_;
  losses_.erase(number);
}

std::uint32_t Network::loss_ppm(Place from, Place to) const {
  constexpr std::uint64_t kAll = 1'000'000;
  auto lost = link(from, to).loss;
  for (const auto& [number, loss] : losses_) {
    if (loss.links.contains({from, to})) lost += static_cast<std::uint32_t>((kAll - lost) * loss.ppm / kAll);
  }
  return lost;
}

Duration Network::draw_delay(Place from, Place to) {
  Duration added(0);
  for (const auto& [number, delay] : delays_) {
    if (!delay.links.contains({from, to})) continue;
    added += Duration(delay.by_ns.sample(draws(from, to))) / (delay.links.contains({to, from}) ? 2 : 1);
    delayed_until_ = std::max(delayed_until_, queue_.now() + added);
  }
  return added;
}

}  // namespace sim
