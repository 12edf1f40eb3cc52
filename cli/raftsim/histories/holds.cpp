#include "cli/raftsim/histories/holds.hpp"

#include <algorithm>
#include <limits>

#include "core/base/overload.hpp"

namespace raftsim {

namespace {

// A lock with a lease of its own ends without a call, so its history does not show how long it is held.
bool begins_hold(const ::check::Operation& call) {
  if (holds_alternative<::check::MutexAcquire>(call.op))
    return call.ret && !::check::outcome<::check::NotGranted>(call);
  const auto* acquire = get_if<::check::Acquire>(&call.op);
  return ::check::outcome<::check::Run>(call) ||
         (acquire && !acquire->detached_ms && ::check::outcome<::check::Granted>(call));
}

// Returns 0 if the call ends no hold of lockd.
::check::Token ended_token(const ::check::Operation& call) {
  using ::check::Token;
  return visit(base::Overload{[](const ::check::Release& op) { return op.token; },
                              [](const ::check::Leave& op) { return op.token; },
                              [](const ::check::Break& op) { return op.token; },
                              [](const ::check::Expire& op) { return op.token; },
                              [](const ::check::OnceFinish& op) { return op.token; },
                              [](const auto&) { return Token{0}; }},
               call.op);
}

bool may_end_hold(const ::check::Operation& call) {
  return ended_token(call) != 0 ||
         (holds_alternative<::check::MutexRelease>(call.op) && !::check::outcome<::check::Stood>(call));
}

bool is_end_of(const ::check::Operation& call, const ::check::Operation& acquisition) {
  if (const auto* release = get_if<::check::MutexRelease>(&call.op)) {
    const auto* acquire = get_if<::check::MutexAcquire>(&acquisition.op);
    if (acquire && acquire->owner && release->owner) return acquire->owner == release->owner;
    return call.client == acquisition.client;
  }
  if (const auto* run = ::check::outcome<::check::Run>(acquisition)) return run->token == ended_token(call);
  const auto* granted = ::check::outcome<::check::Granted>(acquisition);
  return granted && granted->token == ended_token(call);
}

std::uint64_t holders_allowed(const ::check::Operation& acquisition) {
  if (const auto* acquire = get_if<::check::MutexAcquire>(&acquisition.op)) return acquire->permits;
  const auto* acquire = get_if<::check::Acquire>(&acquisition.op);
  if (!acquire || acquire->mode == ::check::Mode::exclusive) return 1;
  return acquire->mode == ::check::Mode::counted ? acquire->limit : std::numeric_limits<std::uint64_t>::max();
}

bool is_reacquisition(const ::check::Operation& later, const ::check::Operation& earlier) {
  const auto* acquire = get_if<::check::MutexAcquire>(&later.op);
  if (!acquire) {
    const auto* granted = ::check::outcome<::check::Granted>(later);
    return granted && granted->entries() > 1;
  }
  const auto* first = get_if<::check::MutexAcquire>(&earlier.op);
  if (!first || acquire->permits > 1) return false;
  return acquire->owner && first->owner ? acquire->owner == first->owner : later.client == earlier.client;
}

// Pairs the acquisitions with the calls that end them. It receives both in the order of their times.
class HoldPairs {
 public:
  explicit HoldPairs(bool anyone_releases) : anyone_releases_(anyone_releases) {}

  void begin(const ::check::Operation& acquisition) {
    const auto now = *acquisition.end;
    std::erase_if(early_, [&](const auto* call) { return call->end.value_or(now) < now; });
    const auto early = std::ranges::find_if(
        early_, [&](const auto* call) { return anyone_releases_ || is_end_of(*call, acquisition); });
    if (early != early_.end()) return void(early_.erase(early));
    open_.push_back(holds_.size());
    holds_.push_back({&acquisition});
  }

  void end(const ::check::Operation& call) {
    const auto is_own = [&](std::size_t hold) { return is_end_of(call, *holds_[hold].acquisition); };
    const auto close = [&](std::size_t hold) {
      holds_[hold].until = call.start;
      std::erase(open_, hold);
    };
    const bool ends_one =
        holds_alternative<::check::MutexRelease>(call.op) || holds_alternative<::check::Leave>(call.op);
    std::vector<std::size_t> own;
    std::ranges::copy_if(open_, std::back_inserter(own), is_own);
    if (!ends_one) {
      std::ranges::for_each(own, close);
    } else if (!own.empty()) {
      close(own.back());
    } else if (anyone_releases_ && !open_.empty()) {
      close(open_.front());
    } else {
      early_.push_back(&call);
    }
  }

  const std::vector<HistoryHold>& holds() const { return holds_; }

 private:
  bool anyone_releases_;
  std::vector<HistoryHold> holds_;
  std::vector<std::size_t> open_;
  std::vector<const ::check::Operation*> early_;  // They may end a hold whose reply is still under way.
};

}  // namespace

std::vector<HistoryHold> holds_of(const ::check::History& history, const std::string& key,
                                  bool anyone_releases) {
  std::vector<const ::check::Operation*> calls;
  for (const auto& call : history) {
    if (call.key == key && (begins_hold(call) || may_end_hold(call))) calls.push_back(&call);
  }
  std::ranges::stable_sort(calls, {}, [](const auto* call) {
    return begins_hold(*call) ? std::pair(*call->end, 0) : std::pair(call->start, 1);
  });
  HoldPairs pairs(anyone_releases);
  for (const auto* call : calls) begins_hold(*call) ? pairs.begin(*call) : pairs.end(*call);
  return pairs.holds();
}

std::vector<const ::check::Operation*> excess_holds(const std::vector<HistoryHold>& holds, std::int64_t at) {
  std::vector<const ::check::Operation*> current;
  std::uint64_t holders = 0, allowed = std::numeric_limits<std::uint64_t>::max();
  for (const auto& hold : holds) {
    if (*hold.acquisition->end > at || (hold.until && *hold.until <= at)) continue;
    const auto is_same = [&](const auto* other) { return is_reacquisition(*hold.acquisition, *other); };
    if (std::ranges::none_of(current, is_same)) ++holders;
    allowed = std::min(allowed, holders_allowed(*hold.acquisition));
    current.push_back(hold.acquisition);
  }
  if (holders <= allowed) current.clear();
  return current;
}

}  // namespace raftsim
