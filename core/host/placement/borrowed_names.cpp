#include "core/host/placement/borrowed_names.hpp"

#include <utility>

namespace host {

// A name returns at the second scan that finds it, so that names that are used together do not move for every
// request.
void BorrowedNames::give_back(Round& round) {
  const auto& directory = round.map.directory;
  // Under a manual policy, a move must be needed: requests are refused once the map is full.
  if (round.now < next_scan_ ||
      (round.map.placement_policy.is_manual && directory.bytes() < round.tuning.directory_bytes / 2))
    return;
  next_scan_ = round.now + round.tuning.return_names_after;
  std::map<std::pair<GroupId, GroupId>, std::vector<std::string>> returning;
  for (const auto& [name, from] : std::exchange(seen_, {})) {
    const GroupId to = directory.at(lock::only(name).end);
    if (directory.at(name) == from && to != from) returning[{from, to}].push_back(name);
  }
  for (const auto& [groups, names] : returning) {
    if (!round.is_ready(groups.first) || !round.is_ready(groups.second)) continue;
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (i % lock::Tuning{}.move_names == 0) {
        const lock::MoveNames move{.names = lock::only(names[i]), .to = groups.second, .idle_only = true};
        round.decisions.push_back({groups.first, move, {}});
      } else {
        base::get<lock::MoveNames>(round.decisions.back().action).also.push_back(names[i]);
      }
    }
  }
  const auto& pieces = directory.pieces();
  auto piece = pieces.lower_bound(std::exchange(cursor_, {}));
  for (; piece != pieces.end() && seen_.size() < round.tuning.returned_names; ++piece) {
    const auto& [name, arrival] = *piece;
    const auto next = std::next(piece);
    if (next != pieces.end() && next->first == lock::only(name).end && lock::check_name(name))
      seen_.emplace(name, arrival.group);
  }
  if (piece != pieces.end()) cursor_ = piece->first;
}

}  // namespace host
