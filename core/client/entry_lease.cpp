#include "core/client/entry_lease.hpp"

#include <algorithm>

#include "core/base/bytes.hpp"

namespace client {
namespace {

constexpr std::uint64_t kMarkBit = std::uint64_t{1} << 63;
constexpr std::size_t kMarkBytes = 10;

}  // namespace

std::optional<std::uint64_t> lease_mark(lock::Millis lease) {
  if (lease <= kDefaultLease) return std::nullopt;
  return kMarkBit | static_cast<std::uint64_t>(lease.count());
}

// Its first byte has the highest bit set, so it is not the format byte of lockctl's origins.
std::string origin_with_lease(lock::Millis lease) {
  std::string origin;
  if (const auto mark = lease_mark(lease)) base::Encoder(origin).varint(*mark);
  return origin;
}

lock::Millis lease_to_renew(const lock::EntryList& list) {
  auto longest = kDefaultLease;
  for (const auto& entry : list.entries) {
    if (entry.origin.size() < kMarkBytes) continue;
    base::Decoder in(std::string_view(entry.origin).substr(entry.origin.size() - kMarkBytes));
    const auto mark = in.varint();
    if (in.finished() && mark >= kMarkBit)
      longest = std::max(longest, lock::Millis(static_cast<std::int64_t>(mark - kMarkBit)));
  }
  return longest;
}

std::optional<lock::Millis> lease_to_renew(const Outcome& outcome) {
  const auto* reply = base::get_if<lock::Reply>(&outcome);
  if (const auto* list = base::get_if<lock::EntryList>(reply)) return lease_to_renew(*list);
  return base::get_if<lock::NotHeld>(reply) != nullptr ? std::optional(kDefaultLease) : std::nullopt;
}

}  // namespace client
