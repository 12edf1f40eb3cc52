// A server: its Raft groups, and the clients whose requests it takes to them. The one place where effects
// become calls on ports, and bytes become inputs. lockd and every simulated server run this code.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/histogram.hpp"
#include "core/host/placement/driver.hpp"
#include "core/host/ports/ports.hpp"
#include "core/host/replicas/local_groups.hpp"
#include "core/host/calls/dispatcher.hpp"

namespace host {

// What a server says of itself and of its cluster to whoever connects.
wire::ServerHello hello_of(const node::Config& config, const raft::Configuration& cluster);

// Whether it may be about names of several groups.
bool is_for_all(const lock::Request& request);

class Host final : private LocalGroups::Listener {
 public:
  // `recovered`: of the first group.
  Host(node::Config config, node::Recovered recovered, Ports ports);
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  // Another group that was found on the disk. Before anything else is told.
  void add(GroupId group, node::Recovered recovered) { groups_.add(group, std::move(recovered)); }

  // Frames arrive whole and with their checksum verified; what they contain may still be wrong. A peer's
  // frame that can't be decoded is an error for the caller to log and to close that connection with.
  base::Status peer_frame(NodeId from, const wire::Frame& frame);
  // `by`: who has that connection.
  void client_frame(ConnectionId from, const wire::Frame& frame, const lock::Identity& by = {});
  void client_gone(ConnectionId connection);
  // What a peer's program says of itself, on the connection that carries messages to it; nothing: that has
  // ended. Before what is sent on another connection.
  void peer_announced(NodeId peer, std::optional<node::Announcement> announcement);

  // Another member is reached there now and has proved which one it is; at the address that the
  // cluster knows nobody listens. Tells the leader. That may fail: call again while it is so.
  void member_moved(NodeId member, const std::string& address);

  // The wish that was made of Wakeups has come true.
  void run();

  void durable(raft::WriteId write) { groups_.durable(write); }
  // By how many bytes the store's files can still grow.
  void disk_room(std::uint64_t bytes) { groups_.disk_room(bytes); }

  // Of every group that it leads: to whoever is furthest. Nobody is answered; see Replica::standing().
  void hand_over();

  // Of the first group.
  const node::Node& node() const { return groups_.first(); }
  const LocalGroups::Replicas& replicas() const { return groups_.replicas(); }
  // Null: it has none on this server.
  const Replica* replica(GroupId group) const { return groups_.find(group); }

 private:
  // A question that several groups answer, each for its names.
  struct Gathering {
    std::size_t groups = 0;  // that the map had when it was asked
    std::set<GroupId> awaited;
    std::vector<lock::Reply> replies;
    std::vector<GroupId> repliers;  // of each
    // Of a watch.
    lock::Positions through;                                // as last told
    bool resumes = false;                                   // from where it was before, without a Reset
    std::vector<std::pair<GroupId, lock::Changes>> untold;  // before all have begun
  };
  // Of a session that other groups know, too: what is told rests on all of them.
  struct Renewal {
    lock::KeptAlive kept;
    std::set<GroupId> asked;
    std::size_t awaited = 0;
  };
  // A client's request, until its last answer.
  struct Call {
    std::uint64_t serial;  // a client may use the number of a call again
    base::Level level;     // of the question, and so of its answers
    // Of a question that is answered as soon as it can be.
    std::optional<Instant> since;
    lock::Identity by;
    Dispatcher::Question asked;
    std::uint32_t asked_in_vain = 0;
    std::optional<std::pair<GroupId, NodeId>> detour = {};  // that its last answer took
    std::uint64_t told_through = 0;  // of a watch: its `since`, and then what raise_through() has told
    std::vector<node::Ticket> tickets = {};
    std::unique_ptr<Gathering> gathering = {};
    std::unique_ptr<Renewal> renewal = {};
  };
  using CallId = std::pair<ConnectionId, std::uint64_t>;
  using Then = Dispatcher::Then;

  void answered(GroupId group, node::Ticket ticket, lock::Reply reply) override;
  void post(GroupId from, node::Mail mail) override;
  void erased(GroupId group) override { dispatcher_.erased(group); }

  Call& call_of(const CallId& id) { return calls_.at(id.first).at(id.second); }
  // It is dropped where the call is over by then.
  Then while_open(const CallId& id, Then then);
  void ask(const CallId& id, GroupId group, Dispatcher::Question question, bool pass_on = true);
  void ask(const CallId& id, GroupId group) { ask(id, group, call_of(id).asked); }
  void take_answer(const CallId& id, GroupId group, lock::Reply reply);
  void forget_tickets(Call& call);
  void answer(const CallId& id, lock::Reply reply);
  void measure(Call& call, bool is_final);
  void answer_client(ConnectionId connection, base::Level level, wire::ServerReply answer);
  void tell_metrics(const CallId& id, MetricRows first);

  // routing.cpp: which group is asked.
  bool has_several() const { return !groups_.map().groups.empty() || replicas().size() > 1; }
  void route(const CallId& id, bool has_caught_up = false);
  GroupId group_for(const lock::Request& request) const;
  GroupId group_of(const std::string& name) const { return groups_.map().directory.at(name); }
  GroupId home_of(lock::SessionId session) const;
  bool is_unheard_of(const lock::Request& request) const;
  std::optional<lock::Location> location_for(const Call& call, const lock::Reply& reply) const;
  bool steers(const CallId& id);
  bool lacks_name(const CallId& id);
  void find_request(const CallId& id, lock::FindRequest query, std::vector<GroupId> groups, std::size_t next,
                    bool is_in_transit);
  void name_request(const CallId& id, const std::string& name);
  void go_on(const CallId& id, GroupId asked, const lock::Elsewhere& elsewhere);
  void bring_together(const CallId& id, GroupId asked, const lock::Elsewhere& elsewhere);

  // guests.cpp: sessions in other groups than their home.
  void introduce(const CallId& id, GroupId group);
  void introduce(const CallId& id, GroupId group, std::vector<lock::SessionId> sessions);
  bool translate_end(const CallId& id, GroupId group, const lock::Reply& reply);
  void read_clock(const CallId& id, GroupId group, const lock::Command& renewal,
                  std::function<void(lock::LogTime)> then);
  bool renew_guest(const CallId& id, const lock::Reply& reply);
  void renew_in(const CallId& id, const std::vector<GroupId>& groups);
  void guest_renewed(const CallId& id, const lock::Reply& reply);

  // gathering.cpp: what is about names of all groups.
  void ask_all(const CallId& id);
  void ask_for(const CallId& id, const std::vector<lock::KeyRange>& names);
  void gather(const CallId& id, GroupId group, lock::Reply reply);
  void tell_changes(const CallId& id);
  void conclude(const CallId& id);
  void ask_all_again(const CallId& id);
  void ask_without_position(const CallId& id);
  bool knows_positions(const Call& call) const;
  void raise_through(Call& call, lock::Reply& reply) const;

  Ports ports_;
  LocalGroups groups_;
  Dispatcher dispatcher_;
  Driver driver_;

  std::map<ConnectionId, std::map<std::uint64_t, Call>> calls_;
  std::uint64_t last_serial_ = 0;
  base::Histogram answer_ns_;
};

}  // namespace host
