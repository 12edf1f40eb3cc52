// Runs the list check for a server that has a store: at its start, and then once a second. It reports the
// results to the host and to the log.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/host/host.hpp"
#include "core/peers/peers.hpp"
#include "core/startup/list_check.hpp"

namespace startup {

class ListWatch {
 public:
  // Call it before the host serves a client: a single server grants nothing until the first poll has ended.
  ListWatch(peers::Transport& transport, host::Host& host, peers::Peers& peers, Settings settings);

  // The list applies from the next poll.
  void set_members(std::vector<std::string> members) { settings_.members = std::move(members); }
  const std::vector<std::string>& members() const { return settings_.members; }

 private:
  struct Rival {
    std::string description;
    base::Instant replied;
  };

  OwnView own_view() const;
  void poll();
  void on_answer(const Answer& answer);
  void on_answers(const std::vector<Answer>& answers);
  void update_rivals(const OwnView& own, const std::vector<Answer>& answers);
  void update_suspension();
  void update_differences(const OwnView& own, const std::vector<Answer>& answers);

  peers::Transport& transport_;
  host::Host& host_;
  peers::Peers& peers_;
  Settings settings_;
  std::map<std::string, Rival> rivals_;            // by address
  std::map<std::string, std::string> successors_;  // descriptions by address
  std::vector<std::string> seen_;                  // The last poll found these differences.
  node::ListFindings reported_;
  std::unique_ptr<client::Timer> timer_;
  std::unique_ptr<HealthPoll> poll_;
};

}  // namespace startup
