#include "core/state/legacy/whole_holds.hpp"

#include <algorithm>

#include "core/state/locks/hold_endings.hpp"

namespace lock::legacy {
namespace {

std::optional<Outcome> release_whole(Context& ctx, const Caller& caller, const Release& request) {
  const Hold* hold = ctx.locks.find_hold(request.name, request.token);
  if (hold == nullptr || !ctx.may_use(hold->by)) return std::nullopt;
  forget_taken(caller.session, request.token);
  const auto own = std::ranges::count(hold->entries, caller.id, &HoldEntry::session);
  const std::string by = "by " + std::string(caller.session.who.view());
  end_hold(
      ctx, request.token,
      {EndReason::released, hold->entries.back().session, own > 0 ? "" : by, "released " + by, caller.id});
  return Released{};
}

std::optional<Outcome> downgrade_whole(Context& ctx, const Downgrade& request) {
  const Hold* hold = ctx.locks.find_hold(request.name, request.token);
  if (hold == nullptr || !ctx.may_use(hold->by) || hold->is_run()) return std::nullopt;
  const Mode mode = std::ranges::find(hold->locks, request.name, &Wanted::name)->mode;
  if (base::holds_alternative<Counted>(mode)) return std::nullopt;
  if (base::holds_alternative<Exclusive>(mode)) weaken(ctx, request.token, request.name, Shared{});
  return Downgraded{};
}

}  // namespace

std::optional<Outcome> execute_on_whole_hold(Context& ctx, const Caller& caller, const Operation& operation) {
  if (const auto* release = base::get_if<Release>(&operation)) return release_whole(ctx, caller, *release);
  if (const auto* downgrade = base::get_if<Downgrade>(&operation)) return downgrade_whole(ctx, *downgrade);
  return std::nullopt;
}

}  // namespace lock::legacy
