// An independent model of pools with members, across all Raft groups.
#pragma once

#include <utility>
#include <vector>

#include "sim/invariants/moving_rows.hpp"
#include "sim/invariants/permission_rules.hpp"

namespace check {

class PoolModel {
 public:
  // Takes the members and the waiting requests of a group from its state.
  void adopt(const lock::Machine& machine);
  // Returns one sentence if the transition or the state after it is wrong.
  std::optional<std::string> follow(const Transition& step, Reached& reached);

 private:
  using Wrong = std::optional<std::string>;
  struct Request {
    std::string pool;
    lock::MemberChoice choice;
    std::uint32_t count;
    std::string account;
  };

  Wrong follow_change(const lock::ChangePool& change, const Transition& step, Reached& reached);
  Wrong check_refusal(const Request& request, const Transition& step) const;
  Wrong follow_grants(const Transition& step, Reached& reached);
  Wrong check_choice(const Request& request, const lock::Granted& granted, const Transition& step,
                     Reached& reached);
  Wrong check_waiters(const lock::Machine& machine) const;
  // Returns the members that the request could be granted, by name.
  std::vector<std::string> eligible(const Request& request, const lock::Machine& machine,
                                    bool with_drained = false) const;

  MovingRows<lock::PoolMember> members_;
  std::map<std::pair<lock::SessionId, lock::Sequence>, Request> requests_;
};

}  // namespace check
