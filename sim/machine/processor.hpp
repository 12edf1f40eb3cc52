// A server's processor where messages cost it time: what arrives meanwhile waits. As in lockd
// (net/os/time_slices.hpp) all that servers have sent takes turns with a slice of time for clients, so that
// neither starves.
#pragma once

#include <deque>
#include <optional>

#include "sim/engine/coverage.hpp"
#include "sim/engine/distribution.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/engine/random_streams.hpp"

namespace sim {

struct ProcessorCosts {
  std::optional<Distribution> message_ns;
  std::optional<Distribution> peer_message_ns;  // in its place, of one from a server
  Duration peer_kib{0};                         // beside that: entries are written and applied

  bool takes_time() const { return message_ns || peer_message_ns || peer_kib > Duration(0); }
};

class Processor {
 public:
  Processor(Queue& queue, Coverage& coverage, ProcessorCosts costs, RandomStream& random);

  // Else nothing may be taken up.
  bool is_slow() const { return costs_.takes_time(); }
  // A peer_frame or segment; done with at an EventKind::server_turn of the same actor and `epoch`.
  void take(Event event, std::uint32_t epoch);
  // EventKind::server_turn has come: the message that is to be handled.
  Event done();
  // A crash: whatever waits is lost.
  void clear();

 private:
  void begin();
  std::deque<Event>& next_line();

  Queue& queue_;
  Coverage& coverage_;
  ProcessorCosts costs_;
  RandomStream& random_;
  std::deque<Event> from_servers_;
  std::deque<Event> from_clients_;
  // Of this round.
  std::size_t servers_left_ = 0;
  std::size_t clients_left_ = 0;
  std::optional<Time> slice_ends_;  // nothing: it is the servers' turn
  std::optional<Event> at_;         // it works at this one
  std::uint32_t epoch_ = 0;
};

}  // namespace sim
