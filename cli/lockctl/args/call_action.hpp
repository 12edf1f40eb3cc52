// An action that also says what it does, so that raftsim can do the same.
#pragma once

#include <string>
#include <utility>

#include "cli/lockctl/args/verb.hpp"

namespace lockctl {

struct CallAction {
  holder::Call call;
  std::string usage_error;  // If this is set, the action only reports it.
  Action action;

  int operator()() const { return action(); }
};

inline Action action_with_call(holder::Call call, Action action) {
  return CallAction{std::move(call), "", std::move(action)};
}

}  // namespace lockctl
