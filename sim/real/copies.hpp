// Runs the program that the command line of `raftsim run --real` names, once on each of its client machines,
// and afterwards the command that checks their outcome.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/client/work_log.hpp"
#include "sim/real/call_records.hpp"
#include "sim/real/copy_checks.hpp"
#include "sim/real/process.hpp"
#include "sim/world/cluster/run_context.hpp"

namespace real {

struct UserProgram {
  std::vector<std::string> arguments;  // empty if there is no program; the first is a path
  std::string check = {};              // a shell command; may be empty
  // Gets each line of their output. If it is empty, a failure has the last lines of the failed process.
  std::function<void(const std::string& line)> print = {};
};

class Copies {
 public:
  // `folder` gets the logs, and a directory that the copies share.
  Copies(boost::asio::io_context& io, sim::RunContext& run, sim::WorkLog& work, const UserProgram& program,
         const CallRecords& records, CopyChecks& checks, std::string folder);
  ~Copies();
  Copies(const Copies&) = delete;
  Copies& operator=(const Copies&) = delete;

  // Starts every copy. `addresses` are the variables that name the cluster.
  void start(std::map<std::string, std::string> addresses);
  // These three ignore a place without a copy. Only a copy that has crashed restarts.
  void crash(sim::Place place) { kill(place, /*is_fault=*/true); }
  void restart(sim::Place place);
  void set_paused(sim::Place place, bool is_paused);
  // Kills the copies that are left. They do not restart.
  void abandon();
  // No fault applies to the check.
  void start_check();

  // Call it regularly. It returns the violation if a process has failed. What an exited one has left behind,
  // such as a renewer that releases its lock, gets a few seconds before it is killed.
  std::optional<sim::Violation> reap(sim::Time now);
  // Returns the places of the processes that have not exited by themselves. A crashed copy is among them.
  std::vector<sim::Place> unfinished() const;
  std::optional<sim::Place> owner_of_socket(std::uint64_t inode) const;

 private:
  struct Machine {
    std::string name;  // for the user
    std::string mark;  // in the environment of its processes
    std::vector<std::string> arguments;
    std::map<std::string, std::string> variables = {};
    std::unique_ptr<Process> process = {};  // null after a crash
    std::optional<Exit> exit = {};
    std::optional<sim::Time> exited_at = {};
    std::deque<std::string> last_lines = {};
    std::optional<sim::Time> lockctl_resumes_at = {};
    bool is_paused = false;
    bool awaits_resume = false;  // The machine has restarted while it is paused.
  };

  void kill(sim::Place place, bool is_fault);
  void launch(sim::Place place, Machine& machine);
  std::optional<sim::Violation> failure_of(sim::Place place, const Machine& machine, sim::Time now);
  sim::Place place_of_check() const;

  boost::asio::io_context& io_;
  sim::RunContext& run_;
  sim::WorkLog& work_;
  const UserProgram& program_;
  const CallRecords& records_;
  CopyChecks& checks_;
  std::string folder_;
  std::map<std::string, std::string> variables_;  // of all machines
  std::map<sim::Place, Machine> machines_;        // those that have not finished
};

}  // namespace real
