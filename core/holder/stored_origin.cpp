#include "core/holder/stored_origin.hpp"

#include <algorithm>

#include "core/base/bytes.hpp"
#include "core/client/entry_lease.hpp"

namespace holder {
namespace {

constexpr std::uint8_t kOriginFormat = 2;
// With this many, an origin fits lock::kOriginBytesMax.
constexpr std::size_t kOriginShellsMax = 16;

void write_process(base::Encoder& out, const StoredOrigin::Process& process) {
  out.varint(process.pid);
  out.varint(process.started);
}

StoredOrigin::Process read_process(base::Decoder& in) {
  return {.pid = in.varint(), .started = in.varint()};
}

}  // namespace

// The number before that of the lease is the unit, if there is one.
std::optional<StoredOrigin> StoredOrigin::decode(std::string_view bytes) {
  base::Decoder in(bytes);
  if (in.u8() != kOriginFormat) return std::nullopt;
  StoredOrigin origin{.machine = in.u64_fixed(), .acquirer = read_process(in)};
  for (auto left = in.count(); left > 0; --left) origin.shells.push_back(read_process(in));
  if (in.boolean()) origin.watched = read_process(in);
  if (const auto number = in.varint(); !in.finished()) {
    origin.unit = number;
    in.varint();
  }
  return in.finished() ? std::optional(origin) : std::nullopt;
}

bool StoredOrigin::is_renewed(std::string_view bytes) {
  const auto origin = decode(bytes);
  return origin && origin->watched;
}

std::string StoredOrigin::encode(lock::Millis lease) const {
  std::string bytes;
  base::Encoder out(bytes);
  out.u8(kOriginFormat);
  out.u64_fixed(machine);
  write_process(out, acquirer);
  const auto count = std::min(shells.size(), kOriginShellsMax);
  out.varint(count);
  for (auto at = shells.size() - count; at < shells.size(); ++at) write_process(out, shells[at]);
  out.boolean(watched.has_value());
  if (watched) write_process(out, *watched);
  if (unit != 0) out.varint(unit);
  out.varint(client::lease_mark(lease).value_or(0));
  return bytes;
}

}  // namespace holder
