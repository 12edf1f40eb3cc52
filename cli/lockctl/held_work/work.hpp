// The processes that work under a lock: lists them, tells when they have ended, and stops them. A subclass
// says only how its members are found. README.md has the rules.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "cli/common/process.hpp"
#include "core/base/time.hpp"

namespace lockctl {

// The processes of this machine. A test replaces them.
class ProcessTable {
 public:
  static const ProcessTable& of_machine();
  virtual ~ProcessTable() = default;

  // Returns nullopt if the process has exited.
  virtual std::optional<cli::Process> find(pid_t pid) const;
  virtual std::vector<pid_t> children_of(pid_t pid, cli::Threads threads) const;
  virtual void terminate(const cli::Process& process) const;
  virtual bool has_yet_to_take_sigterm(pid_t pid) const;
  // Requires a pid that has just been read. Pids are assigned cyclically, so it cannot have been reused.
  virtual cli::Signalled kill(pid_t pid) const;
  // Returns true for lockctl, its guards and its renewers.
  virtual bool keeps_a_lock(pid_t pid) const;
};

class Work {
 public:
  static constexpr base::Duration kShortestPause = std::chrono::milliseconds(10);
  // A killed process that has not exited after this time is blocked in the kernel.
  static constexpr base::Duration kStuckAfter = std::chrono::seconds(1);

  explicit Work(const ProcessTable& table = ProcessTable::of_machine()) : table_(&table) {}
  virtual ~Work() = default;

  // Looks at the processes again. The constant methods reflect the last look.
  void scan() { refresh(/*terminates=*/false); }
  // Only follows the known processes, and so never finds that the work is over.
  void track();
  bool is_over() const { return is_over_; }
  // Returns the processes that keep the lock, the oldest first. It is empty while is_running() makes a scan
  // unnecessary.
  const std::vector<cli::Process>& list() const { return counting_; }
  // Does the same, but always reads the processes.
  const std::vector<cli::Process>& list_now();
  // Returns the pause before the next scan. It grows, because the work may last for days.
  base::Duration next_pause();

  // From now on, daemons and waiters count too.
  void begin_stop();
  bool is_stopping() const { return is_stopping_; }
  // Scans, and sends SIGTERM to each process unless it or a living ancestor has had it from an earlier call.
  void terminate() { begin_stop(), refresh(/*terminates=*/true); }
  // Sends SIGKILL to all. Returns true if that has reached a new process, and otherwise scans.
  bool kill();
  // Returns true if only processes remain that kill() may not signal.
  bool is_unstoppable() const { return !counting_.empty() && count_killed() == 0 && has_killed_; }

  // Returns the descriptors that a forked copy needs.
  virtual std::vector<int> descriptors() const { return {}; }
  // Returns true unless the work is known to have ended by itself.
  virtual bool may_be_canceled() const { return is_stopping_; }

 protected:
  // Returns true if the kernel says that the work continues. Nothing is read then, until it is stopped.
  virtual bool is_running() { return false; }
  virtual base::Duration pause_while_running() const { return std::chrono::seconds(1); }
  // Returns members at a cost that does not depend on the machine. Their descendants are members too.
  virtual std::vector<pid_t> roots() const { return {}; }
  // Returns the processes among which further members may be, the likeliest last. accepts() tests one.
  virtual std::vector<pid_t> candidates() const = 0;
  virtual bool accepts(pid_t pid) const = 0;
  // Returns true for a process that is no member, and through which none is found.
  virtual bool excludes(pid_t pid) const = 0;
  virtual bool is_daemon(const cli::Process& process) const = 0;
  // Returns the members that do not keep the lock, although they are no daemons.
  virtual std::set<pid_t> find_idle() { return {}; }
  // Returns true if the orphans of members become roots.
  virtual bool adopts_orphans() const { return false; }
  virtual void before_signal(pid_t /*pid*/, int /*signal*/) {}

  const std::map<pid_t, cli::Process>& members() const { return members_; }
  std::vector<cli::Process> members_by_age() const;
  // Adds these processes and their descendants.
  void follow(std::vector<pid_t> open);
  // Tests every candidate.
  void search_all();
  // Returns how many members have had SIGKILL.
  std::size_t count_killed() const;

 private:
  void refresh(bool terminates);
  void follow_known();
  void list_candidates();
  void test_candidates(std::size_t count);
  void search_some();
  void send_terms();
  // These return true if they have reached a new process.
  bool sweep(cli::Threads threads);
  bool send_kill(pid_t pid);
  bool kill_keepers(const std::vector<pid_t>& keepers);

  const ProcessTable* table_;
  std::map<pid_t, cli::Process> members_;
  std::vector<cli::Process> counting_;
  std::set<pid_t> terminated_, killed_, refused_;
  std::vector<pid_t> listed_;    // the last candidates, sorted
  std::vector<pid_t> untested_;  // of those
  int scans_until_search_ = 0;   // during a stop; 0 if none is planned
  base::Duration pause_ = kShortestPause;
  bool is_running_ = false;
  bool is_starved_ = false;   // A signaled member waits for a processor.
  bool is_complete_ = false;  // The last search has missed no process.
  bool is_over_ = false;
  bool is_stopping_ = false;
  bool has_killed_ = false;
};

// As in timeout(1), a stopped process is continued after a signal that ends it, so that it can exit.
void continue_for(int signal, const cli::Process& process);
void signal_and_continue(const cli::Process& process, int signal);

}  // namespace lockctl
