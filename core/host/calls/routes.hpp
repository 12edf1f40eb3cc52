// Which server is asked for a group that has no replica here.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/base/id.hpp"
#include "core/base/time.hpp"

namespace host {

class Routes {
 public:
  // Its leader as far as is known, else one of `servers` after the other; none that has fallen silent while
  // there is a choice. `servers` are not empty.
  base::NodeId choose(base::Instant now, base::GroupId group, const std::vector<base::NodeId>& servers);
  // Nothing: it is not known.
  std::optional<base::NodeId> leader(base::GroupId group) const;
  void led_by(base::GroupId group, base::NodeId server) { guesses_[group] = {server, true}; }
  // That server knows no leader of it, or has not answered.
  void pass_over(base::GroupId group, base::NodeId server);

  void asked(base::Instant now, base::NodeId server) { owes_since_.try_emplace(server, now); }
  void heard(base::NodeId server) { owes_since_.erase(server); }
  // The connection to it has ended.
  void lost(base::Instant now, base::NodeId server);

 private:
  bool is_silent(base::Instant now, base::NodeId server);

  struct Guess {
    base::NodeId server;
    bool leads = false;
    bool is_passed_over = false;
  };
  std::map<base::GroupId, Guess> guesses_;
  std::map<base::NodeId, base::Instant> owes_since_;
};

}  // namespace host
