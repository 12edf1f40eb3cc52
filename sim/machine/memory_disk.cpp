#include "sim/machine/memory_disk.hpp"

#include <algorithm>
#include <iterator>
#include <limits>

namespace sim {

namespace {

store::Failure failure(const char* what, store::Cause cause = store::Cause::other) {
  return {store::Fault::disk, what, cause};
}

}  // namespace

void MemoryDisk::end(End how) {
  maybe_.insert(maybe_.end(), syncing_.begin(), syncing_.end());
  // Of a store that has failed nothing more is asked.
  if (how != End::failed) maybe_.insert(maybe_.end(), waiting_.begin(), waiting_.end());
  syncing_.clear();
  waiting_.clear();
  if (how != End::failed) lose_some();
  if (how == End::power_lost || how == End::stopped) has_mark_ = false;
}

void MemoryDisk::power_cycle() {
  lose_some();
  has_mark_ = false;
}

void MemoryDisk::lose_some() {
  std::size_t survivors = 0;
  for (; survivors < maybe_.size(); ++survivors) {
    const bool lost = made_.draws.chance(made_.faults.lost, FaultSite::lost);
    if (lost || troubles_.lost.hit()) break;
  }
  settle(survivors);
}

void MemoryDisk::format(const store::Identity&, const raft::Configuration& initial,
                        const std::vector<raft::Write>& writes) {
  clear();
  raft::Recovered found;
  found.snapshot.configuration = initial;
  kept_ = PersistedState({{base::GroupId(0), std::move(found)}});
  for (const auto& write : writes) kept_.carry_out(write);
}

void MemoryDisk::clear() {
  syncing_.clear();
  waiting_.clear();
  maybe_.clear();
  kept_ = PersistedState();
  has_mark_ = is_rotten_ = false;
}

void MemoryDisk::rot() {
  count(made_.coverage, "pages_rotten");
  is_rotten_ = true;
  if (made_.rotted) made_.rotted();
}

bool MemoryDisk::strikes(FaultSite site, std::uint32_t ppm, bool always, const char* counter) {
  const bool drawn = !made_.faults.is_calm && made_.draws.chance(ppm, site);
  if (!drawn && !always) return false;
  count(made_.coverage, counter);
  return true;
}

bool MemoryDisk::is_full(const std::vector<raft::Write>& writes) const {
  if (!made_.faults.full_at) return false;
  auto bytes = kept_.bytes();
  for (const auto& write : writes) {
    for (const auto& part : write.parts) bytes += part.bytes.size();
    for (const auto& entry : write.entries) bytes += bytes_of(entry);
  }
  return bytes > *made_.faults.full_at;
}

std::uint64_t MemoryDisk::room() {
  if (troubles_.full.hit()) return 0;
  if (!made_.faults.full_at) return std::numeric_limits<std::uint64_t>::max();
  return *made_.faults.full_at - std::min(*made_.faults.full_at, kept_.bytes());
}

std::optional<store::Failure> MemoryDisk::commit(const std::vector<raft::Write>& writes) {
  const auto& faults = made_.faults;
  if (troubles_.full.hit() || is_full(writes))
    return store::Failure{store::Fault::full, "disk full", store::Cause::no_space};
  const bool unwritten =
      strikes(FaultSite::write_error, faults.write_error, troubles_.fail_writes.hit(), "writes_failed");
  const bool unsynced =
      strikes(FaultSite::sync_error, faults.sync_error, troubles_.fail_syncs.hit(), "syncs_failed");
  if (unwritten || unsynced) {
    has_mark_ = true;
    return failure(unwritten ? "a write failed" : "a sync failed");
  }
  const bool rots = made_.draws.chance(faults.rot, FaultSite::rot);
  if (rots && (!made_.may_rot || made_.may_rot())) rot();
  return std::nullopt;
}

base::Variant<Recovered, store::Failure> MemoryDisk::open() {
  if (has_mark_) return failure("the disk lost a write; reboot the machine", store::Cause::sync_mark);
  if (strikes(FaultSite::read_error, made_.faults.read_error, troubles_.fail_reads.hit(), "reads_failed"))
    return failure("a read failed");
  if (is_rotten_) return store::Failure{store::Fault::damaged, "the stored data is unreadable"};
  settle(0);
  if (kept_.level() > newest_)
    return store::Failure{store::Fault::identity, "the log requires a higher feature level"};
  return kept_.all();
}

}  // namespace sim
