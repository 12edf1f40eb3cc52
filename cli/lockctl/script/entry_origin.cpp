#include "cli/lockctl/script/entry_origin.hpp"

#include <algorithm>
#include <fstream>
#include <sys/stat.h>

#include "cli/lockctl/process/process_probe.hpp"
#include "core/base/bytes.hpp"
#include "core/client/entry_lease.hpp"

namespace lockctl {
namespace {

constexpr std::uint8_t kFormat = 2;
// With this many, an origin fits lock::kOriginBytesMax.
constexpr std::size_t kShellsMax = 16;

// Returns 0 if the machine is not known. Containers share the boot id, while their processes may have equal
// pids.
std::uint64_t this_machine() {
  std::string boot;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
  struct stat pids {};
  if (boot.empty() || ::stat("/proc/self/ns/pid", &pids) != 0) return 0;
  return std::uint64_t{base::crc32c(boot)} << 32 ^ pids.st_ino;
}

void write_process(base::Encoder& out, const cli::Process& process) {
  out.varint(static_cast<std::uint64_t>(process.pid));
  out.varint(process.started);
}

cli::Process read_process(base::Decoder& in) {
  return {.pid = static_cast<pid_t>(in.varint()), .started = in.varint()};
}

}  // namespace

std::optional<EntryOrigin> EntryOrigin::decode(std::string_view bytes) {
  static const auto machine = this_machine();
  base::Decoder in(bytes);
  if (in.u8() != kFormat || in.u64_fixed() != machine || machine == 0) return std::nullopt;
  EntryOrigin origin{read_process(in), {}, {}};
  for (auto left = in.count(); left > 0; --left) origin.shells.push_back(read_process(in));
  if (in.boolean()) origin.watched = read_process(in);
  in.varint();
  return in.finished() ? std::optional(origin) : std::nullopt;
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
  out.varint(client::lease_mark(lease).value_or(0));
  return bytes;
}

std::optional<cli::Process> EntryOrigin::owner() const {
  const auto living = std::ranges::find_if_not(shells, has_exited);
  return living == shells.end() ? std::nullopt : cli::find_process(living->pid);
}

}  // namespace lockctl
