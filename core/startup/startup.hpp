// Runs a server that was started with --members and has no store: polls the other servers, and replies to
// them and to clients, until it may create a store.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/raft/configuration.hpp"
#include "core/startup/decision.hpp"
#include "core/wire/frame.hpp"

namespace startup {

// What the new store is created with.
struct Placement {
  base::ClusterId cluster;
  base::NodeId id;
  raft::Configuration founders;  // has no members if the server has joined
  std::uint64_t epoch = 0;       // If this is not 0, a founder's store begins with node::founding_write().
};

// Returns why a leader has refused to add this server, and what to do.
std::string describe_join_refusal(const lock::Refused& refused);

class Startup {
 public:
  // Neither may destroy this object.
  struct Handlers {
    // Makes the record durable. After false, this object stops polling.
    std::function<bool(const Record&)> save;
    // Is called at most once.
    std::function<void(const Placement&)> placed;
  };

  // `record` is durable.
  Startup(peers::Transport& transport, Settings settings, Record record, std::string version,
          Handlers handlers);

  // The list applies from the next poll.
  void set_members(std::vector<std::string> members) { next_members_ = std::move(members); }

  wire::ServerHello hello() const;
  // Returns the frame that replies to a client's frame. An error must end the connection.
  base::Result<std::string> reply(const wire::Frame& frame) const;

 private:
  void poll();
  void on_answers(std::vector<Answer> answers);
  void check_own_address(const Answer& answer);
  void learn_members(const std::vector<Answer>& answers);
  void adopt(const Adopt& adopted);
  void found(base::NodeId id);
  void join(const Join& join);
  void on_join_reply(const base::Result<lock::Reply>& reply);
  void wait(const Wait& wait);
  void finish(const Placement& placement);
  lock::Reply reply_to(const lock::Request& request) const;

  peers::Transport& transport_;
  Settings settings_;
  std::optional<std::vector<std::string>> next_members_;  // A decision needs a poll of the whole list.
  Record record_;
  std::string version_;
  Handlers handlers_;
  std::vector<std::string> known_members_;  // as the listed servers reported them in the last poll
  std::string waits_for_ = "the other servers have not replied yet";
  base::Duration interval_;
  std::unique_ptr<client::Timer> timer_;
  std::unique_ptr<HealthPoll> poll_;
  std::optional<Join> asked_;  // the leader of the last request to join
  std::unique_ptr<Call> request_;
  // A running member has this server's address. It must not be replaced merely because it restarts, so this
  // server waits until it gets its own reply at that address.
  bool is_address_in_use_ = false;
  bool has_seen_all_empty_ = false;  // See decide().
};

}  // namespace startup
