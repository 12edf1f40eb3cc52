#include "sim/real/user_program.hpp"

#include <algorithm>
#include <csignal>
#include <utility>

#include "net/relay/socket_owners.hpp"
#include "sim/real/marked_processes.hpp"

namespace real {
namespace {

std::optional<std::uint32_t> first_client_with(const sim::Scenario& scenario, const std::string& program) {
  for (std::uint32_t client = 1; client <= scenario.clients; ++client) {
    if (scenario.workload_of(client).tuning.program == program) return client;
  }
  return std::nullopt;
}

std::map<std::string, std::string> variables_of_program(const Servers& servers, const std::string& machine) {
  auto variables = servers.client_variables();
  variables[kMachineVariable] = machine;
  // A configuration file may name another cluster.
  variables["LOCKCTL_CONFIG"] = "none";
  return variables;
}

}  // namespace

sim::Scenario with_external_client(sim::Scenario scenario) {
  if (external_place(scenario)) return scenario;
  const auto idle = first_client_with(scenario, "idle");
  sim::Workload external;
  external.clients = {idle ? *idle : ++scenario.clients};
  external.tuning.program = sim::kExternalProgram;
  scenario.workload.push_back(std::move(external));
  return scenario;
}

std::optional<Place> external_place(const sim::Scenario& scenario) {
  const auto client = first_client_with(scenario, sim::kExternalProgram);
  return client ? std::optional(scenario.machines() + *client - 1) : std::nullopt;
}

bool is_program_alone(const sim::Scenario& scenario) {
  const auto is_passive = [](const sim::Workload& load) {
    return load.tuning.program == "idle" || load.tuning.program == sim::kExternalProgram;
  };
  return std::ranges::all_of(scenario.workload, is_passive) && external_place(scenario);
}

UserProgram::UserProgram(boost::asio::io_context& io, const ProgramAsked& asked, const Servers& servers,
                         const std::string& folder)
    : machine_(folder + "/program"),
      process_(io, asked.words, variables_of_program(servers, machine_), machine_ + ".log",
               {asked.print, [this](const Exit& how) { exit_ = how; }, /*ends_with_output=*/false}) {}

UserProgram::~UserProgram() {
  kill_marked(machine_);
}

const std::optional<Exit>& UserProgram::exit() {
  if (process_.has_exited()) {
    kill_marked(machine_);
    process_.finish();
  }
  return exit_;
}

bool UserProgram::has_socket(std::uint64_t inode) const {
  return (!exit_ && std::ranges::count(net::sockets_of(process_.pid()), inode) > 0) ||
         real::has_socket(machine_, inode);
}

void UserProgram::set_paused(bool is_paused) {
  for (const auto process : marked_processes(machine_)) ::kill(process, is_paused ? SIGSTOP : SIGCONT);
}

}  // namespace real
