#include "core/host/replicas/replica.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/wire/frame.hpp"
#include "core/wire/peer/codec.hpp"
#include "core/wire/peer/relay.hpp"

namespace host {
namespace {

// A scan visits every lock, so the interval grows with their number.
constexpr base::Duration kWaitScanInterval = std::chrono::milliseconds(500);
// A command takes about this much of a log entry.
constexpr std::size_t kCommandBytes = 64;
// The memory of a larger burst of inputs is freed.
constexpr std::size_t kInputsKept = 512;
// A replica that is stepping on another loop reports a summary of this age.
constexpr base::Duration kSummaryInterval = std::chrono::milliseconds(250);

std::uint64_t used_percent_of(const lock::Machine& machine) {
  const auto percent = [](std::uint64_t used, std::uint64_t limit) {
    return used == 0 ? 0 : (100 * used - 1) / std::max<std::uint64_t>(limit, 1) + 1;
  };
  const auto& limits = machine.limits();
  const auto& state = machine.state();
  return std::max({percent(machine.locks().size(), limits.locks),
                   percent(machine.records().size() + machine.keys().size(), limits.records),
                   percent(state.records.bytes() + state.keys.bytes(), limits.record_bytes),
                   percent(machine.jobs().size(), limits.tuning.jobs)});
}

// Returns the parts of a report that come from the state machine.
wire::GroupReport summary_of(const lock::Machine& machine) {
  const auto& records = machine.records();
  const auto& keys = machine.keys();
  wire::GroupReport summary{.group = {}, .names = machine.locks().size() + records.size() + keys.size()};
  summary.used_percent = used_percent_of(machine);
  if (keys.size() > records.size()) summary.middle = lock::scoped(keys.near_middle()->first);
  if (keys.size() <= records.size() && !records.empty()) summary.middle = records.near_middle()->first;
  if (machine.placement() == nullptr) return summary;
  summary.usage_elsewhere = machine.placement()->usage_elsewhere;
  std::size_t index = 0;
  for (const auto& [pattern, quota] : machine.policy().state().quotas) {
    if (quota.is_cluster_wide) summary.usage[pattern] = machine.state().usage(index);
    ++index;
  }
  return summary;
}

}  // namespace

Replica::Replica(const node::Config& config, const Tuning& tuning, node::Recovered recovered, Instant now)
    : group_(config.group),
      id_(config.raft.self),
      newest_level_(config.newest_level),
      tuning_(tuning),
      node_(config, std::move(recovered), now),
      now_(now),
      load_(now, tuning.load_samples) {
  update_status();
}

void Replica::enqueue(node::Input&& input) {
  const auto* submitted = base::get_if<node::SlotPtr>(&input);
  if (submitted != nullptr && status_.is_leader) load_.count((*submitted)->request);
  inputs_.push_back(std::move(input));
}

void Replica::drop_abandonment(node::Ticket ticket) {
  std::erase_if(inputs_, [&](const node::Input& input) {
    const auto* abandoned = base::get_if<node::Abandoned>(&input);
    return abandoned != nullptr && abandoned->ticket == ticket;
  });
}

// A node that wants to step again at once has a backlog, or a snapshot to write. Unapplied entries count only
// after an input from the disk or another server, because requests alone commit none of them.
bool Replica::has_work(std::size_t commands) const {
  if (wake_at_ <= now_) return true;
  std::size_t work = inputs_.size();
  const auto is_request = [](const node::Input& input) {
    return base::holds_alternative<node::SlotPtr>(input);
  };
  if (std::ranges::all_of(inputs_, is_request)) return work >= commands;
  const auto& log = node_.raft().log();
  for (auto at = node_.applied(); work < commands && at < log.last_index(); at = at.next()) {
    const auto* command = base::get_if<raft::Command>(&log.at(at.next()).payload);
    work += 1 + (command == nullptr ? 0 : command->bytes.size() / kCommandBytes);
  }
  return work >= commands;
}

void Replica::begin_step(Instant now, bool notes_events) {
  CHECK(!is_stepping_);
  is_stepping_ = true;
  now_ = now;
  if (now >= wake_at_) inputs_.emplace_back(node::TimerFired{});
  std::swap(taken_, inputs_);
  node_.note_events(notes_events);
}

void Replica::step() {
  step_.effects = node_.step(now_, taken_);
  taken_.clear();
  if (taken_.capacity() > kInputsKept) taken_.shrink_to_fit();
  step_.frames.reserve(step_.effects.sends.size());
  for (const auto& [to, message] : std::exchange(step_.effects.sends, {})) {
    const auto level = std::min(node_.raft().known_level(to), newest_level_);
    auto payload = wire::encode(message, level);
    if (group_) payload = wire::in_group({group_, id_, to, payload});
    const NodeId server = lock::server_of(group_, to);
    if (payload.size() <= wire::kMessageBytesMax) {
      const auto type = group_ ? wire::FrameType::group : wire::FrameType::peer;
      step_.frames.push_back({server, wire::encode_frame(type, payload, level, tuning_.fragment_bytes)});
    } else if (too_large_for_.insert(server).second) {
      step_.effects.notes.push_back(node::MessageTooLarge{server, payload.size(), wire::kMessageBytesMax});
    }
  }
}

Replica::Step Replica::finish_step() {
  CHECK(is_stepping_);
  is_stepping_ = false;
  wake_at_ = step_.effects.wake_at;
  if (const auto& members = step_.effects.members) {
    peers_.clear();
    for (const auto& member : members->members) {
      if (member.id != id_) peers_.push_back(member.id);
    }
  }
  update_status();
  return std::exchange(step_, {});
}

void Replica::update_status() {
  const auto& raft = node_.raft();
  const auto leader = raft.leader();
  status_ = {leader ? std::optional(lock::server_of(group_, *leader)) : std::nullopt,
             raft.is_leader(),
             raft.transfer_target() || raft.awaits_first_answers(now_),
             raft.configuration().find(id_) != nullptr,
             raft.rests(),
             raft.configuration().voters(),
             node_.placed(),
             node_.catch_up().is_caught_up(),
             node_.catch_up().is_lagging(),
             node_.catch_up().is_settled_voter()};
  const auto& machine = node_.machine();
  if (status_.is_leader && now_ >= next_summary_) {
    summary_ = summary_of(machine);
    next_summary_ = now_ + kSummaryInterval;
  }
  if (!status_.is_leader || !machine.shards().has_other_groups() || machine.state().locks.waiters() == 0) {
    waiters_.clear();
    waits_ = {};
  } else if (now_ >= next_wait_scan_) {
    waits_ = waits_in(machine, waiters_, tuning_.reported_waits);
    next_wait_scan_ =
        now_ + kWaitScanInterval * (1 + machine.locks().size() / tuning_.locks_per_scan_interval);
  }
}

void Replica::add_to(wire::Report& report, Instant now) {
  const auto& [rate, split_point, key_split_point] = load_.measure(now);
  if (!is_stepping_) summary_ = summary_of(node_.machine());
  auto& row = report.groups.emplace_back(summary_);
  row.group = group_;
  row.placed = status_.placed;
  row.rate = rate;
  row.split_point = split_point;
  row.key_split_point = key_split_point;
}

}  // namespace host
