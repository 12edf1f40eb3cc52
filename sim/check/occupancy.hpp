// Determines when a name was certainly not held, awaited or blocked, without a search.
#pragma once

#include <cstddef>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/history/history.hpp"

namespace check {

// Each request uses its names from its start until its hold has certainly ended, or until it was denied. The
// history must outlive this object.
class Occupancy {
 public:
  explicit Occupancy(const History& history);

  // Returns whether `wanted` could have been granted on the name during the whole of `request`. If the
  // request has a line of its own for this name, `own` is that line.
  bool was_available(std::string_view name, const Acquire& wanted, const Operation& request,
                     const Operation* own) const;
  // These return how many lines may have used the name, or any name, during the request, including its own.
  std::size_t users(std::string_view name, const Operation& request) const;
  std::size_t all_users(const Operation& request) const { return all_.count(request); }

 private:
  struct Uses {
    std::vector<std::int64_t> starts;
    std::vector<std::int64_t> ends;

    void add(std::int64_t start, std::int64_t end);
    void sort();
    std::size_t count(const Operation& during) const;
  };
  using Kind = std::pair<Mode, std::uint64_t>;  // a mode and its limit

  std::map<std::string_view, std::map<Kind, Uses>> names_;
  Uses all_;
};

// Returns for each name and token the first reply that shows an exclusive hold with that token or a higher
// one. All holds of the name with lower tokens had ended by then, and so had their lock delays.
using ExclusiveGrants = std::map<std::string_view, std::map<Token, std::int64_t>>;
ExclusiveGrants exclusive_grants_of(const History& history);
// Returns kNever if no later exclusive hold is known.
std::int64_t succeeded_by(const ExclusiveGrants& grants, std::string_view name, Token token);

}  // namespace check
