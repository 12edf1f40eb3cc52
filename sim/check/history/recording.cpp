#include "sim/check/history/recording.hpp"

#include <algorithm>

namespace check {

namespace {

void drop_reads_of_nil(Operation& transaction) {
  MicroOps requested, seen;
  const auto& steps = get<Committed>(*transaction.ret).ops;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (steps[i].what == MicroOp::What::read && steps[i].value == Value()) continue;
    requested.push_back(get<Txn>(transaction.op).ops[i]);
    seen.push_back(steps[i]);
  }
  transaction.op = Txn{std::move(requested)};
  transaction.ret = Committed{std::move(seen)};
}

// Returns false if the operation no longer shows anything.
bool weaken(Operation& operation, Assumptions assumed, Recording& recording) {
  if (assumed.has(Assumption::spurious_refusals)) {
    ++recording.ignored[{"refused call", "refused calls"}];
    return false;
  }
  if (assumed.has(Assumption::nil_is_any) && holds_alternative<Read>(operation.op)) {
    ++recording.ignored[{"read of nil", "reads of nil"}];
    return false;
  }
  if (assumed.has(Assumption::nil_is_any)) {
    ++recording.ignored[{"transaction's reads of nil", "transactions' reads of nil"}];
    drop_reads_of_nil(operation);
  }
  if (assumed.has(Assumption::any_owner)) {
    const auto* acquire = get_if<MutexAcquire>(&operation.op);
    operation.op = acquire ? Op(MutexAcquire{{}, acquire->permits}) : Op(MutexRelease{});
  }
  if (assumed.has(Assumption::unknown_outcomes)) {
    operation.end = OptionalTime();
    operation.ret.reset();
  }
  return true;
}

void move_events(Recording& recording, const std::vector<std::pair<std::int64_t, std::int64_t>>& positions) {
  const auto moved = [&](std::int64_t position) {
    return std::ranges::lower_bound(positions, position, {}, [](const auto& one) { return one.first; })
        ->second;
  };
  for (auto* operations : {&recording.history, &recording.failed}) {
    for (auto& operation : *operations) {
      operation.start = moved(operation.start);
      if (operation.end) operation.end = std::max(operation.start, moved(*operation.end));
    }
  }
  for (auto& fault : recording.faults) {
    fault.from = moved(fault.from);
    if (fault.to) fault.to = std::max(fault.from, moved(*fault.to));
  }
  recording.positions_are_lines = false;
  for (auto& event : recording.events) event.position = moved(event.position);
  std::ranges::stable_sort(recording.events, {}, &RecordedEvent::position);
}

bool reorders(const Recording& recording, Assumptions assumed) {
  return assumed.has(Assumption::time_order) && !recording.positions_by_time.empty();
}

// Requires that the events are in the order of their times.
bool merges_ties(const Recording& recording, Assumptions assumed) {
  return assumed.has(Assumption::concurrent_ties) && recording.positions_by_time.empty() &&
         !recording.positions_of_ties.empty();
}

}  // namespace

std::string line_text(const Recording& recording, std::size_t line) {
  if (recording.files.empty()) return "line " + std::to_string(line);
  const auto& [first, name] = *std::prev(recording.files.upper_bound(line));
  return name + ":" + std::to_string(line - first + 1);
}

Assumptions open_assumptions(const Recording& recording) {
  Assumptions all;
  for (const auto& [assumption, line] : recording.open) all.add(assumption);
  return all;
}

bool changes_history(const Recording& recording, Assumptions assumed) {
  return reorders(recording, assumed) || merges_ties(recording, assumed) ||
         std::ranges::any_of(recording.affected_by,
                             [&](Assumptions its) { return !(its & assumed).empty(); });
}

void assume(Recording& recording, Assumptions assumed) {
  if (!changes_history(recording, assumed)) return;
  if (reorders(recording, assumed)) move_events(recording, std::exchange(recording.positions_by_time, {}));
  if (merges_ties(recording, assumed)) move_events(recording, std::exchange(recording.positions_of_ties, {}));
  History kept;
  kept.reserve(recording.history.size());
  for (std::size_t i = 0; i < recording.history.size(); ++i) {
    const auto its = recording.affected_by[i];
    if (!weaken(recording.history[i], its & assumed, recording)) continue;
    recording.affected_by[kept.size()] = its ^ (its & assumed);
    kept.push_back(std::move(recording.history[i]));
  }
  recording.affected_by.resize(kept.size());
  recording.history = std::move(kept);
}

std::optional<Model> model_under(const Recording& recording, Assumptions assumed) {
  const bool checks_holders =
      recording.open.contains(Assumption::any_holder) && !assumed.has(Assumption::any_holder);
  return checks_holders || assumed.has(Assumption::zero_at_first) ? recording.other_model : recording.model;
}

std::optional<std::string> ignored_line(const Recording& recording) {
  std::string line;
  for (const auto& [what, count] : recording.ignored) {
    line += line.empty() ? "ignored: " : ", ";
    line += std::to_string(count) + " " + (count == 1 ? what.first : what.second);
  }
  return line.empty() ? std::nullopt : std::optional(line);
}

}  // namespace check
