// Records which processes an entry of a hold comes from, and finds how they are related to this process.
//
// The servers store the record with the entry, without reading it. An entry belongs to the nearest process of
// its lineage that has not exited, so that of a helper passes to the script that called the helper.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

#include "cli/common/process.hpp"

namespace lockctl {

struct EntryOrigin {
  // These return the origin of this process's request. `names` are as the servers know them, or empty if the
  // servers choose them. The entry of `--while-pid` never passes above the watched process.
  static EntryOrigin of_acquire(const std::vector<std::string>& names, std::optional<pid_t> watched);
  static EntryOrigin of_run(const std::vector<std::string>& names);

  // Returns an empty origin for the entry of another program.
  static EntryOrigin decode(std::string_view bytes);
  std::string encode() const;

  bool may_have_name(const std::string& name) const;
  // Returns the part of the lineage to which the entry can pass.
  std::span<const cli::Process> possible_owners() const;

  std::uint64_t machine = 0;            // identifies the boot and the PID namespace; 0 if they are unknown
  std::uint64_t name_hash = 0;          // 0 if the entry may have any name of the hold
  std::optional<cli::Process> watched;  // that of `--while-pid`
  std::vector<cli::Process> lineage;    // the nearest first
  std::size_t owners_max = 0;           // the entry passes to no further process of the lineage
  // The standard outputs of the nearest processes during a plain `acquire`: the inode of a pipe, or 0.
  std::vector<std::uint64_t> outputs = {};
};

struct Kinship {
  std::size_t distance = 0;  // the position of the entry's owner in this process's lineage
  bool is_given = false;     // The owner has given the entry to another job, with `--while-pid $!`.
};

// This process and its ancestors, including the killed scripts that have been added.
class OwnLineage {
 public:
  OwnLineage();
  // Puts a script that has exited back above the process that it has left behind.
  void add_killed_script(const cli::Process& script, pid_t orphan);

  bool is_local(const EntryOrigin& origin) const { return machine_ != 0 && origin.machine == machine_; }
  // Returns nullopt if the entry belongs to none of these processes.
  std::optional<Kinship> kinship_to(const EntryOrigin& origin) const;
  // Returns the distance of the nearest ancestor that the entry's processes share with this one.
  std::optional<std::size_t> distance_to_common(const EntryOrigin& origin) const;
  // Returns the distance of the script that runs this process, beyond any wrappers and subshells.
  std::size_t distance_to_script() const;
  // Returns false if the entry is from another machine, or older than the process at this distance.
  bool may_have_started(std::size_t distance, const EntryOrigin& origin) const;
  // Returns true if the entry's owner is an earlier stage of a pipeline that this process is part of.
  bool is_downstream_of(const EntryOrigin& origin) const;
  // After `read token < <(...)` the shell continues while the processes that wrote the token are still
  // exiting. This waits for them.
  void await_handover(const EntryOrigin& origin) const;
  // Returns an origin that has only the process at this distance, and that passes to no other. That of a
  // killed script passes to its orphan, which may not find the script again.
  EntryOrigin origin_at(std::size_t distance, std::uint64_t name_hash) const;

 private:
  std::optional<std::size_t> distance_to(const cli::Process& process) const;

  std::uint64_t machine_;
  std::vector<cli::Process> processes_;
};

}  // namespace lockctl
