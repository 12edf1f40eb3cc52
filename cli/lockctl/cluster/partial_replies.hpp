// Support for verbs that show what they can while a group is unavailable.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "cli/lockctl/cluster/one_shot.hpp"

namespace lockctl {

class PartialReplies {
 public:
  // Like request_once(). A group gets a short time to elect a leader before a reply without it is accepted.
  int request(const Global& global, const OneShot& query,
              const std::function<int(const lock::Reply&)>& on_reply);
  // Requests all pages of a listing, passes each name to `on_name`, and returns the exit code.
  int list(const Global& global, lock::List query, lock::Consistency consistency,
           const std::function<void(const lock::NameView&)>& on_name);
  // Returns `code` if all replies were complete. Otherwise it names the groups whose `what` is missing.
  int finish(int code, const std::string& what, int code_if_partial = cli::kNotInTime) const;

 private:
  std::set<base::GroupId> missing_;
};

}  // namespace lockctl
