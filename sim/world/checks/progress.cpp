#include "sim/world/checks/progress.hpp"

#include <algorithm>

namespace sim {

namespace {

// Between two looks it may have been right.
constexpr unsigned kLooksAtLeast = 8;

Violation complaint(const Agent& agent, const std::string& what) {
  return {"progress", agent.name() + " " + what + "; it reaches a majority that works undisturbed", {}};
}

std::string ms_since(Time since, Time now) {
  return std::to_string((now - since).count() / 1'000'000) + "ms";
}

}  // namespace

Violation Progress::unanswered(const Agent& agent, const Agent::Unanswered& asked, Time now) {
  return complaint(agent, "has had no answer for " + ms_since(asked.since, now) + ", and waits for one to " +
                              asked.what + ", which depends on no other client");
}

std::optional<Violation> Progress::follow(const Agent& agent, const std::vector<std::string>& wrongs,
                                          Time now) {
  std::map<std::string, Wrong> still;
  auto& known = lasting_[agent.place()];
  for (const auto& what : wrongs) {
    const auto at = known.find(what);
    auto& wrong = still[what];
    wrong = at == known.end() ? Wrong{now} : at->second;
    if (++wrong.looks >= kLooksAtLeast && now - wrong.since >= patience_)
      return complaint(agent, what + " for " + ms_since(wrong.since, now));
  }
  known = std::move(still);
  return std::nullopt;
}

std::optional<Violation> Progress::follow_log(Time now, raft::Index committed,
                                              const std::map<std::string, raft::Index>& applied) {
  if (peace_.core.empty()) return std::nullopt;
  if (!mark_) mark_ = Mark{now, committed};
  const auto behind =
      std::ranges::find_if(applied, [&](const auto& server) { return server.second < mark_->committed; });
  if (behind == applied.end()) {
    mark_ = Mark{now, committed};
  } else if (now - mark_->since >= patience_) {
    return Violation{"progress",
                     behind->first + " has applied " + std::to_string(behind->second.value) + " of the " +
                         std::to_string(mark_->committed.value) + " entries that were committed " +
                         ms_since(mark_->since, now) + " ago; it reaches a majority that works undisturbed",
                     {}};
  }
  return std::nullopt;
}

}  // namespace sim
