// Reads and checks the histories that the lockctl processes of each client machine write.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/world/checks/history_checks.hpp"

namespace real {

class CallRecords {
 public:
  using Hold = std::pair<std::string, std::uint64_t>;  // a name and a token

  CallRecords(const sim::Scenario& scenario, std::string folder)
      : scenario_(scenario), folder_(std::move(folder)) {}

  // Returns the value of LOCKD_HISTORY for a machine.
  std::string file_of(sim::Place place) const;

  struct Receiver {
    std::optional<sim::Place> place;  // that has recorded the grant
    bool may_follow = false;          // None has, but a recorded request for the name has no reply yet.
  };
  // It may be called while the files are written.
  Receiver receiver_of(const Hold& hold) const;

  // The others require that no lockctl runs any more.
  struct Grant {
    sim::Place place;
    std::string name;
    base::Instant requested, received;
  };
  std::vector<Grant> grants() const;

  struct Checked {
    std::uint64_t calls = 0;
    std::optional<sim::Violation> violation = {};
    std::optional<std::string> inconclusive = {};
  };
  // `is_complete` means that no other client is known. Otherwise a missing call may explain a contradiction.
  Checked check(bool is_complete) const;

 private:
  std::vector<sim::Place> recording_places() const;

  const sim::Scenario& scenario_;
  std::string folder_;
};

}  // namespace real
