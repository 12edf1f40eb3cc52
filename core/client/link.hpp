// The first connection of a client, and the search for the server that leads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/random.hpp"
#include "core/base/variant.hpp"
#include "core/client/types.hpp"

namespace client {

class Link {
 public:
  explicit Link(const Config& config);

  bool up() const { return base::holds_alternative<Up>(state_); }
  bool up(LinkId link) const;
  // Whether this is the link, connected or not.
  bool is(LinkId link) const;
  // Only where up().
  LinkId id() const;
  // When the last answer came over it, or when it was connected. Only where up().
  Instant heard() const;
  const std::string& endpoint() const { return last_tried_; }
  // Whoever is connected is to ask the leader for this client: there is no other endpoint, or the leader
  // didn't let itself be connected to.
  bool passes_on() const { return config_.endpoints.size() == 1 || leader_is_out_of_reach_; }
  // Next any server will do.
  void forget_leader() { hint_.clear(); }
  // Where none is connected to yet, that server is next.
  void prefer(std::string server);
  // Shortcuts take their numbers from here, too.
  LinkId new_id() { return last_id_ = last_id_.next(); }

  void connected(Instant now, bool is_full);
  // Only where up(). The server answers what is asked in passing, and would hang up on anything else.
  bool is_full() const;
  // An answer came. A `useful` one, as only a leader gives it, ends the backoff.
  void answered(Instant now, bool useful);
  // Requires up(). Returns true if the server executes commands: it has replied to one, or another server
  // has just named it as the leader.
  bool takes_commands() const { return base::get<Up>(state_).takes_commands; }
  void note_command_reply() { base::get<Up>(state_).takes_commands = true; }
  // The link is gone: next, another endpoint.
  void lost(Instant now);
  // Closes the link: next the server named, or where the name is empty another endpoint.
  void leave(Instant now, const std::string& leader, Effects& effects);
  // The same: it owes an answer, and may be dead.
  void leave_silent(Instant now, Effects& effects);
  // Does that too, but keeps the connection open, because the link may only have become slow.
  void set_aside(Instant now, Effects& effects);
  bool is_aside(LinkId link) const { return aside_ && aside_->up.id == link; }
  // Requires a link that was set aside. It replaces the present link or attempt.
  void take_back(Instant now, Effects& effects);
  void close_aside(Effects& effects);
  // Closes the link to a full server. Once all are full there is no hurry: who asks again and again takes the
  // time of those who are served.
  void make_room(Instant now, Effects& effects);

  // Connects when it is time and a link is wanted; gives up an attempt that takes too long.
  void run(Instant now, bool wanted, Effects& effects);
  std::optional<Instant> wake_at(bool wanted) const;

 private:
  struct Down {
    Instant retry_at;
  };
  struct Connecting {
    LinkId id;
    Instant until;
  };
  struct Up {
    LinkId id;
    Instant heard;
    bool is_full = false;
    bool takes_commands = false;
  };

  struct Aside {
    Up up;
    std::string endpoint;
  };

  void connect(Instant now, Effects& effects);
  std::string choose(Instant now);
  void pass_over(Instant now);
  Duration backoff();

  Config config_;
  base::Random random_;
  base::Variant<Down, Connecting, Up> state_;
  std::optional<Aside> aside_;
  LinkId last_id_;
  std::size_t next_;  // among the endpoints
  std::string hint_;  // where the leader is said to be; empty: unknown
  bool goes_by_hint_ = false;  // the present attempt, or link
  bool is_redirected_ = false;  // A server gave the hint, so it is recent.
  bool leader_is_out_of_reach_ = false;
  std::string last_tried_;
  std::string unresponsive_;  // that endpoint is passed over for a while; empty: none
  Instant unresponsive_until_;
  std::uint32_t failures_ = 0;  // links in a row that brought no useful answer
  std::uint32_t full_ = 0;      // of these, to servers without room
};

}  // namespace client
