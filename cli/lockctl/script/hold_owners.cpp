#include "cli/lockctl/script/hold_owners.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <unistd.h>

#include "cli/lockctl/held_work/process_probe.hpp"

namespace lockctl {
namespace {

// Each link costs the lease renewer a socket.
constexpr std::size_t kOwnerLinksMax = 32;

// Returns true if `parent` reads a pipe that its child writes to.
bool captures(const cli::Process& parent, const OpenPipes& child, std::uint64_t pipe) {
  // A read end that both have, such as that of make's jobserver, was only inherited.
  if (child.read.contains(pipe) || !open_pipes_of(parent.pid).read.contains(pipe)) return false;
  if (!is_shell(parent.pid)) return true;
  // A shell also has the read end while it is still starting a pipeline.
  await_idle(parent.pid);
  return open_pipes_of(parent.pid).read.contains(pipe);
}

std::optional<cli::Process> find_reading_child(const cli::Process& parent, std::uint64_t pipe) {
  for (const pid_t child : cli::children_of(parent.pid)) {
    if (open_pipes_of(child).read.contains(pipe)) return cli::find_process(child);
  }
  return std::nullopt;
}

// Appends the process that started this one, through wrappers if `chain` has any.
void append_caller(OwnerChain& chain, const cli::Process& self, const cli::Process& caller) {
  const auto pipes = open_pipes_of(self.pid);
  const auto output = pipes.standard_output;
  if (output && captures(caller, pipes, *output)) return chain.push_back({caller, true});
  // The children of make and xargs are separate jobs.
  if (!is_shell(caller.pid)) return chain.push_back({caller, false});
  // A wrapper changes its signals, and those of its command.
  const auto job = chain.empty() ? job_kind_of(self, caller) : JobKind::unknown;
  if (!output || open_pipes_of(caller.pid).written.contains(*output))
    return chain.push_back({caller, job < JobKind::like_background});
  // This process is a stage of a pipeline.
  if (const auto reader = find_reading_child(caller, *output)) chain.push_back({*reader, true});
  chain.push_back({caller, job == JobKind::foreground});
}

// Appends the ancestors of the last link for as long as output travels up through pipes.
void append_capturers(OwnerChain& chain, std::span<const cli::Process> ancestors) {
  for (const auto& ancestor : ancestors) {
    const auto below = open_pipes_of(chain.back().process.pid);
    // A redirection may have moved the captured output to another descriptor.
    const bool is_owner = std::ranges::any_of(
        below.written, [&](std::uint64_t pipe) { return captures(ancestor, below, pipe); });
    if (!is_owner && !below.standard_output) return;
    chain.push_back({ancestor, is_owner});
  }
}

OwnerChain chain_through(const cli::Process& self, std::span<const cli::Process> ancestors) {
  OwnerChain chain;
  for (; !ancestors.empty(); ancestors = ancestors.subspan(1)) {
    const auto& ancestor = ancestors.front();
    if (is_shell(ancestor.pid) || !wraps(ancestor.pid, self.pid)) {
      append_caller(chain, self, ancestor);
      append_capturers(chain, ancestors.subspan(1));
      break;
    }
    chain.push_back({ancestor, false});
  }
  chain.resize(std::min(chain.size(), kOwnerLinksMax));
  while (!chain.empty() && !chain.back().is_owner) chain.pop_back();
  return chain;
}

}  // namespace

OwnerChain find_owner_chain(pid_t watched) {
  const auto own = lineage_of(::getpid()), its = lineage_of(watched);
  const auto common = std::ranges::find_first_of(own, its, is_same_process);
  if (common == own.begin() || common == own.end()) return {};
  auto chain = chain_through(own.front(), {own.begin() + 1, common + 1});
  if (common->pid == watched) return chain;
  if (chain.empty() || chain.back().process.pid != common->pid) return {};
  for (auto& link : chain) link.is_owner = false;
  chain.back() = {its.front(), true};
  return chain;
}

}  // namespace lockctl
