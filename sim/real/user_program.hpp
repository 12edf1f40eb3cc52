// The program that the command line of `raftsim run --real` names. It is one of the scenario's clients.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/real/process.hpp"
#include "sim/real/servers.hpp"

namespace real {

struct ProgramAsked {
  std::vector<std::string> words;  // empty if there is no program; the first is a path
  std::function<void(const std::string& line)> print = {};
};

// Gives the program a client, unless the scenario has one that is `external`: the first idle one, or a new
// one.
sim::Scenario with_external_client(sim::Scenario scenario);
std::optional<Place> external_place(const sim::Scenario& scenario);
// Returns true if there is an external client, and no other one does anything.
bool is_program_alone(const sim::Scenario& scenario);

class UserProgram {
 public:
  // Starts it. `folder` gets its log.
  UserProgram(boost::asio::io_context& io, const ProgramAsked& asked, const Servers& servers,
              const std::string& folder);
  ~UserProgram();
  UserProgram(const UserProgram&) = delete;
  UserProgram& operator=(const UserProgram&) = delete;

  // Call it regularly. When the program has exited, this kills the processes that it has left behind.
  const std::optional<Exit>& exit();
  bool has_socket(std::uint64_t inode) const;
  void set_paused(bool is_paused);

 private:
  std::string machine_;
  std::optional<Exit> exit_;
  Process process_;
};

}  // namespace real
