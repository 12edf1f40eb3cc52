// The process of `acquire --while-pid`, and the commands that it starts.
//
// They are not descendants of lockctl, so the kernel reports neither their births nor where orphans come
// from. Each scan reads the tree from /proc. A command that is born and orphaned between two scans is
// recognized by the mark that it has inherited.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <sys/types.h>
#include <vector>

#include "cli/common/process.hpp"
#include "cli/lockctl/process/process_names.hpp"
#include "cli/lockctl/process/watched_work.hpp"
#include "cli/lockctl/script/foreground_watch.hpp"
#include "core/base/time.hpp"

namespace lockctl {

class WatchedScript : public WatchedWork {
 public:
  static constexpr base::Duration kScanPeriod = std::chrono::milliseconds(100);

  // Returns nullopt and sets errno on failure. The descriptor stays open for the life of the process.
  static std::optional<WatchedScript> open(pid_t pid);

  pid_t pid() const { return script_.pid; }
  const cli::Process& process() const { return script_; }
  // Returns a pidfd, which is readable once the script has exited.
  int descriptor() const { return descriptor_; }
  bool may_be_signaled() const;
  bool has_exited() const;
  // Marks the script and its work so far. Call it before the script learns that it has the lock.
  void mark();
  // `pid` has adopted this process, and so will adopt the script's orphans.
  void set_reaper(pid_t pid);

  std::vector<int> descriptors() const override { return {descriptor_}; }
  // The watchdog is the witness of group_signals.hpp.
  void on_watchdog_started(pid_t watchdog) override;
  base::Duration scan() override;
  // The following reflect the last scan. The work is over if the script has exited normally, or if it was
  // killed and the commands that it started since this process began have ended.
  bool is_work_over() const override;
  bool has_failed() const override { return has_failed_; }
  bool is_work_orphaned() const { return state_ == State::killed; }
  // The script is one of these while it runs.
  std::vector<cli::Process> work() const override;
  // Returns those that keep the lock after the script has ended.
  std::vector<cli::Process> keepers() const;
  // Returns those whose parent is not among them.
  std::vector<cli::Process> roots() const;
  // Returns the process or its farthest ancestor that the script has left behind. Returns 0 if no scan has
  // found one, or if the script is running.
  pid_t find_orphan_above(pid_t pid) const;
  // These processes wait for the lock, so they keep it no longer, nor do those that only wait for them. A pid
  // that is not of the work is ignored.
  void set_waiters(const std::vector<pid_t>& pids);

  void begin_stop() override { is_stopping_ = true; }
  void terminate() override;
  void kill() override;

 private:
  enum class State : std::uint8_t { running, killed, exited };
  struct Member {
    cli::Process process;
    bool is_earlier = false;   // than the request for the lock, or a descendant of such a process
    bool is_survivor = false;  // It was running when the script died.
    bool is_renewer = false;   // as of the last scan since the stop began
  };

  WatchedScript(cli::Process script, int descriptor);
  bool has_been_idle();
  void note_group_signal();
  void update();
  void add_descendants();
  void add_children_of(const Member& parent, std::vector<pid_t>& added);
  bool remove_ended();
  bool is_service(const cli::Process& orphan) const;
  void remove_daemons();
  void add_orphans(std::optional<std::uint64_t> survivors_born_since);
  std::set<pid_t> waiting_processes() const;
  void signal_script(int signal);
  void signal_commands(int signal);
  State judge_exit();
  bool counts(const Member& member) const;

  cli::Process script_;
  int descriptor_;
  std::vector<cli::Process> own_lineage_;  // of the `lockctl acquire`, itself first
  pid_t reaper_ = 1;
  pid_t witness_ = 0;
  std::map<pid_t, Member> members_;  // without the script
  std::vector<cli::Process> waiters_;
  std::vector<std::optional<std::chrono::nanoseconds>> processor_times_;  // before the last scan
  std::uint64_t scanned_at_ = 0;                                          // in clock ticks after boot
  std::optional<std::uint64_t> signaled_at_;  // A scan has first seen a signal to the group then.
  ForegroundWatch foreground_;
  State state_ = State::running;
  bool is_stopping_ = false;
  bool has_failed_ = false;
  bool is_signal_in_doubt_ = false;  // The script has failed, and may have done so in a trap.
};

}  // namespace lockctl
