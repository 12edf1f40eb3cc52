// Finds the client machine of each hold that a process outside of raftsim has acquired. The servers report a
// grant without its machine, and lockctl records the token that it receives.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/real/call_records.hpp"
#include "sim/real/fault_report.hpp"

namespace real {

class ExternalHolds {
 public:
  using Hold = CallRecords::Hold;
  struct Grant {
    sim::Place server;  // that has reported it
    std::uint64_t session;
    sim::Time at;
    std::optional<sim::Place> client = {};
    bool is_settled = false;  // `client` is final.
  };
  // `on_settled` gets each grant once its client is known, or known to be unknown. It does not get one that
  // lockctl has never received.
  ExternalHolds(const CallRecords& records, std::vector<sim::Place> copies,
                std::function<void(const Hold&, const Grant&)> on_settled);

  void on_grant(const Hold& hold, Grant grant);
  // Returns the client of the hold.
  std::optional<sim::Place> on_end(const Hold& hold, bool has_expired, sim::Time now);
  // Looks for the grants that lockctl had not received yet. Returns true if some are still missing.
  bool settle();

  // Returns a copy of the user's program that holds the lock.
  std::optional<sim::Place> holder(const std::string& name) const;
  std::optional<sim::Place> client_of_session(std::uint64_t session) const;
  bool empty() const { return holds_.empty(); }
  // Returns true if some grant went to a process that records no calls.
  bool has_unrecorded_grants() const { return has_unrecorded_grants_; }
  const std::vector<LostLease>& lost_leases() const { return lost_leases_; }

 private:
  void settle(const Hold& hold, Grant& grant);

  const CallRecords& records_;
  std::vector<sim::Place> copies_;
  std::function<void(const Hold&, const Grant&)> on_settled_;
  std::map<Hold, Grant> holds_;
  std::map<std::uint64_t, sim::Place> sessions_;
  bool has_unrecorded_grants_ = false;
  std::vector<LostLease> lost_leases_;
};

}  // namespace real
