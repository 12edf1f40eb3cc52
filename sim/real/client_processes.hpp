// Starts a real lockctl for each call of a command line, and observes its work and its exit. The calls of
// a line with `acquire` or `release` are children of one real shell.
//
// The work is a fixed shell script that reports through a FIFO, because `once` replays its output.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/real/call_records.hpp"
#include "sim/real/network.hpp"
#include "sim/real/process.hpp"
#include "sim/real/process_clock.hpp"
#include "sim/real/shell_process.hpp"
#include "sim/real/wall_alignment.hpp"
#include "sim/workloads/scripts/caller.hpp"
#include "sim/world/cluster/run_context.hpp"

namespace real {

class ClientProcesses : public sim::ShellStarter {
 public:
  // `lockctl` is a path, and `folder` gets a home directory and a log for each client. `now` reads the real
  // clock. Throws if the machine refuses a file.
  ClientProcesses(boost::asio::io_context& io, sim::RunContext& run, const Network& network,
                  const CallRecords& records, std::string lockctl, std::string folder,
                  std::function<Time()> now);
  ~ClientProcesses() override;

  void set_alignment(WallAlignment alignment) { alignment_ = std::move(alignment); }
  std::unique_ptr<sim::ScriptShell> start_shell(sim::Agent& agent, const sim::Script& script) override;
  // Handles EventKind::client_wake without an actor.
  void handle_news();

  std::optional<Place> owner_of_socket(std::uint64_t inode) const;
  // Call it before the agent crashes.
  void crash(Place place);
  void crash_all();
  // Only a test build of lockctl follows it.
  void set_wall_offset(Place place, sim::Duration offset);
  void set_paused(Place place, bool is_paused);

 private:
  struct Fifo;
  class Shell;
  struct Call {
    sim::Agent& agent;
    const sim::ScriptCall& script;
    sim::CallObserver& observer;
    std::unique_ptr<Process> process = {};  // null if the script's shell runs it
    std::optional<int> code = {};
    sim::CallObserver::Start grant = {};  // of `acquire`
    bool is_over = false;                 // All reports of its work have been handled.

    void on_output(const std::string& line);
  };

  std::string home_of(Place place) const;
  std::vector<std::string> command_of(Place place, const sim::ScriptShell::Request& request) const;
  std::map<std::string, std::string> variables_of(Place place) const;
  void announce_news();
  void await_reports();
  void on_report(const std::string& line);
  void on_work_start(Call& call, std::istream& fields);

  boost::asio::io_context& io_;
  sim::RunContext& run_;
  const CallRecords& records_;
  std::string lockctl_, folder_, endpoints_;
  std::function<Time()> now_;
  WallAlignment alignment_;
  std::unique_ptr<Fifo> reports_;
  bool is_awaiting_ = false;
  std::string unread_;
  std::map<std::uint64_t, std::weak_ptr<Call>> calls_;  // Each belongs to its coroutine.
  std::uint64_t last_call_ = 0;
  std::uint64_t last_shell_ = 0;
  std::vector<std::weak_ptr<sim::Agent*>> ended_shells_;  // their agents, until they are woken
  std::set<Place> used_;
  std::map<Place, Skew> clocks_;
};

}  // namespace real
