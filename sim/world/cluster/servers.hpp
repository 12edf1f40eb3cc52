// The servers of a simulated world by their places, and who of them leads.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "sim/machine/server.hpp"

namespace sim {

class Servers {
 public:
  // Each at the next place.
  void add(std::unique_ptr<Server> server) { all_.push_back(std::move(server)); }

  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  Server& at(Place place) const { return *all_[place]; }

  // Of those that lead, the one in the newest term.
  std::optional<Place> leader() const;
  // Where that server lives, if anywhere.
  std::optional<Place> home_of(host::NodeId id) const;

 private:
  std::vector<std::unique_ptr<Server>> all_;
};

}  // namespace sim
