#include "core/node/step/context.hpp"

#include <algorithm>

#include "core/api/memory.hpp"

namespace node {
namespace {

raft::Config raft_config_of(const Config& config) {
  auto raft = config.raft;
  raft.level_min = config.level_min;
  return raft;
}

}  // namespace

Context::Context(Config config, raft::Recovered log, lock::Machine machine, Instant now)
    : config_(std::move(config)),
      raft_(raft_config_of(config_), std::move(log), now),
      machine_(std::move(machine)),
      applied_(raft_.log().snapshot().at.index) {}

void Context::begin_step(Instant now) {
  now_ = now;
  raft_.observe(now);
  reply_budget_.begin_step();
}

base::LogTime Context::read_time() const {
  if (raft_.is_leader()) return raft_.log_time();
  // This estimate serves until a leader has reported its clock. It errs by the time that an entry takes to
  // arrive.
  const auto since = std::chrono::floor<std::chrono::milliseconds>(now_ - last_stamp_seen_);
  const auto estimate = last_stamp_ + std::max(since, std::chrono::milliseconds(0));
  return std::max(machine_.stamp(), raft_.log_time_at_most(now_).value_or(estimate));
}

void Context::respond(Ticket ticket, lock::Reply reply) {
  if (!ticket || take_abandoned(ticket)) return;
  ++counters_.replies;
  effects_.responses.emplace_back(ticket, std::move(reply));
}

void Context::respond_to_query(Ticket ticket, const lock::Identity& by, lock::Reply reply) {
  reply_budget_.charge(by, lock::memory_of(reply));
  respond(ticket, std::move(reply));
}

lock::NotLeader Context::redirection() {
  ++counters_.redirections;
  const auto leader = raft_.is_in_touch(now_) ? raft_.leader() : std::nullopt;
  const auto* member = leader ? raft_.configuration().find(*leader) : nullptr;
  return {member && *leader != raft_.self() ? member->address : std::string()};
}

lock::Applied Context::apply(const raft::Entry& entry, const lock::CommandRefs& commands) {
  applied_ = entry.at.index;
  ++counters_.entries_applied;
  counters_.commands_applied += commands.size();
  auto result = machine_.apply_in_place(entry.stamp, commands);
  wanted_holds_.note(machine_, result);
  for (const auto held : result.hold_times) {
    if (raft_.is_leader() && entry.at.term == raft_.term())
      counters_.hold_ms.add(static_cast<std::uint64_t>(std::max(held, lock::Millis(0)).count()));
  }
  return result;
}

void Context::finish_applying() {
  if (std::exchange(last_stamp_, machine_.stamp()) != machine_.stamp()) last_stamp_seen_ = now_;
}

void Context::install(raft::Index at, lock::Machine machine) {
  discard(std::exchange(machine_, std::move(machine)));
  applied_ = at;
}

void Context::halt() {
  is_halted_ = true;
  raft_.abstain();
}

void Context::free_discarded() {
  if (!discarded_.empty() && discarded_.back().shed(tuning().elements_freed_per_step)) discarded_.pop_back();
}

}  // namespace node
