// Checks that watches miss no change: what one watch receives, every other watch of that name must receive.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/api/request.hpp"

namespace sim {

class Watchers {
 public:
  using Number = std::size_t;

  Number begin(const lock::Watch& request);
  void received(Number watch, const lock::Reply& reply);
  // Describes the first change that a watch missed.
  std::optional<std::string> missed() const;
  std::size_t changes() const { return all_.size(); }

 private:
  // A watch must have received every change of one group in the positions (after, through].
  struct Range {
    Number watch;
    std::uint64_t after;
    std::uint64_t through;
    std::set<std::string> received;
  };

  void open(Number watch, std::uint64_t after);

  std::vector<std::string> watched_;  // by number
  std::vector<Range> ranges_;
  std::map<Number, std::map<base::GroupId, std::size_t>> open_;  // the newest range of each watch and group
  // The description and the name of each change, by log position.
  std::map<std::uint64_t, std::map<std::string, std::string>> all_;
  std::optional<std::string> error_;
};

}  // namespace sim
