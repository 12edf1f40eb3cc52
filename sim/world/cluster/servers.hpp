// The server machines of a simulated run, by place.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "sim/machine/server.hpp"

namespace sim {

class Servers {
 public:
  // The server gets the next place.
  void add(std::unique_ptr<Server> server) { all_.push_back(std::move(server)); }

  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }
  Server& at(Place place) const { return *all_[place]; }

  // Returns the leader with the highest term.
  std::optional<Place> leader() const;
  std::optional<Place> place_of(host::NodeId id) const;

 private:
  std::vector<std::unique_ptr<Server>> all_;
};

}  // namespace sim
