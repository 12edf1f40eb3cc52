#include "sim/check/models/mutex_holders.hpp"

#include <algorithm>
#include <map>

#include "sim/check/history/drawing.hpp"
#include "sim/check/models/model_mutex.hpp"

namespace check {

namespace {

// The limits of the number of holds that one owner has. All clients of a plain mutex are one owner.
struct OwnerHolds {
  std::vector<std::uint32_t> certain;  // acquisitions that have returned and that no release can have ended
  std::uint64_t early_releases = 0;    // They were called while `certain` was empty.
  std::uint64_t pending = 0;           // calls that may still lower the difference of the two
  std::uint64_t possible = 0;          // acquisitions that were called, less releases that have returned
  std::optional<std::uint32_t> last_release;
  bool may_have_held = false;  // when its last acquisition was called
  std::uint64_t open_acquisitions = 0;
  bool has_overlapping_acquisitions = false;  // The count then does not show which of them holds the lock.
};

class HolderCount {
 public:
  HolderCount(std::span<const Item> items, Model model) : items_(items), model_(items, model) {}

  std::optional<Unorderable> run() {
    const Timeline timeline(items_, std::vector<Traits>(items_.size()));
    for (const auto& [what, item] : timeline.events()) {
      const auto& request = model_.requests()[item];
      if (request.is_refused) continue;
      if (request.owner == MutexModel::kAnyOwner) return std::nullopt;
      OwnerHolds& owner = owners_[request.owner];
      held_ -= weight(owner);
      auto found = what == Timeline::What::call ? on_call(item, owner) : on_return(item, owner);
      held_ += weight(owner);
      if (request.acquires && held_ > request.permits) found = too_many(item);
      if (!found && request.acquires && what == Timeline::What::ret) found = check_token(item, owner);
      if (found) return found;
    }
    return std::nullopt;
  }

 private:
  std::uint64_t weight(const OwnerHolds& owner) const {
    return model_.is_reentrant() && !owner.certain.empty() ? 1 : owner.certain.size();
  }

  std::optional<Unorderable> on_call(std::uint32_t item, OwnerHolds& owner) const {
    if (model_.requests()[item].acquires) {
      owner.may_have_held = owner.possible++ > 0;
      owner.has_overlapping_acquisitions |= owner.open_acquisitions++ > 0;
      if (!items_[item].is_optional()) ++owner.pending;
      return std::nullopt;
    }
    ++owner.pending;
    if (owner.certain.empty()) {
      ++owner.early_releases;
    } else {
      owner.certain.pop_back();
    }
    return std::nullopt;
  }

  std::optional<Unorderable> on_return(std::uint32_t item, OwnerHolds& owner) const {
    --owner.pending;
    if (model_.requests()[item].acquires) {
      --owner.open_acquisitions;
      if (owner.early_releases == 0) {
        owner.certain.push_back(item);
      } else {
        --owner.early_releases;
      }
      return std::nullopt;
    }
    if (owner.possible == 0) return without_hold(item, owner);
    --owner.possible;
    owner.last_release = item;
    // The other early releases have ended holds whose acquisitions have unknown outcomes.
    owner.early_releases = std::min(owner.early_releases, owner.pending);
    return std::nullopt;
  }

  // An acquisition that certainly holds the lock at its return follows all that have returned before.
  std::optional<Unorderable> check_token(std::uint32_t item, const OwnerHolds& owner) {
    const auto token = model_.requests()[item].token;
    const auto highest = highest_ ? model_.requests()[*highest_].token : 0;
    if (token > highest) highest_ = item;
    const bool holds =
        !owner.certain.empty() && owner.certain.back() == item && !owner.has_overlapping_acquisitions;
    const bool may_reenter = model_.is_reentrant() && token == highest && owner.may_have_held;
    if (token == 0 || token > highest || !holds || may_reenter) return std::nullopt;
    return Unorderable{item, {item, *highest_}};
  }

  Unorderable without_hold(std::uint32_t item, const OwnerHolds& owner) const {
    Unorderable found{item, {item}, describe_call(*items_[item].operation) + ", but there was no such hold"};
    if (!owner.last_release) return found;
    found.core.push_back(*owner.last_release);
    found.reason += " after " + describe_call(*items_[*owner.last_release].operation);
    return found;
  }

  Unorderable too_many(std::uint32_t item) const {
    Unorderable found{item, {item}, describe_call(*items_[item].operation) + ", while "};
    for (const auto& [number, owner] : owners_) {
      for (std::size_t i = 0; i < weight(owner); ++i) {
        if (owner.certain[i] != item) found.core.push_back(owner.certain[i]);
      }
    }
    const Operation& other = *items_[found.core.back()].operation;
    found.reason += found.core.size() > 2
                        ? "all " + std::to_string(found.core.size() - 1) + " permits were held"
                        : "client " + std::to_string(other.client) +
                              " still held the lock that it had acquired at " + moment_text(*other.end);
    return found;
  }

  std::span<const Item> items_;
  MutexModel model_;
  std::map<std::uint32_t, OwnerHolds> owners_;
  std::optional<std::uint32_t> highest_;  // the acquisition with the highest token so far
  std::uint64_t held_ = 0;                // the sum of the owners' weights
};

}  // namespace

std::optional<Unorderable> find_wrong_holders(std::span<const Item> items, Model model) {
  return HolderCount(items, model).run();
}

}  // namespace check
