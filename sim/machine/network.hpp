// Everything that travels: datagrams between servers, connections between clients and servers. Bytes, with
// faults.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/engine/coverage.hpp"
#include "sim/engine/distribution.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/connections.hpp"

namespace sim {

// Of a server: its machine, and how often it has moved. "s3", then "s3.1".
struct Address {
  Place place = 0;
  std::uint32_t moves = 0;
  bool operator==(const Address&) const = default;
};
std::string to_string(const Address& address);
// No such address is a bug.
Address address_in(const std::string& text);

class Network : public Connections, public Links {
 public:
  // Rates in parts per million, drawn once a run.
  struct Tuning {
    Distribution latency_ns{1'000'000};
    Distribution loss = 0;
    Distribution dup = 0;
    Distribution reorder = 0;
    Distribution corrupt = 0;
    std::uint64_t bandwidth = 0;  // in bytes per second between two servers; 0 is unlimited
  };
  // Links from any of these places to any of those, and what is theirs alone. Of two that fit a link the
  // later one goes first.
  struct Override {
    std::vector<Place> from;
    std::vector<Place> to;
    std::optional<Distribution> latency_ns = {};
    std::optional<Distribution> loss = {};
    std::optional<Distribution> dup = {};
    std::optional<Distribution> reorder = {};
    std::optional<Distribution> corrupt = {};
    std::optional<std::uint64_t> bandwidth = {};
  };

  // Places below `servers` are those of servers. Each link, one way, has a stream of draws of its own:
  // `network s1>s2`, `network c4>s1`; the rates come from `network rates`.
  Network(Queue& queue, Coverage& coverage, const Tuning& tuning, Place places, Place servers,
          RandomStreams& tape, const std::vector<Override>& overrides = {});

  // A frame from server to server (EventKind::peer_frame): may be lost, come twice, late, or with a flipped
  // bit. `sender` is the id of the server, `connection` is Event's.
  void send_datagram(Place from, Place to, std::string frame, std::uint32_t sender = 0,
                     ConnectionNumber connection = 0);
  // Returns the bytes of that connection's frames that wait for a link with limited bandwidth.
  std::size_t unsent(Place from, Place to, ConnectionNumber connection) const;

  std::string address_of(Place server) const override;
  // Also by a former address: clients ask the name service anew, and it knows.
  Place place_at(const std::string& address) const override;
  // Servers don't find it at the former one.
  void give_another_address(Place server) { ++moves_[server]; }
  // Where it is now.
  Address now_at(Place server) const;
  void set_listening(Place server, bool listens);
  // The machine resets no connection and refuses none until a server listens there again.
  void cut_power(Place server) { without_power_.insert(server); }
  // Returns whether a server listens at the address, and `from` can send to it.
  bool accepts(Place from, const Address& to) const;
  ConnectionNumber connect(Place client, Place server) override;
  // What is lost is sent again, later.
  void send(ConnectionNumber connection, Place from, std::string bytes) override;
  // Who has made it. Only while one of its ends is open.
  Place client_of(ConnectionNumber connection) const { return connections_.at(connection).ends[0]; }
  // Whether this end has not closed, broken or crashed.
  bool is_open(ConnectionNumber connection, Place end) const;
  void close(ConnectionNumber connection, Place end) override;
  void close_all(Place end) override;
  std::size_t break_all(Place end) override;
  // Whether what now comes to the end of its way gets there: a link that was cut meanwhile has lost it. What
  // a connection brings is sent again, and what follows it waits.
  bool arrives(Event& event);
  // EventKind::resend.
  void resend(ConnectionNumber connection, std::uint32_t way);
  void refuse(ConnectionNumber connection, Place gone) override;
  void on_reset(ConnectionNumber connection, Place end) override;

  void cut(const Cut& links) override;
  void mend(const Cut& links) override;
  void begin_delay(std::uint64_t number, const Cut& links, const Distribution& by_ns) override;
  void end_delay(std::uint64_t number) override { delays_.erase(number); }
  // Draws the time that the delays in force add to one message.
  Duration draw_delay(Place from, Place to);
  // Returns true while a delay is in force, or a delayed message is under way.
  bool is_delaying() const { return !delays_.empty() || queue_.now() < delayed_until_; }
  void begin_loss(std::uint64_t number, const Cut& links, std::uint32_t ppm) override;
  void end_loss(std::uint64_t number) override;
  // Returns true between begin_loss() and end_loss().
  bool is_losing() const { return !losses_.empty(); }
  // Returns the probability that a message is lost now, by the link's own rate or by one of the losses.
  std::uint32_t loss_ppm(Place from, Place to) const;
  bool is_cut(Place from, Place to) const { return cuts_[from * places_ + to] != 0; }
  // Whether most of what is sent arrives.
  bool carries(Place from, Place to) const { return !is_cut(from, to) && loss_ppm(from, to) < kHeavyLossPpm; }
  static constexpr std::uint32_t kHeavyLossPpm = 500'000;

  // One way between two places, its rates in parts per million.
  struct Link {
    Distribution latency_ns;
    std::uint32_t loss = 0;
    std::uint32_t dup = 0;
    std::uint32_t reorder = 0;
    std::uint32_t corrupt = 0;
    std::uint64_t bandwidth = 0;
  };
  const Link& link(Place from, Place to) const { return links_[link_of_[from * places_ + to]]; }
  // Rises whenever is_cut() or loss_ppm() may have changed.
  std::uint64_t changes() const { return changes_; }

 private:
  // One way of a connection.
  struct Way {
    Time last_arrival{0};
    std::uint32_t last_segment = 0;
    std::map<std::uint32_t, std::string> unsent;  // waits for a retransmission that gets through
    Time stalled_since{0};
    Duration backoff{0};
  };
  struct Connection {
    std::array<Place, 2> ends;  // client, server
    std::array<bool, 2> open{true, true};
    std::array<bool, 2> lingers{};  // closed, and its machine goes on sending what was said before
    std::array<Way, 2> ways;        // from client, from server
  };

  // The frames of one connection that occupy a link with limited bandwidth.
  struct Transmission {
    ConnectionNumber connection = 0;
    Time ends{0};
  };

  struct Delayed {
    std::set<std::pair<Place, Place>> links;
    Distribution by_ns;
  };

  struct Lossy {
    std::set<std::pair<Place, Place>> links;
    std::uint32_t ppm = 0;
  };

  Time transmit(Place from, const Event& frame, Duration latency);
  void deliver(Place from, Event event, bool in_order);
  void deliver(ConnectionNumber number, Connection& connection, std::uint32_t way, std::uint32_t segment,
               std::string bytes);
  void stall(ConnectionNumber number, Way& way, std::uint32_t which);
  void resend_later(ConnectionNumber number, Way& way, std::uint32_t which);
  bool segment_arrives(Event& event);
  void reset(ConnectionNumber number, Connection& connection, std::uint32_t end);
  void notice_by_keep_alive(ConnectionNumber number, Place from, Place to);
  void close_end(ConnectionNumber number, Connection& connection, std::uint32_t end);
  void break_both(ConnectionNumber number, Connection& connection);
  bool is_lost(const Event& event, Place from) const;
  void lay_links(const Tuning& tuning, const std::vector<Override>& overrides);
  RandomStream& draws(Place from, Place to);
  Duration latency(Place from, Place to) {
    const Duration usual(link(from, to).latency_ns.sample(draws(from, to)));
    return usual + draw_delay(from, to);
  }
  std::vector<ConnectionNumber> connections_of(Place end) const;
  void maybe_corrupt(std::string& bytes, Place from, Place to);

  Queue& queue_;
  Coverage& coverage_;
  Place places_;
  Place servers_;
  RandomStreams& tape_;
  std::vector<RandomStream*> draws_;  // by from * places + to; made when they are first needed
  std::vector<Link> links_;
  std::vector<std::size_t> link_of_;  // in links_, by from * places + to
  std::vector<std::uint32_t> cuts_;   // how many partitions cut a link, likewise
  std::vector<Time> cut_until_;       // the last time, likewise
  std::uint64_t changes_ = 0;
  std::map<std::uint64_t, Delayed> delays_;
  Time delayed_until_{0};
  std::map<std::uint64_t, Lossy> losses_;
  std::vector<Time> last_arrival_;  // of datagrams, likewise
  std::map<std::pair<Place, Place>, Transmission> transmissions_;
  std::map<ConnectionNumber, Connection> connections_;
  std::map<Place, std::uint32_t> moves_;  // of those that have moved
  std::set<Place> listening_, without_power_;
  ConnectionNumber last_connection_ = 0;
};

}  // namespace sim
