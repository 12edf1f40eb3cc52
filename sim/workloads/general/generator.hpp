// Draws the requests of the general workload.
#pragma once

#include <string>

#include "sim/workloads/general/memory.hpp"
#include "sim/workloads/general/variant.hpp"
#include "sim/workloads/programs.hpp"

namespace sim::general {

inline constexpr const char* kNamePrefix = "general/";
// The two kinds alternate in the order of names, so that the move of a range separates names of each kind.
std::string lock_name(std::uint64_t number);
std::string job_name(std::uint64_t number);

struct Drawn {
  client::Question request;
  bool is_malformed = false;  // The servers must refuse it, whatever their limits are.
};

// One instance draws one request. `unique` is a text that no other request of the run has.
class Generator {
 public:
  Generator(const ProgramTuning& tuning, const Memory& memory, RandomStream& random, Time now,
            std::string unique)
      : tuning_(tuning), memory_(memory), random_(random), now_(now), unique_(std::move(unique)) {}

  // `kind` is an entry of the program's mix.
  Drawn draw(const std::string& kind);
  // Returns a request that ends the grant, or nullopt if the client lets it lapse.
  std::optional<lock::Operation> draw_end(const OwnGrant& grant);

 private:
  enum class Use : std::uint8_t { lock, job, any };
  struct Target {
    std::string name;
    lock::Token token;
  };

  client::Question draw_valid(const std::string& kind);

  // Each of these binds all members of its request, so a new member does not compile until it is drawn.
  void fill(lock::Acquire& request);
  void fill(lock::Release& request);
  void fill(lock::Renew& request);
  void fill(lock::Cancel& request);
  void fill(lock::SetStatus& request);
  void fill(lock::ClearStatus& request);
  void fill(lock::Leave& request);
  void fill(lock::Downgrade& request);
  void fill(lock::Break& request);
  void fill(lock::Once& request);
  void fill(lock::FinishOnce& request);
  void fill(lock::ChangePool& request);
  void fill(lock::RemoveJob& request);
  void fill(lock::GetHealth& query);
  void fill(lock::ReportRun& request);
  void fill(lock::PauseJob& request);
  void fill(lock::GetStatus& request);
  void fill(lock::WaitStatus& request);
  void fill(lock::List& request);
  void fill(lock::CheckHold& request);
  void fill(lock::GetAudit& request);
  void fill(lock::Watch& request);
  void fill(lock::GetBackup& request);
  void fill(lock::GetGroups& request);
  void fill(lock::GetEntries& request);

  void draw_names(lock::Acquire& request);
  lock::Mode draw_mode(const std::string& name);
  lock::Queueing draw_queueing();
  std::string draw_owner();
  lock::Period draw_period();
  lock::PeriodClaim draw_claim(const lock::Period& current);
  std::string draw_name(Use use);
  std::string draw_pool();
  lock::Labels draw_labels();
  std::int64_t draw_start(const lock::Period& period);
  std::string draw_prefix();
  // Returns null if the client has no grant for this use.
  const OwnGrant* draw_grant(Use use);
  Target draw_target(Use use);
  lock::Revision draw_revision(const std::string& name);
  lock::Millis draw_millis(const Distribution& ns);
  lock::Millis draw_retention();
  std::string draw_text(std::size_t limit);
  std::int64_t draw_code();
  bool percent(std::uint32_t share) { return random_.chance(share * 10'000); }
  // Returns false if the run does not have the feature.
  bool percent(Feature feature, std::uint32_t share) { return variant_.has(feature) && percent(share); }

  const ProgramTuning& tuning_;
  const Memory& memory_;
  RandomStream& random_;
  Time now_;
  std::string unique_;
  Variant variant_{tuning_.variant};
};

}  // namespace sim::general
