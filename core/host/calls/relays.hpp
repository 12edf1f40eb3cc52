// Who waits for what, where a server passes requests of its clients on to another. Nothing that is sent
// between servers is sure to arrive, so the one that passes on keeps asking what has become of it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "core/base/id.hpp"
#include "core/base/time.hpp"
#include "core/node/ticket.hpp"

namespace host {

// At the server that passes on: what other servers are to answer.
class PassedOn {
 public:
  struct Way {
    std::map<std::uint64_t, node::Ticket> open;  // by number
    std::uint64_t last = 0;
    base::Instant heard;
    base::Instant polled;
  };

  // Answers its number there.
  std::uint64_t add(base::Instant now, base::NodeId to, node::Ticket ticket);
  void forget(base::NodeId to, std::uint64_t number);
  // Something came from there.
  void heard(base::Instant now, base::NodeId from);
  // 0: it isn't waited for.
  node::Ticket ticket_of(base::NodeId from, std::uint64_t number) const;

  // Those on which something is waited for.
  std::map<base::NodeId, Way>& ways() { return ways_; }
  const std::map<base::NodeId, Way>& ways() const { return ways_; }

 private:
  std::map<base::NodeId, Way> ways_;
  std::uint64_t last_ = 0;
};

// At the server that was asked: what it does for clients of other servers.
class TakenOver {
 public:
  struct From {
    std::uint64_t run = 0;
    std::uint64_t last = 0;
    std::map<std::uint64_t, node::Ticket> open;  // by number
    base::Instant heard;
  };

  // That server's, in this run of it. What it had asked for in another is put to `abandoned`.
  From& from(base::Instant now, base::NodeId server, std::uint64_t run, std::vector<node::Ticket>& abandoned);
  void answered(base::NodeId server, std::uint64_t number);
  // Of whoever has said nothing since.
  std::vector<node::Ticket> give_up(base::Instant silent_since);
  // The last word of whoever has been silent for the longest.
  std::optional<base::Instant> heard_first() const;

 private:
  std::map<base::NodeId, From> servers_;
};

}  // namespace host
