#include "core/node/reads/reads.hpp"

#include <utility>

#include "core/base/check.hpp"
#include "core/base/overload.hpp"
#include "core/node/reads/queries.hpp"

namespace node {
namespace {

// This interval applies until a leader has reported its clock.
constexpr base::Duration kClockRetryInterval = std::chrono::seconds(1);

bool is_backup(const Reads::Read& read) {
  return base::holds_alternative<lock::Query>(read.query) &&
         base::holds_alternative<lock::GetBackup>(base::get<lock::Query>(read.query));
}

// No other server can have committed anything without the only voter.
bool has_all_commits(const Context& context) {
  const auto& raft = context.raft();
  const auto& members = raft.configuration();
  return raft.is_leader() && !members.is_joint() && members.voters() == 1 && members.is_voter(raft.self()) &&
         context.is_current();
}

}  // namespace

void Reads::start() {
  auto& raft = context_.raft();
  auto& counters = context_.counters();
  // No later query may see a hold that the stamp of a proposed entry has already expired.
  const auto deadline = raft.is_leader() ? context_.machine().next_deadline() : std::nullopt;
  const bool awaits_expiry = deadline && *deadline <= raft.log().last_stamp();
  raft.read_behind(awaits_expiry ? raft.log().last_index() : raft::Index(0));
  for (auto& [consistency, reads] : std::exchange(added_, {})) {
    // A backup needs only what was acknowledged, and on a full disk that entry is never committed.
    if (awaits_expiry && consistency != lock::Consistency::stale && has_all_commits(context_)) {
      counters.queries_linearizable += std::erase_if(reads, [&](const Read& read) {
        if (is_backup(read)) serve(read, true);
        return is_backup(read);
      });
      if (reads.empty()) continue;
    }
    if (consistency == lock::Consistency::stale) {
      counters.queries_stale += reads.size();
      for (const auto& read : reads) serve(read, false);
    } else if (!raft.leader() || context_.is_halted()) {
      redirect(reads);
    } else {
      const bool lease = consistency == lock::Consistency::lease;
      (lease ? counters.queries_lease : counters.queries_linearizable) += reads.size();
      const auto id = raft.read(context_.now(), lease ? raft::ReadBy::lease : raft::ReadBy::round);
      unconfirmed_[id] = std::move(reads);
      last_read_ = {raft.term(), context_.now()};
    }
  }
  read_log_clock();
}

// A follower keeps its reading fresh in advance: stale queries and ended waits count their times from it.
void Reads::read_log_clock() {
  auto& raft = context_.raft();
  const auto now = context_.now();
  if (raft.is_leader() || !raft.leader()) return;
  const auto age_max = raft.log_time_at_most(now) ? context_.tuning().clock_reading_age : kClockRetryInterval;
  if (last_read_ && last_read_->first == raft.term() && now - last_read_->second < age_max) return;
  ++context_.counters().clock_readings;
  last_read_ = {raft.term(), now};
  unconfirmed_[raft.read(now)] = {};
}

void Reads::wake_leader() {
  last_read_.reset();
  read_log_clock();
}

void Reads::on_flush(const raft::Output& output) {
  const auto take = [&](raft::ReadId id) {
    auto reads = unconfirmed_.extract(id);
    CHECK(reads);
    return std::move(reads.mapped());
  };
  for (const auto& ready : output.reads_ready) {
    auto& waiting = confirmed_[ready.index];
    if (context_.is_halted()) {
      redirect(take(ready.id));
    } else if (waiting.empty()) {
      waiting = take(ready.id);
    } else {
      for (auto& read : take(ready.id)) waiting.push_back(std::move(read));
    }
  }
  for (const auto id : output.reads_failed) redirect(take(id));
  serve_confirmed();
}

void Reads::serve_confirmed() {
  while (!confirmed_.empty() && confirmed_.begin()->first <= context_.applied()) {
    const auto reads = confirmed_.extract(confirmed_.begin());
    context_.expect_replies(reads.mapped().size());
    for (const auto& read : reads.mapped()) serve(read, true);
  }
}

void Reads::redirect_confirmed() {
  for (const auto& [index, reads] : std::exchange(confirmed_, {})) redirect(reads);
}

void Reads::redirect(const std::vector<Read>& reads) {
  for (const auto& read : reads) context_.redirect(read.ticket);
}

void Reads::serve(const Read& read, bool is_confirmed) {
  const auto& machine = context_.machine();
  const auto reply = [&](auto value) { context_.respond_to_query(read.ticket, read.by, std::move(value)); };
  if (const auto* needed = base::get_if<base::Level>(&read.query)) {
    // If the level has risen meanwhile, NotLeader makes the client retry.
    if (machine.level() >= *needed) return reply(lock::NotLeader{});
    return reply(refusal(lock::Code::cluster_level_too_low, *needed, machine.level()));
  }
  const auto& query = base::get<lock::Query>(read.query);
  // The owner of the first name checks the rights for the whole range, before a server divides it.
  auto elsewhere = find_unowned(machine, query);
  if (!elsewhere || elsewhere->name != lock::name_in(query)) {
    if (auto refused = check_query(context_, read.by, query)) return reply(std::move(*refused));
  }
  if (elsewhere) return reply(std::move(*elsewhere));
  if (auto& budget = context_.reply_budget();
      !budget.has_room(read.by) && !lock::traits_of(query).has_small_reply)
    return reply(budget.postpone(read.by));
  const auto now = context_.read_time();
  base::visit(
      base::Overload{[&](const lock::GetStatus& q) { reply(status_of(context_, read.by, q)); },
                     [&](const lock::WaitStatus& q) { blocking_.add(read.ticket, read.by, q); },
                     [&](const lock::List& q) { reply(listing_of(context_, read.by, q)); },
                     [&](const lock::CheckHold& q) {
                       const auto left = machine.hold_left(q.name, q.token, now);
                       left ? reply(lock::HoldStands{*left}) : reply(lock::NotHeld{});
                     },
                     [&](const lock::GetEntries& q) {
                       auto list = machine.entries(q, read.by, now);
                       list ? reply(std::move(*list)) : reply(machine.missing_entries(q, read.by, now));
                     },
                     [&](const lock::GetAudit& q) { reply(machine.audit(q, now)); },
                     [&](const lock::GetSettings&) { reply(machine.settings()); },
                     [&](const lock::GetPolicy&) { reply(machine.policy(read.by, now)); },
                     [&](const lock::GetGroups& q) {
                       reply(q.only_leaders ? lock::leaders_of(groups_of(context_)) : groups_of(context_));
                     },
                     [&](const lock::GetBackup& q) { reply(backups_.read(q)); },
                     [&](const lock::Watch& q) { blocking_.add(read.ticket, read.by, q, is_confirmed); },
                     [&](const lock::GetKeys& q) { reply(keys_of(context_, read.by, q)); },
                     [&](const lock::GetHealth&) { reply(health_of(context_)); }},
      query);
}

std::size_t Reads::replies_owed() const {
  std::size_t owed = 0;
  for (const auto& [id, reads] : unconfirmed_) owed += reads.size();
  for (const auto& [index, reads] : confirmed_) owed += reads.size();
  return owed;
}

}  // namespace node
