// Takes a request to a group, wherever that is: to its replica here, or by way of a relay to another server.
// Takes over what other servers relay.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/host/replicas/local_groups.hpp"
#include "core/host/calls/relays.hpp"
#include "core/host/calls/routes.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/peer/relay.hpp"

namespace host {

// Who asks for what a server does of its own accord.
const lock::Identity& this_server();

class Dispatcher {
 public:
  using Question = std::shared_ptr<const wire::ClientRequest>;
  // Never called from within ask(). `server`: that was asked.
  using Answer = std::function<void(node::Ticket, NodeId server, lock::Reply)>;
  using Then = std::function<void(lock::Reply)>;

  Dispatcher(LocalGroups& groups, Ports ports);

  // `pass_on`: where its replica here follows another server, that one is asked.
  node::Ticket ask(GroupId group, Question question, const lock::Identity& by, bool pass_on, Answer answer);
  // What the server itself wants to know, and what follows from the last answer.
  void ask(GroupId group, lock::Request request, const lock::Identity& by, Then then);
  void forget(node::Ticket ticket);

  // By what this server has heard so far.
  bool knows(GroupId group) const;
  // Another server that is known to lead it.
  std::optional<NodeId> leader_elsewhere(GroupId group) const;

  // As LocalGroups::Listener has them.
  void answered(GroupId group, node::Ticket ticket, lock::Reply reply);
  void erased(GroupId group);

  base::Status relay_frame(NodeId from, const wire::Frame& frame);
  void heard(NodeId from) { routes_.heard(from); }
  // The connection to that server has ended.
  void lose_touch(NodeId peer);
  void run(Instant now);
  Instant wake_at() const;

 private:
  // For a client of that server.
  struct Origin {
    NodeId server;
    std::uint64_t run = 0;
    std::uint64_t number = 0;
    std::uint64_t told_when_polled = 0;
  };
  // At another server.
  struct Away {
    NodeId server;
    std::uint64_t number = 0;
    Question question;
    lock::Identity by;
    std::optional<std::uint32_t> redirections;  // nothing: the replica here has named that server
  };
  struct Asked {
    GroupId group;
    base::Variant<Answer, Origin> asker;
    std::uint64_t told = 0;  // how many answers it has had
    std::unique_ptr<Away> away = {};
  };

  const Replica* working_replica(GroupId group) const;
  std::vector<NodeId> servers_of(GroupId group) const;
  void answer(node::Ticket ticket, lock::Reply reply);

  // relay.cpp
  void pass_on(node::Ticket ticket, Asked& asked, NodeId to);
  bool follows_redirection(node::Ticket ticket, Asked& asked, const lock::Reply& reply);
  void give_up(const std::vector<node::Ticket>& tickets);
  base::Level level_for(NodeId server) const;
  void send(NodeId to, const wire::RelayMessage& message);
  base::Status on(NodeId from, std::uint64_t run, const wire::RelayedRequest& m, base::Level level);
  base::Status on(NodeId from, std::uint64_t run, const wire::RelayedReply& m, base::Level level);
  base::Status on(NodeId from, std::uint64_t run, const wire::RelayPoll& m, base::Level level);
  base::Status on(NodeId from, std::uint64_t run, const wire::RelayLost& m, base::Level level);
  void follow_relays(Instant now);
  void poll(NodeId to, const PassedOn::Way& way);

  LocalGroups& groups_;
  Ports ports_;
  node::Ticket last_ticket_;
  std::map<node::Ticket, Asked> asked_;
  std::vector<node::Ticket> nowhere_;  // to be told so in the next run
  std::uint64_t run_;                  // of this server
  PassedOn passed_on_;
  TakenOver taken_over_;
  Routes routes_;
};

}  // namespace host
