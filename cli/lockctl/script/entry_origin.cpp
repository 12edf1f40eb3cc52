#include "cli/lockctl/script/entry_origin.hpp"

#include <algorithm>
#include <fstream>
#include <sys/stat.h>
#include <utility>

#include "cli/lockctl/held_work/process_probe.hpp"
#include "cli/lockctl/script/caller.hpp"
#include "core/base/bytes.hpp"
#include "core/client/entry_lease.hpp"

namespace lockctl {
namespace {

constexpr std::uint8_t kFormat = 2;
// With this many, an origin fits lock::kOriginBytesMax.
constexpr std::size_t kShellsMax = 16;

void write_process(base::Encoder& out, const cli::Process& process) {
  out.varint(static_cast<std::uint64_t>(process.pid));
  out.varint(process.started);
}

cli::Process read_process(base::Decoder& in) {
  return {.pid = static_cast<pid_t>(in.varint()), .started = in.varint()};
}

// Returns the origin with its machine. The number before that of the lease is the unit, if there is one.
std::optional<std::pair<EntryOrigin, std::uint64_t>> read_origin(std::string_view bytes) {
  base::Decoder in(bytes);
  if (in.u8() != kFormat) return std::nullopt;
  const auto machine = in.u64_fixed();
  EntryOrigin origin{read_process(in), {}, {}};
  for (auto left = in.count(); left > 0; --left) origin.shells.push_back(read_process(in));
  if (in.boolean()) origin.watched = read_process(in);
  if (const auto number = in.varint(); !in.finished()) {
    origin.unit = number;
    in.varint();
  }
  return in.finished() ? std::optional(std::pair(origin, machine)) : std::nullopt;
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
  const auto read = read_origin(bytes);
  return read && read->second != 0 && read->second == this_machine() ? std::optional(read->first)
                                                                     : std::nullopt;
}

bool EntryOrigin::is_renewed(std::string_view bytes) {
  const auto read = read_origin(bytes);
  return read && read->first.watched;
}

std::string EntryOrigin::encode(lock::Millis lease) const {
  std::string bytes;
  base::Encoder out(bytes);
  out.u8(kFormat);
  out.u64_fixed(this_machine());
  write_process(out, acquirer);
  const auto count = std::min(shells.size(), kShellsMax);
  out.varint(count);
  for (auto at = shells.size() - count; at < shells.size(); ++at) write_process(out, shells[at]);
  out.boolean(watched.has_value());
  if (watched) write_process(out, *watched);
  if (unit != 0) out.varint(unit);
  out.varint(client::lease_mark(lease).value_or(0));
  return bytes;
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
