// Shares the caller information among consecutive operations of a client, for which it rarely changes.
#pragma once

#include <utility>
#include <vector>

#include "sim/check/history/history.hpp"
#include "sim/check/util/number_table.hpp"

namespace check {

class CallerCache {
 public:
  Shared<Asker> add(std::uint64_t client, Asker asker) {
    const auto number = clients_.add(client);
    if (number == last_.size()) last_.emplace_back();
    auto& last = last_[number];
    if (!last || *last != asker) last = std::move(asker);
    return last;
  }

 private:
  NumberTable clients_;
  std::vector<Shared<Asker>> last_;
};

}  // namespace check
