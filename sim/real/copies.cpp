#include "sim/real/copies.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <utility>

#include "core/holder/exit_code.hpp"
#include "net/relay/socket_owners.hpp"
#include "sim/real/copy_clients.hpp"
#include "sim/real/fault_report.hpp"
#include "sim/real/marked_processes.hpp"

namespace real {

Copies::Copies(boost::asio::io_context& io, sim::RunContext& run, sim::WorkLog& work,
               const UserProgram& program, const CallRecords& records, CopyChecks& checks, std::string folder)
    : io_(io),
      run_(run),
      work_(work),
      program_(program),
      records_(records),
      checks_(checks),
      folder_(std::move(folder)) {}

Copies::~Copies() {
  abandon();
}

// That is the operator's machine.
sim::Place Copies::place_of_check() const {
  return run_.scenario.machines() + run_.scenario.clients;
}

void Copies::start(std::map<std::string, std::string> addresses) {
  const auto places = copy_places(run_.scenario);
  variables_ = std::move(addresses);
  // A configuration file may name another cluster.
  variables_["LOCKCTL_CONFIG"] = "none";
  variables_["RAFTSIM_CALLS"] = checks_.log_path();
  variables_["RAFTSIM_COPIES"] = std::to_string(places.size());
  std::filesystem::create_directory(variables_["RAFTSIM_SHARED"] = folder_ + "/shared");
  for (const auto place : places) {
    const auto number = std::to_string(place - run_.scenario.machines() + 1);
    auto& machine = machines_[place] = {places.size() > 1 ? "client " + number : "",
                                        folder_ + "/client" + number,
                                        program_.arguments,
                                        {{"RAFTSIM_CLIENT", number}}};
    launch(place, machine);
  }
}

void Copies::abandon() {
  for (const auto place : unfinished()) kill(place, /*is_fault=*/false);
  machines_.clear();
}

void Copies::start_check() {
  const auto place = place_of_check();
  launch(place, machines_[place] = {"check", folder_ + "/check", {"/bin/sh", "-c", program_.check}});
}

void Copies::launch(sim::Place place, Machine& machine) {
  auto variables = variables_;
  variables.insert(machine.variables.begin(), machine.variables.end());
  variables[kMachineVariable] = machine.mark;
  variables["LOCKD_HISTORY"] = records_.file_of(place);
  if (place != place_of_check()) work_.begin(place, run_.queue.now());
  const auto prefix = machine.name.empty() ? "" : machine.name + ": ";
  const auto on_line = [this, prefix, &machine](const std::string& line) {
    constexpr std::size_t kLinesMax = 5, kLineBytesMax = 200;
    if (program_.print) return program_.print(prefix + line);
    machine.last_lines.push_back("it printed: " + line.substr(0, kLineBytesMax));
    if (machine.last_lines.size() > kLinesMax) machine.last_lines.pop_front();
  };
  const Process::Handlers handlers{on_line, [&machine](const Exit& exit) { machine.exit = exit; },
                                   /*ends_with_output=*/false};
  machine.process =
      std::make_unique<Process>(io_, machine.arguments, variables, machine.mark + ".log", handlers);
}

// A copy that has exited just before keeps its result.
void Copies::kill(sim::Place place, bool is_fault) {
  const auto found = machines_.find(place);
  if (found == machines_.end()) return;
  auto& machine = found->second;
  machine.awaits_resume = false;
  if (!machine.process) return;
  const bool has_exited = machine.process->has_exited();
  checks_.update();
  kill_marked(machine.mark);
  if (has_exited) return;
  machine.process.reset();
  if (is_fault) checks_.on_copy_end(place, "has crashed");
}

void Copies::restart(sim::Place place) {
  const auto found = machines_.find(place);
  if (found == machines_.end() || found->second.process) return;
  found->second.awaits_resume = found->second.is_paused;
  if (!found->second.is_paused) launch(place, found->second);
}

// After a pause, the work races with the lockctl that stops it. A test must let the work win that race.
void Copies::set_paused(sim::Place place, bool is_paused) {
  constexpr sim::Duration kHeadStart = std::chrono::milliseconds(200);
  const auto found = machines_.find(place);
  if (found == machines_.end()) return;
  auto& machine = found->second;
  machine.is_paused = is_paused;
  is_paused ? void(stop_marked(machine.mark)) : continue_marked_work(machine.mark);
  machine.lockctl_resumes_at = is_paused ? std::nullopt : std::optional(run_.queue.now() + kHeadStart);
  if (machine.awaits_resume) restart(place);
}

std::optional<sim::Violation> Copies::reap(sim::Time now) {
  constexpr sim::Duration kTimeForLeftovers = std::chrono::seconds(5);
  for (const auto place : unfinished()) {
    auto& machine = machines_.at(place);
    if (machine.lockctl_resumes_at && now >= *machine.lockctl_resumes_at) {
      machine.lockctl_resumes_at.reset();
      continue_marked(machine.mark);
    }
    if (!machine.process || !machine.process->has_exited()) continue;
    if (!machine.exited_at) {
      machine.exited_at = now;
      work_.end(place, run_.queue.now());
      if (place != place_of_check()) checks_.on_copy_end(place, "has exited");
    }
    const auto exited_at = *machine.exited_at;
    if (now < exited_at + kTimeForLeftovers && has_marked(machine.mark)) continue;
    kill_marked(machine.mark);
    machine.process->finish();
    auto failure = failure_of(place, machine, exited_at);
    machines_.erase(place);
    if (failure) return failure;
  }
  return std::nullopt;
}

std::optional<sim::Violation> Copies::failure_of(sim::Place place, const Machine& machine, sim::Time now) {
  constexpr int kNotExecutable = 126, kNotFound = 127;
  const auto& exit = machine.exit.value();
  const bool is_check = place == place_of_check();
  const auto subject = is_check
                           ? "the check `" + program_.check + "`"
                           : machine.arguments.front() + (machine.name.empty() ? "" : " on ") + machine.name;
  const auto ended = subject + " ended with " + exit.text;
  run_.trace.line(now, ended);
  if (exit.code == 0) return std::nullopt;
  sim::Violation violation{
      "program", ended + " at " + rounded_time(now), {machine.last_lines.begin(), machine.last_lines.end()}};
  if (!is_check && exit.code >= holder::kUnknownOutcome && exit.code <= holder::kFailed)
    violation.lines.emplace_back(
        "lockctl uses that code; if a copy may give up during a fault, let it exit with 0");
  if (!is_check && exit.signal == SIGTERM)
    violation.lines.emplace_back(
        "lockctl stops a --while-pid script that loses its lock; to accept that, test "
        "`sh -c './SCRIPT || [ $? = 143 ]'`");
  if (!is_check || (exit.code != kNotExecutable && exit.code != kNotFound)) return violation;
  run_.status.set_inconclusive(ended + ", so it could not be run; correct --check");
  return std::nullopt;
}

std::vector<sim::Place> Copies::unfinished() const {
  std::vector<sim::Place> places;
  places.reserve(machines_.size());
  for (const auto& [place, machine] : machines_) places.push_back(place);
  return places;
}

// The second search reads the environment of every process, which takes longer.
std::optional<sim::Place> Copies::owner_of_socket(std::uint64_t inode) const {
  for (const auto& [place, machine] : machines_) {
    if (machine.process && std::ranges::count(net::sockets_of(machine.process->pid()), inode) > 0)
      return place;
  }
  for (const auto& [place, machine] : machines_) {
    if (machine.process && has_socket(machine.mark, inode)) return place;
  }
  return std::nullopt;
}

}  // namespace real
