// The disk of one simulated server: syncs that take their time, and forget at a crash what was not promised
// to be kept. Two kinds: in memory, and the production store on simulated files.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/variant.hpp"
#include "core/host/ports/ports.hpp"
#include "core/store/store.hpp"
#include "sim/engine/coverage.hpp"
#include "sim/engine/event_queue.hpp"
#include "sim/engine/random_streams.hpp"
#include "sim/machine/disk_faults.hpp"
#include "sim/machine/persisted_state.hpp"

namespace sim {

// One sync at a time; whatever arrives during it shares the next one.
class Disk : public host::Disk {
 public:
  struct Made {
    Place place;
    Queue& queue;
    Coverage& coverage;
    const DiskFaults& faults;
    RandomStream& draws;
    std::function<bool()> may_rot = {};  // unset: always
    std::function<void()> rotted = {};   // is told whenever it does
    store::Sweep sweep = {};
  };
  // How a server ends.
  enum class End {
    power_lost,  // what was not promised is kept, lost or torn
    stopped,     // by its operator: it closes its store, and then its machine stops as well
    killed,      // what it has written stays
    failed,      // by itself, because its disk had failed
  };
  struct Done {
    std::optional<raft::WriteId> durable;   // everything up to it
    std::optional<store::Failure> failure;  // nothing follows; the server is to end
  };

  explicit Disk(Made made);

  void write(std::vector<raft::Write> writes) override;
  // The sync under way has ended (EventKind::disk_done).
  Done done();

  // The server that wrote here has ended.
  virtual void end(End how) = 0;
  // With no server at work: the machine stops and starts again.
  virtual void power_cycle() = 0;
  // Gone in the middle of a call; until power_cycle() everything fails.
  virtual bool has_power() const { return true; }
  // Makes a new server's, which begins with `writes`; what was there is gone. `initial` has no members where
  // it joins a cluster.
  virtual void format(const store::Identity& identity, const raft::Configuration& initial,
                      const std::vector<raft::Write>& writes = {}) = 0;
  // All is gone.
  virtual void clear() = 0;
  // What the next run of the server finds, or why it must not start; a new run's writes are numbered from 1
  // again.
  // `newest`: the highest level that the program which reads it knows.
  base::Variant<Recovered, store::Failure> recover(std::uint32_t epoch,
                                                   base::Level newest = base::kLevelNewest);
  // What is wrong with what recover() found last, judged by what was written.
  const std::optional<std::string>& flaw() const { return flaw_; }
  // The operator knows that the machine has restarted since.
  virtual void remove_mark() = 0;

  // By how much what is kept can grow; without a bound the most that there is.
  virtual std::uint64_t room() = 0;

  // Describes a file that is far larger than what the store has had to keep, if there is one.
  virtual std::optional<std::string> oversized_file() const { return std::nullopt; }

  // What would survive a crash for certain.
  const raft::Recovered& kept(base::GroupId group = {}) const { return kept_.of(group); }
  Recovered all_kept() const { return kept_.all(); }
  // How many writes wait, the ones being synced among them.
  std::size_t unsynced() const { return syncing_.size() + waiting_.size(); }

  DiskTroubles& troubles() { return troubles_; }
  // Something that was kept can't be read any more, at the latest once the power has been away.
  virtual void rot() = 0;
  virtual bool is_rotten() const = 0;
  // Truncates or deletes the write-ahead log while no server runs. Returns false if the disk has none.
  virtual bool cut_log() { return false; }

 protected:
  // Makes them durable, all or none.
  virtual std::optional<store::Failure> commit(const std::vector<raft::Write>& writes) = 0;
  // What nobody waits for.
  virtual std::optional<store::Failure> checkpoint() { return std::nullopt; }
  virtual base::Variant<Recovered, store::Failure> open() = 0;

  // Of `maybe_`, so many were found; the rest is lost.
  void settle(std::size_t found);

  Made made_;
  PersistedState kept_;
  DiskTroubles troubles_;
  std::vector<raft::Write> syncing_;
  std::vector<raft::Write> waiting_;
  std::vector<raft::Write> maybe_;  // of a run that has ended: written perhaps, never promised
  std::optional<std::string> flaw_;
  base::Level newest_ = base::kLevelNewest;  // that the program knows which reads it

 private:
  void start_sync();

  std::uint32_t epoch_ = 0;
};

std::unique_ptr<Disk> make_disk(StoreKind kind, Disk::Made made);

}  // namespace sim
