#include "core/host/replicas/backlogs.hpp"

#include <algorithm>

namespace host {
namespace {

// A lost packet stalls a slow link for longer. After this time the link counts as broken.
constexpr base::Duration kBacklogGapMax = std::chrono::seconds(2);

}  // namespace

void Backlogs::on_bytes(base::Instant now, base::NodeId from, bool is_partial) {
  Link& link = links_.try_emplace(from, Link{now}).first->second;
  const auto passed = now - link.last_bytes;
  link.busy = std::clamp(link.busy + (link.is_partial ? passed : -passed), base::Duration::zero(),
                         std::max(interval_, kBacklogGapMax));
  link.last_bytes = now;
  link.is_partial = is_partial;
  if (!is_partial && link.busy == base::Duration::zero()) links_.erase(from);
}

base::Instant Backlogs::due_at(const Link& link) const {
  const auto at = std::max(link.next_report, link.last_bytes + (interval_ - link.busy));
  return link.is_partial && at < link.last_bytes + std::min(gap_ + link.busy, std::max(gap_, kBacklogGapMax))
             ? at
             : base::kNever;
}

std::vector<base::NodeId> Backlogs::take_due(base::Instant now) {
  std::vector<base::NodeId> peers;
  for (auto& [peer, link] : links_) {
    if (now < due_at(link)) continue;
    link.next_report = now + interval_;
    peers.push_back(peer);
  }
  return peers;
}

void Backlogs::on_notice(base::Instant now, base::NodeId from) {
  notices_[from] = {now + kBacklogGapMax, now + interval_};
}

std::vector<base::NodeId> Backlogs::take_noticed(base::Instant now) {
  std::erase_if(notices_, [&](const auto& each) { return each.second.valid_until <= now; });
  std::vector<base::NodeId> peers;
  for (auto& [peer, notice] : notices_) {
    if (now < notice.next_report) continue;
    notice.next_report = now + interval_;
    peers.push_back(peer);
  }
  return peers;
}

base::Instant Backlogs::wake_at() const {
  auto at = base::kNever;
  for (const auto& [peer, notice] : notices_) at = std::min(at, notice.next_report);
  for (const auto& [peer, link] : links_) at = std::min(at, due_at(link));
  return at;
}

}  // namespace host
