#include "core/startup/list_watch.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/node/writes/epoch.hpp"

namespace startup {

namespace {

using Severity = peers::Transport::Severity;

constexpr base::Duration kListPollInterval = std::chrono::seconds(1);
constexpr base::Duration kListPollTimeout = std::chrono::seconds(2);
// A rival that only restarts replies again within this time.
constexpr base::Duration kRivalRememberedFor = std::chrono::seconds(10);

}  // namespace

ListWatch::ListWatch(peers::Transport& transport, host::Host& host, peers::Peers& peers, Settings settings)
    : transport_(transport),
      host_(host),
      peers_(peers),
      settings_(std::move(settings)),
      timer_(transport.loop().make_timer()) {
  if (const auto own = own_view(); own.is_single() && !addresses_to_poll(settings_, own).empty())
    host_.set_list_findings({"the listed servers are being checked"});
  poll();
}

OwnView ListWatch::own_view() const {
  const auto& config = host_.config();
  OwnView own{config.cluster, config.raft.self, config.process, host_.node().raft().configuration()};
  // Only a restore or a recovery begins a log this high.
  own.is_restored = host_.node().raft().log().snapshot().at.index.value >= node::first_index_of(0, 1);
  for (const auto& member : own.configuration.members) {
    if (host_.is_connected(member.id)) own.connected.insert(member.id);
  }
  own.unknown_members = peers_.unknown_members();
  own.last_index = host_.node().raft().log().last_index().value;
  return own;
}

void ListWatch::poll() {
  poll_ = std::make_unique<HealthPoll>(
      transport_, addresses_to_poll(settings_, own_view()), kListPollTimeout,
      [this](const auto& answers) { on_answers(answers); },
      [this](const Answer& answer) { on_answer(answer); });
}

// This does not wait for the end of the poll, because the old servers could elect a leader meanwhile. A
// successor that falls silent still has its holders, so only another reply from its address clears it.
void ListWatch::on_answer(const Answer& answer) {
  if (!answer.health) return;
  auto description = describe_successor(own_view(), answer);
  if (description.empty()) return void(successors_.erase(answer.address));
  successors_[answer.address] = std::move(description);
  update_suspension();
  host_.set_list_findings(reported_);
}

// The view is taken after the poll, so it is at least as new as every answer.
void ListWatch::on_answers(const std::vector<Answer>& answers) {
  const auto own = own_view();
  if (const auto why = why_outdated(settings_, own, answers); !why.empty()) {
    transport_.log(Severity::error, why);
    return host_.set_outdated();
  }
  timer_->start(kListPollInterval, [this] { poll(); });
  // Two members that have swapped addresses would otherwise each dial only themselves.
  for (const auto& answer : answers) {
    if (const auto member = moved_member(own, answer)) peers_.look_for(*member, answer.address);
    if (answer.address == settings_.self && answer.health && answer.health->process == own.process)
      settings_.must_check_self = false;
  }
  std::erase_if(successors_, [&](const auto& successor) {
    return std::ranges::count(answers, successor.first, &Answer::address) == 0 ||
           std::ranges::count(own.configuration.members, successor.first, &raft::Member::address) == 0;
  });
  update_rivals(own, answers);
  update_suspension();
  update_differences(own, answers);
  host_.set_list_findings(reported_);
}

void ListWatch::update_rivals(const OwnView& own, const std::vector<Answer>& answers) {
  const auto now = transport_.loop().now();
  auto before = std::exchange(rivals_, {});
  for (const auto& answer : answers) {
    if (auto description = describe_rival(settings_, own, answer); !description.empty()) {
      rivals_[answer.address] = {std::move(description), now};
    } else if (auto known = before.extract(answer.address);
               known && own.is_single() && !answer.health &&
               now - known.mapped().replied < kRivalRememberedFor) {
      rivals_.insert(std::move(known));
    }
  }
}

void ListWatch::update_suspension() {
  const auto suspension = !successors_.empty() ? successors_.begin()->second
                          : !rivals_.empty()   ? rivals_.begin()->second.description
                                               : std::string();
  if (std::exchange(reported_.suspension, suspension) == suspension) return;
  if (suspension.empty())
    return transport_.log(Severity::event, "no other server conflicts any more; granting again");
  transport_.log(Severity::error, "granting nothing new: " + suspension);
}

// A server that is catching up passes through old configurations, and a membership change passes through
// intermediate ones. So a difference counts once two polls in a row have found it.
void ListWatch::update_differences(const OwnView& own, const std::vector<Answer>& answers) {
  const auto& node = host_.node();
  if (own.configuration.members.empty() || (node.raft().leader() && !node.catch_up().is_caught_up())) return;
  auto lines = find_differences(settings_, own, answers);
  const auto earlier = std::exchange(seen_, lines);
  std::erase_if(lines, [&](const std::string& line) { return std::ranges::count(earlier, line) == 0; });
  for (const auto& line : lines) {
    if (std::ranges::count(reported_.differences, line) == 0) transport_.log(Severity::error, line);
  }
  if (seen_.empty() && !reported_.differences.empty())
    transport_.log(Severity::event, settings_.flag + " matches the cluster again");
  reported_.differences = std::move(lines);
}

}  // namespace startup
