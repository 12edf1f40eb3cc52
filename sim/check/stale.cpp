#include "sim/check/stale.hpp"

#include <algorithm>

#include "sim/check/member_gaps.hpp"
#include "sim/check/models/possible_states.hpp"

namespace check {

std::optional<std::string> judge_stale_reads(const History& recorded, const History& reads) {
  const History history = with_member_gaps_filled(recorded, reads);
  std::map<std::string, PossibleStates> by_name;
  for (const auto& operation : history) by_name[operation.key].learn(operation);
  const auto ends = PossibleStates::ends_of(history);
  for (auto& [key, possible] : by_name) possible.finalize(ends);
  for (const auto& read : reads) {
    const auto* seen = outcome<StatusSeen>(read);
    if (!seen) continue;
    const auto& possible = by_name[read.key];
    if (possible.moment_of(*seen, *read.end)) continue;
    const char* why = "that state never existed";
    if (seen->record && !possible.explains(*seen->record, *read.end)) {
      why = "that record had not been written yet";
    } else if (!std::ranges::all_of(seen->holders,
                                    [&](Token t) { return possible.explains(t, *read.end); })) {
      why = "that hold had not been granted yet";
    }
    return "client " + std::to_string(read.client) + " got " + describe(read.ret) + " for " + read.key +
           " from a stale read, but " + why;
  }
  return std::nullopt;
}

}  // namespace check
