#include "sim/invariants/work_bound.hpp"

#include <algorithm>

#include "core/base/overload.hpp"
#include "core/state/types/group_message.hpp"

namespace check {
namespace {

constexpr std::uint64_t kWorkPerCommand = 16;
constexpr std::uint64_t kWorkPerItem = 8;
// A refusal is compared with the 16 newest audit entries, which a binary search over their numbers finds.
constexpr std::uint64_t kWorkPerRefusal = std::uint64_t{16} * 64;

std::uint64_t difference(std::uint64_t a, std::uint64_t b) {
  return std::max(a, b) - std::min(a, b);
}

std::uint64_t rows_of(const lock::ExportedState& part) {
  std::uint64_t rows =
      part.sessions.size() + part.records.size() + part.keys.size() + part.jobs.size() + part.members.size();
  for (const auto& [token, hold] : part.holds) rows += hold.locks.size();
  for (const auto& [token, block] : part.blocks) rows += block.names.size();
  for (const auto& [id, session] : part.sessions) {
    for (const auto& [sequence, request] : session.waiting) rows += request.locks.size();
  }
  return rows;
}

// A change of the rules authorizes every waiter again, and begins to count for new quotas.
std::uint64_t items_of_rules(const lock::Machine& machine) {
  const auto& locks = machine.state().locks;
  return locks.queue_entries() + locks.waiters() + 2 * machine.limits().tuning.quota_names;
}

std::uint64_t items_of_retirement(const lock::Machine& machine) {
  return machine.limits().tuning.move_sessions;
}

std::uint64_t items_of_message(const lock::GroupMessage& message, const lock::Machine& receiver) {
  return base::visit(base::Overload{[](const lock::RangeExported& m) { return rows_of(m.part); },
                                    [](const lock::RangeCopied& m) { return rows_of(m.part); },
                                    [](const lock::GroupRetired& m) -> std::uint64_t {
                                      return rows_of(m.part) + m.audit.size();
                                    },
                                    [&](const lock::RetireGroup&) { return items_of_retirement(receiver); },
                                    [&](const lock::RulesChanged&) { return items_of_rules(receiver); },
                                    [](const auto&) -> std::uint64_t { return 1; }},
                     message.what);
}

// A step also visits the sessions that may have used its names: those of a name in its range, and those that
// have used several names.
std::uint64_t items_of_move_step(const Transition& step, std::vector<lock::KeyRange> names) {
  const auto& tuning = step.before.limits().tuning;
  std::uint64_t items = tuning.move_names + tuning.switch_names;
  names.insert(names.end(), step.applied.left.begin(), step.applied.left.end());
  for (const auto& [id, session] : step.before.sessions()) {
    const auto& used = session.used;
    const bool is_wide = !used.is_known || (used.range && *used.range != lock::only(used.range->first));
    items += is_wide || std::ranges::any_of(names, [&](const auto& range) { return used.overlaps(range); })
                 ? 1
                 : 0;
  }
  // The names that are tied to those of the step are searched before the step knows whether it takes them.
  return items + std::min<std::uint64_t>(tuning.tied_names, step.before.pool_members().size());
}

std::uint64_t items_of_request(const lock::Operation& operation) {
  std::uint64_t items = lock::names_in(operation).size();
  if (const auto* transaction = base::get_if<lock::Transaction>(&operation)) {
    for (const auto& read : transaction->ranges) items += read.keys;
  }
  return items;
}

std::uint64_t items_of_command(const Transition& step) {
  const lock::Machine& before = step.before;
  return base::visit(
      base::Overload{
          [](const lock::Sequenced& c) { return items_of_request(c.operation); },
          [&](const lock::ChangePolicy&) { return items_of_rules(before); },
          [&](const lock::CountQuotas&) -> std::uint64_t { return 2 * before.limits().tuning.quota_names; },
          [&](const lock::MoveNames& c) {
            std::vector names{c.names};
            for (const auto& name : c.also) names.push_back(lock::only(name));
            return items_of_move_step(step, std::move(names));
          },
          [&](const lock::ContinueMove& c) -> std::uint64_t {
            if (c.move == lock::kRemovalOfGroups) return items_of_retirement(before);
            const auto& transfers = before.placement()->transfers;
            return transfers.contains(c.move) ? items_of_move_step(step, {transfers.at(c.move).names}) : 0;
          },
          [&](const lock::ReceiveMessages& c) {
            std::uint64_t items = 0;
            for (const auto& message : c.messages) items += items_of_message(*message, before);
            return items;
          },
          [](const auto&) -> std::uint64_t { return 0; }},
      *step.command);
}

// The rows that are added or erased without an event count as well.
std::uint64_t items_of_effects(const Transition& step) {
  const auto &before = step.before, &after = step.after;
  return step.applied.events.size() + step.applied.answers.size() + step.applied.written_to.size() +
         difference(before.locks().size(), after.locks().size()) +
         difference(before.blocks().size(), after.blocks().size()) +
         difference(before.records().size(), after.records().size()) +
         difference(before.keys().size(), after.keys().size()) +
         difference(before.state().locks.queue_entries(), after.state().locks.queue_entries());
}

}  // namespace

std::uint64_t work_done_by(const lock::Machine& machine) {
  return machine.sessions().visits() + machine.holds().visits() + machine.blocks().visits() +
         machine.locks().visits() + machine.records().visits() + machine.keys().visits() +
         machine.jobs().visits() + machine.pool_members().visits() + machine.audit().entries().visits();
}

std::optional<std::string> excessive_work(const Transition& step, std::uint64_t work) {
  if (step.before.level() < base::kLevelBaseline || work <= kWorkPerCommand) return std::nullopt;
  const auto items = items_of_effects(step) + (step.command != nullptr ? items_of_command(step) : 0);
  const auto bound =
      kWorkPerCommand + kWorkPerItem * items + (step.reply<lock::Refused>() != nullptr ? kWorkPerRefusal : 0);
  if (work <= bound) return std::nullopt;
  return std::string("unbounded_work: ") +
         (step.command != nullptr ? base::tag_name(*step.command) : "an expiry") + " visited " +
         std::to_string(work) + " rows, but may visit only " + std::to_string(bound);
}

}  // namespace check
