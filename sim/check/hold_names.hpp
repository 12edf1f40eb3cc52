// Finds the requests and holds that have several names.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "sim/check/history/history.hpp"

namespace check {

// The lines of each request for several names, in the order of the history.
using GroupId = std::tuple<std::uint64_t, std::uint64_t, std::int64_t>;  // client, group and start
using Groups = std::map<GroupId, std::vector<const Operation*>>;
Groups groups_of(const History& history);

// The history must outlive it.
class HoldNames {
 public:
  // An operation that also concerns another name than its own.
  struct Copy {
    std::uint32_t operation;
    std::string_view name;
    bool indirect;  // as in Item
  };

  explicit HoldNames(const History& history);

  // Returns whether the hold may have had an entry for only some of its names. Such a hold can end on one
  // name and continue on another.
  bool is_divided(Token token) const;
  // Returns the copies in the order of their operations.
  std::vector<Copy> copies() const;

 private:
  using Names = std::set<std::string_view>;
  struct Hold {
    Names names;
    std::vector<const Operation*> entries;
    std::int64_t released_by;  // the first reply to a release; kNever if there is none or it was re-acquired
    bool divided = false;
  };

  Names names_of(const Operation& request) const;
  void find_holds();
  void find_entries();
  void add_unknown_entry(std::uint32_t number);

  const History& history_;
  Groups groups_;
  std::map<Token, Hold> holds_;
  std::map<std::string_view, std::vector<Token>> tokens_;  // the holds of each name
  std::map<std::uint32_t, Names> omitted_;  // for each re-acquisition, the other names of its hold
};

}  // namespace check
