// Derives the calls and the work of the user's program from what its lockctl processes report.
//
// The work is that of command lines (scenarios/commands.md), but the steps of a script are not visible. After
// a failed `acquire`, only a later `release` therefore shows that the script has worked.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/script_tally.hpp"
#include "sim/real/call_log.hpp"

namespace real {

struct CopyCall {
  sim::Place place;
  std::string text;
  sim::Time started;
  std::optional<sim::Time> ended = {};
  int code = 0;
};

// A hold without a lease that its copy has forgotten.
struct LeftHold {
  sim::WorkSpan work;
  std::string name;
  sim::Place waiter;
  std::string how;  // continues "its copy", as in "has crashed"
  sim::Time since;
};

class CopyWork {
 public:
  using IsAlive = std::function<bool(pid_t)>;
  // `scripts` knows the pauses of the machines, and the holds.
  CopyWork(const sim::ScriptTally& scripts, IsAlive is_alive)
      : scripts_(scripts), is_alive_(std::move(is_alive)) {}

  // Call it regularly, and then pass on the events that have been written so far.
  void look_at_processes(sim::Time now);
  void on_event(sim::Place place, const CallEvent& event);
  // `how` continues "its copy".
  void on_copy_end(sim::Place place, const std::string& how, sim::Time now);

  const std::vector<CopyCall>& calls() const { return calls_; }
  // Work that continues ends at the time at which it was last seen.
  std::vector<sim::WorkSpan> spans() const;
  // Returns a hold that keeps a copy waiting, and that has been forgotten since `before` at the latest.
  std::optional<LeftHold> find_left_hold(sim::Time before) const;

 private:
  struct Open {
    sim::WorkSpan span;  // Without a token, this is a request or what has followed its failure.
    pid_t lockctl;
    std::vector<pid_t> processes;
    bool has_failed = false;
    std::optional<sim::Time> paused_at = {};  // when it was last seen in a pause

    bool has_process_of(const CallEvent& event) const;
  };
  using Position = std::list<Open>::iterator;

  Open open_of(sim::Place place, const CallEvent& event) const;
  void close(Position work, sim::Time at);
  void close_failed(Position failed, sim::Time released);
  void on_request(sim::Place place, const CallEvent& event);
  void on_exit(const CallEvent& event);
  void on_downgrade(const CallEvent& event);
  void on_release(sim::Place place, const CallEvent& event);
  void forget_holds(sim::Place place, const std::string& how, sim::Time now, const sim::WorkSpan* requested);

  const sim::ScriptTally& scripts_;
  IsAlive is_alive_;
  std::vector<CopyCall> calls_;
  std::map<pid_t, std::size_t> running_calls_;
  std::list<Open> open_;  // in the order of their starts
  std::vector<sim::WorkSpan> ended_;
  std::map<std::string, sim::WorkSpan> endless_;  // by name: the last work under a hold without a lease
  std::map<std::string, LeftHold> left_;          // by name
};

}  // namespace real
