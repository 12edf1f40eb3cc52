// What has happened to names lately, bounded, so that whoever was cut off can be told what he missed.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "core/api/event.hpp"
#include "core/api/request.hpp"
#include "core/node/step/tuning.hpp"

namespace node {

class Past {
 public:
  struct Happened {
    std::uint64_t index;  // of the entry that made it
    lock::Event event;
  };
  using Iterator = std::deque<Happened>::const_iterator;

  explicit Past(PastBounds bounds = {}) : bounds_(bounds) {}

  // Nothing up to `index` is known.
  void begin(std::uint64_t index);
  // The events of the next entry; what changes no name is left out. The oldest entries go where there is no
  // room, each of them whole, even this one.
  void add(std::uint64_t index, std::vector<lock::Event> events);
  // The last entry has taken these names to another group, or brought them here.
  void add_move(const lock::KeyRange& names);

  // Whether everything behind `index` is here.
  bool reaches(std::uint64_t index) const { return index >= begin_; }
  // Whether any of these names has left or come behind `index`. Requires reaches(index).
  bool has_moved(const lock::KeyRange& names, std::uint64_t index) const;
  bool has_moved_any(std::uint64_t index) const { return !moves_.empty() && moves_.back().index > index; }
  // The last entry, whether it made an event or not.
  std::uint64_t through() const { return through_; }

  // The first that happened behind `index`.
  Iterator behind(std::uint64_t index) const;
  Iterator end() const { return kept_.end(); }
  std::size_t size() const { return kept_.size(); }
  std::size_t bytes() const { return bytes_; }

 private:
  struct Move {
    std::uint64_t index;
    lock::KeyRange names;
  };

  void forget_oldest_entry();

  PastBounds bounds_;
  std::deque<Happened> kept_;
  std::vector<Move> moves_;  // the oldest first
  std::size_t bytes_ = 0;
  std::uint64_t begin_ = 0;
  std::uint64_t through_ = 0;
};

// Nothing where it changes no name.
const std::string* name_in(const lock::Event& event);
// Only of one that changes a name. The value of a pub/sub message is always included.
lock::Change to_change(std::uint64_t index, const lock::Event& event, bool with_values = true);

}  // namespace node
