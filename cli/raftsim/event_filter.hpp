// Selects the events of one client or one lock from the lines that `replay` prints.
#pragma once

#include <cstdint>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <string_view>

namespace raftsim {

// Writes the lines of a sim::Trace to `out` if they concern both the client and the lock. The start and the
// end of a fault are always written.
class EventFilter : public std::streambuf {
 public:
  // An empty `lock` selects all locks.
  EventFilter(std::ostream& out, std::optional<std::uint32_t> client, std::string lock);

  // Returns whether any line was selected for its client and its lock.
  bool has_matched() const { return has_matched_; }

 private:
  int_type overflow(int_type next) override;
  bool selects(std::string_view event);
  bool concerns_lock(std::string_view event);

  std::ostream& out_;
  std::string client_, lock_;
  std::set<std::string> users_;  // the clients whose latest command line or operation has named the lock
  std::string line_;
  bool has_matched_ = false;
};

}  // namespace raftsim
