// Models the CPU time that messages cost a server. Messages that arrive meanwhile are queued. As in lockd
// (net/os/time_slices.hpp), all queued peer messages alternate with a time slice for clients, so that neither
// starves.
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
  std::optional<Distribution> peer_message_ns;  // replaces message_ns for a peer's message
  Duration peer_kib{0};                         // is added per KiB, for writing and applying entries

  bool takes_time() const { return message_ns || peer_message_ns || peer_kib > Duration(0); }
};

class Processor {
 public:
  Processor(Queue& queue, Coverage& coverage, ProcessorCosts costs, RandomStream& random);

  // take() requires a slow processor.
  bool is_slow() const { return costs_.takes_time(); }
  // Queues a peer_frame or segment. An EventKind::server_turn with the same actor and `epoch` ends its
  // processing.
  void take(Event event, std::uint32_t epoch);
  // Handles EventKind::server_turn. Returns the message that the server must now receive.
  Event done();
  // Drops all queued messages, after a crash.
  void clear();

 private:
  void begin();
  std::deque<Event>& next_queue();

  Queue& queue_;
  Coverage& coverage_;
  ProcessorCosts costs_;
  RandomStream& random_;
  std::deque<Event> from_servers_;
  std::deque<Event> from_clients_;
  // These count the messages that remain in this round.
  std::size_t servers_left_ = 0;
  std::size_t clients_left_ = 0;
  std::optional<Time> slice_ends_;  // nullopt while peer messages are processed
  std::optional<Event> current_;    // the message that is being processed
  std::uint32_t epoch_ = 0;
};

}  // namespace sim
