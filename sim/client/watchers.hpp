// Whether whoever watches names is told every change of them: what one is told, no other may miss.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/api/reply.hpp"

namespace sim {

class Watchers {
 public:
  using Number = std::size_t;

  // Of one name, or of all where it is empty. `since`: a `through` that this client was told before.
  Number begin(const std::string& name, std::optional<std::uint64_t> since);
  void told(Number watch, const lock::Reply& reply);
  // The first change that one of them was kept from; one sentence.
  std::optional<std::string> missed() const;
  std::size_t changes() const { return all_.size(); }

 private:
  // Without a gap: whatever happened in one group behind `behind` and up to `through` was told.
  struct Spell {
    Number watch;
    std::uint64_t behind;
    std::uint64_t through;
    std::set<std::string> told;
  };

  void open(Number watch, std::uint64_t behind);

  std::vector<std::string> watched_;  // by number
  std::vector<Spell> spells_;
  std::map<Number, std::map<base::GroupId, std::size_t>> open_;  // the newest of each, by their places
  // By the position of the log entry: each change in words, and its name.
  std::map<std::uint64_t, std::map<std::string, std::string>> all_;
  std::optional<std::string> flaw_;
};

}  // namespace sim
