#include "cli/lockctl/script/waiting_processes.hpp"

#include "cli/lockctl/process/process_probe.hpp"

namespace lockctl {

std::set<pid_t> waiting_processes(const std::map<pid_t, cli::Process>& work,
                                  const std::vector<pid_t>& waiters) {
  std::set<pid_t> waiting;
  std::vector<pid_t> open;
  for (const pid_t waiter : waiters) {
    if (!work.contains(waiter) || has_exited(work.at(waiter))) continue;
    for (const auto& helper : cli::descendants_of(waiter)) waiting.insert(helper.pid);
    open.push_back(waiter);
  }
  if (open.empty()) return waiting;
  std::multimap<std::uint64_t, pid_t> readers;  // by pipe
  std::map<pid_t, std::uint64_t> outputs;
  for (const auto& [pid, member] : work) {
    const auto pipes = open_pipes_of(pid);
    for (const auto pipe : pipes.read) readers.emplace(pipe, pid);
    if (pipes.standard_output) outputs[pid] = *pipes.standard_output;
  }
  while (!open.empty()) {
    const pid_t pid = open.back();
    open.pop_back();
    if (!work.contains(pid) || !waiting.insert(pid).second) continue;
    open.push_back(work.at(pid).parent);
    if (!outputs.contains(pid)) continue;
    while (const auto reader = readers.extract(outputs.at(pid))) open.push_back(reader.mapped());
  }
  return waiting;
}

}  // namespace lockctl
