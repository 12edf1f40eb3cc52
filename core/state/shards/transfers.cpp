#include "core/state/shards/transfers.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/state/shards/range_export.hpp"
#include "core/state/shards/range_import.hpp"
#include "core/state/shards/step_size.hpp"

namespace lock {
namespace {

using Phase = Transfer::Phase;

Transfer* find_transfer(Context& ctx, std::uint64_t move) {
  auto& transfers = ctx.shards.edit().transfers;
  const auto at = transfers.find(move);
  return at == transfers.end() ? nullptr : &at->second;
}

KeyRange rest_of(const Transfer& transfer) {
  return {std::max(transfer.cursor, transfer.names.first), transfer.names.end};
}

// Adds the next unsent names to the message. Returns true if the pass is complete.
bool copy_unsent(const Context& ctx, Transfer& transfer, RangeCopied& message) {
  const Tuning& tuning = ctx.head.limits.tuning;
  for (StepBudget budget{tuning.move_names, tuning.move_bytes}; !budget.is_spent();) {
    auto done = transfer.unsent.first_in(rest_of(transfer));
    if (!done) return true;
    const std::size_t names_left = budget.names;
    if (const auto owned = ctx.shards.placement()->places.first_at(ctx.shards.group(), *done)) {
      const KeyRange& batch = message.ranges.emplace_back(first_batch(ctx.state, *owned, budget));
      ctx.records.copy_range(batch, message.part);
      ctx.keys.copy_range(batch, message.part);
      done->end = batch.end;
    }
    if (budget.names == names_left) budget.charge(0);
    transfer.unsent.remove(*done);
    if (done->end == transfer.names.end) return true;
    transfer.cursor = done->end;
  }
  return false;
}

void copy_step(Context& ctx, std::uint64_t move, Transfer& transfer) {
  RangeCopied message{move, transfer.names, {}, begin_export(ctx.head)};
  const bool begins_pass = transfer.cursor.empty();
  // Torn keys are switched without copies, together with the writes that level 2 has left behind.
  if (ctx.shards.placement()->has_torn_keys || copy_unsent(ctx, transfer, message)) {
    transfer.cursor.clear();
    // After a pass of one step, only the changes of one round trip are left.
    if (++transfer.passes >= ctx.head.limits.tuning.copy_passes || begins_pass)
      transfer.phase = Phase::switching;
  }
  transfer.copied += message.part.records.size() + message.part.keys.size();
  ctx.send(transfer.next, GroupMessage{std::move(message)});
}

StepBudget budget_of_switch(const Tuning& tuning) {
  return {tuning.switch_names,
          tuning.move_bytes * std::max<std::size_t>(tuning.switch_names / tuning.move_names, 1)};
}

// Returns as much of the start of the range as one switch can carry, without the names that are tied to it.
KeyRange switchable_part(const State& state, const Transfer& transfer, KeyRange range) {
  const StepBudget whole = budget_of_switch(state.head.limits.tuning);
  range = fit_jobs_and_pools(state, std::move(range), whole);
  StepBudget budget = whole;
  // Charges the name, or ends the range before it.
  const auto fits = [&](const std::string& name, std::size_t bytes) {
    if (budget.is_spent()) range.end = name;
    budget.charge(bytes);
    return range.end != name;
  };
  const auto& locks = state.locks.names();
  for (auto at = locks.lower_bound(range.first); at != locks.end() && contains(range, at->first); ++at) {
    if (!fits(at->first, bytes_of(state, at->first))) break;
  }
  budget = whole;
  for (const auto& name : state.keys.bound_in(range, whole.names + 1)) {
    if (!fits(name, bytes_of(state, name))) break;
  }
  budget = whole;
  for (const KeyRange& unsent : transfer.unsent.all_in(range)) {
    if (budget.is_spent()) return {range.first, unsent.first};
    const KeyRange batch = first_batch(state, unsent, budget);
    if (batch != unsent) return {range.first, batch.end};
    budget.charge(0);
  }
  return range;
}

// Returns the next names that the group owns. Requests for several names can leave it with thousands of
// ranges, so from level 4 the result spans many of them.
std::optional<KeyRange> next_span(const State& state, const KeyRange& rest) {
  const Placement& placement = *state.shards.placement();
  auto span = placement.places.first_at(placement.self, rest);
  if (!span || !state.head.rules().bounds_move_steps || placement.has_torn_keys) return span;
  for (std::size_t ranges = 1; ranges < state.head.limits.tuning.move_names && span->end != rest.end;
       ++ranges) {
    const auto next = placement.places.first_at(placement.self, {span->end, rest.end});
    if (!next) break;
    span->end = next->end;
  }
  return span;
}

Selection selection_of(const State& state, const Transfer& transfer, const KeyRange& range) {
  Selection selection{range};
  std::vector<KeyRange> unsent;
  selection.foreign.add(range);
  for (const KeyRange& owned : state.shards.owned(range)) {
    selection.foreign.remove(owned);
    std::ranges::move(transfer.unsent.all_in(owned), std::back_inserter(unsent));
  }
  selection.copied = gaps(range, unsent);
  return selection;
}

void switch_step(Context& ctx, Transfer& transfer) {
  const auto span = next_span(ctx.state, rest_of(transfer));
  if (!span) {
    transfer.phase = Phase::cleaning;
    return;
  }
  const KeyRange range = fit_tied_names(ctx.state, switchable_part(ctx.state, transfer, *span),
                                        budget_of_switch(ctx.head.limits.tuning).bytes);
  const auto is_exported = export_names(ctx, selection_of(ctx.state, transfer, range), transfer.next);
  if (!is_exported) transfer.failure = is_exported.failure();
  if (is_exported && is_exported.value()) transfer.cursor = range.end;
  if (!is_exported || (is_exported.value() && range.end == transfer.names.end))
    transfer.phase = Phase::cleaning;
}

// Returns true if no copies are left. Those of other moves into this group stay.
bool clean_step(Context& ctx, const Transfer& transfer) {
  auto kept = ctx.shards.owned(transfer.names);
  for (const auto& [id, other] : ctx.shards.placement()->transfers) {
    if (other.phase == Phase::receiving) kept.push_back(other.names);
  }
  std::size_t budget = ctx.head.limits.tuning.switch_names;
  for (const KeyRange& range : gaps(transfer.names, kept)) budget -= erase_copies(ctx, range, budget);
  return budget > 0;
}

void fail(Transfer& transfer, Refused why) {
  transfer.failure = std::move(why);
  transfer.phase = Phase::cleaning;
  transfer.last_message = 0;  // The destination may be down.
}

}  // namespace

void receive(Context& ctx, const MoveStarted& message) {
  Transfer transfer{.names = message.names, .next = message.to, .is_source = true};
  transfer.unsent.add(message.names);
  ctx.shards.edit().transfers.emplace(message.move, std::move(transfer));
}

// After its first switch a move completes, so that it leaves no boundary that was not requested.
void receive(Context& ctx, const MoveAborted& message) {
  Transfer* transfer = find_transfer(ctx, message.move);
  if (transfer != nullptr && transfer->can_abort())
    fail(*transfer, refusal(Code::move_aborted, message.move));
}

// A name may have arrived here by another way since the source has copied it.
void receive(Context& ctx, const RangeCopied& message) {
  ctx.shards.edit().transfers.try_emplace(message.move,
                                          Transfer{message.names, GroupId(0), Phase::receiving});
  for (const KeyRange& range : message.ranges) {
    for (const KeyRange& unowned : gaps(range, ctx.shards.owned(range))) erase_copies(ctx, unowned);
  }
  ExportedState copies = message.part;
  std::erase_if(copies.records, [&](const auto& row) { return !ctx.is_copy(row.first); });
  std::erase_if(copies.keys, [&](const auto& row) { return !ctx.is_copy(scoped(row.first)); });
  import_state(ctx, copies);
}

void receive(Context& ctx, const CopiesEnded& message) {
  Transfer* transfer = find_transfer(ctx, message.move);
  if (transfer == nullptr)
    return ctx.send(GroupId(0), GroupMessage{MoveEnded{message.move, message.failure}});
  transfer->phase = Phase::cleaning;
  transfer->failure = message.failure;
}

Reply apply(Context& ctx, const ContinueMove& request) {
  Transfer* transfer = ctx.shards.has_transfers() ? find_transfer(ctx, request.move) : nullptr;
  if (transfer == nullptr || !ctx.shards.is_due(*transfer)) return MapChanged{};
  if (ctx.head.rules().reports_move_progress) ++transfer->steps;
  if (request.failure && transfer->phase == Phase::switching) fail(*transfer, *request.failure);
  if (transfer->phase == Phase::copying) {
    copy_step(ctx, request.move, *transfer);
  } else if (transfer->phase == Phase::switching) {
    switch_step(ctx, *transfer);
  } else if (clean_step(ctx, *transfer)) {
    const Transfer ended = std::move(ctx.shards.edit().transfers.extract(request.move).mapped());
    ctx.send(ended.next, ended.is_source ? GroupMessage{CopiesEnded{request.move, ended.failure}}
                                         : GroupMessage{MoveEnded{request.move, ended.failure}});
    ctx.sent.clear();
    return MapChanged{};
  }
  if (!ctx.sent.empty()) transfer->last_message = ctx.sent.back().number;
  ctx.sent.clear();
  return MapChanged{};
}

std::shared_ptr<const GroupMessage> preview_switch(const State& state, const ContinueMove& request) {
  const auto& transfers = state.shards.placement()->transfers;
  const auto transfer = transfers.find(request.move);
  if (transfer == transfers.end() || transfer->second.phase != Phase::switching) return nullptr;
  State copy = state;
  Context ctx(copy);
  apply(ctx, request);
  return ctx.out.left.empty() ? nullptr
                              : copy.shards.placement()->outboxes.at(transfer->second.next).waiting.back();
}

}  // namespace lock
