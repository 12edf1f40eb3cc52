#include "cli/lockctl/script/entry_origin.hpp"

#include <algorithm>
#include <fstream>
#include <sys/stat.h>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "core/base/bytes.hpp"
#include "core/holder/stored_origin.hpp"

namespace lockctl {
namespace {

holder::StoredOrigin::Process to_stored(const cli::Process& process) {
  return {static_cast<std::uint64_t>(process.pid), process.started};
}

cli::Process from_stored(const holder::StoredOrigin::Process& process) {
  return {.pid = static_cast<pid_t>(process.pid), .started = process.started};
}

}  // namespace

// Containers share the boot id, while their processes may have equal pids.
std::uint64_t this_machine() {
  static const auto machine = []() -> std::uint64_t {
    std::string boot;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
    struct stat pids {};
    if (boot.empty() || ::stat("/proc/self/ns/pid", &pids) != 0) return 0;
    return std::uint64_t{base::crc32c(boot)} << 32 ^ pids.st_ino;
  }();
  return machine;
}

std::optional<EntryOrigin> EntryOrigin::decode(std::string_view bytes) {
  const auto stored = holder::StoredOrigin::decode(bytes);
  if (!stored || stored->machine == 0 || stored->machine != this_machine()) return std::nullopt;
  EntryOrigin origin{from_stored(stored->acquirer), {}, {}, stored->unit};
  for (const auto& shell : stored->shells) origin.shells.push_back(from_stored(shell));
  if (stored->watched) origin.watched = from_stored(*stored->watched);
  return origin;
}

std::string EntryOrigin::encode(lock::Millis lease) const {
  holder::StoredOrigin stored{.machine = this_machine(), .acquirer = to_stored(acquirer), .unit = unit};
  for (const auto& shell : shells) stored.shells.push_back(to_stored(shell));
  if (watched) stored.watched = to_stored(*watched);
  return stored.encode(lease);
}

std::optional<cli::Process> EntryOrigin::owner() const {
  const auto living = std::ranges::find_if_not(shells, has_exited);
  return living == shells.end() ? std::nullopt : cli::find_process(living->pid);
}

std::optional<cli::Process> EntryOrigin::owner_for(const std::vector<cli::Process>& lineage) const {
  const auto found = owner();
  return found && (unit == 0 || unit_below(*found, lineage) == unit) ? found : std::nullopt;
}

}  // namespace lockctl
