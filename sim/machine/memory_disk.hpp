// A disk without files: a write is there whole or not at all.
#pragma once

#include "sim/machine/disk.hpp"

namespace sim {

// At a loss of power, or the end of the process, a prefix of the unpromised writes survives.
class MemoryDisk final : public Disk {
 public:
  explicit MemoryDisk(Made made) : Disk(std::move(made)) {}

  // Replaces the content with a copy of another disk's.
  void restore(Recovered copy) { kept_ = PersistedState(std::move(copy)); }

  void end(End how) override;
  void power_cycle() override;
  void format(const store::Identity& identity, const raft::Configuration& initial,
              const std::vector<raft::Write>& writes) override;
  void clear() override;
  void remove_mark() override { has_mark_ = false; }
  void rot() override;
  bool is_rotten() const override { return is_rotten_; }
  std::uint64_t room() override;

 private:
  std::optional<store::Failure> commit(const std::vector<raft::Write>& writes) override;
  base::Variant<Recovered, store::Failure> open() override;
  bool strikes(FaultSite site, std::uint32_t ppm, bool always, const char* counter);
  bool is_full(const std::vector<raft::Write>& writes) const;
  void lose_some();

  bool has_mark_ = false;  // a write failed in this start of the machine
  bool is_rotten_ = false;
};

}  // namespace sim
