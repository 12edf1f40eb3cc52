// The production store, real SQLite, on the files of a simulated machine.
#pragma once

#include "sim/machine/disk.hpp"
#include "sim/machine/simulated_files.hpp"
#include "sim/machine/sqlite_vfs.hpp"

namespace sim {

// Beside the store stands what it was given and has acknowledged: what it finds when it is opened is held
// against that.
class SqliteDisk final : public Disk {
 public:
  explicit SqliteDisk(Made made);
  ~SqliteDisk() override;

  void end(End how) override;
  void power_cycle() override;
  bool has_power() const override { return files_->is_on(); }
  void format(const store::Identity& identity, const raft::Configuration& initial,
              const std::vector<raft::Write>& writes) override;
  void clear() override;
  void remove_mark() override;
  void rot() override { files_->rot_later(); }
  bool is_rotten() const override { return is_cut_ || files_->is_rotten(); }
  bool cut_log() override;
  std::uint64_t room() override { return store_->room(); }
  std::optional<std::string> oversized_file() const override;

 private:
  std::optional<store::Failure> commit(const std::vector<raft::Write>& writes) override;
  std::optional<store::Failure> checkpoint() override;
  base::Variant<Recovered, store::Failure> open() override;
  store::Options options() const;
  void judge(const Recovered& found);

  bool is_cut_ = false;
  std::uint64_t peak_bytes_ = 0;  // the most that the store has had to keep at one time
  std::shared_ptr<Files> files_;
  Vfs vfs_;
  std::unique_ptr<store::Store> store_;  // while the server runs; closed before vfs_ goes
};

}  // namespace sim
