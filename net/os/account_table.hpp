// Finds the shared state of an account by its name. The state lasts as long as one of its users keeps it.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>

namespace net {

template <class State>
class AccountTable {
 public:
  std::shared_ptr<State> find_or_add(const std::string& name) {
    if (states_.size() >= purge_at_) {
      std::erase_if(states_, [](const auto& entry) { return entry.second.expired(); });
      purge_at_ = 2 * states_.size() + 16;
    }
    auto& known = states_[name];
    auto state = known.lock();
    if (!state) known = state = std::make_shared<State>();
    return state;
  }

 private:
  std::map<std::string, std::weak_ptr<State>> states_;
  std::size_t purge_at_ = 0;
};

}  // namespace net
