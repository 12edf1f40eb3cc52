#include "sim/check/models/value_order.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/check/util/large_array.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

constexpr std::uint32_t kNone = std::numeric_limits<std::uint32_t>::max();

// The time of an access's call or return.
struct Bound {
  std::int64_t time;
  std::uint32_t access = kNone;

  // These are branchless, because the processor would mispredict half of the comparisons.
  void rise(std::int64_t to, std::uint32_t by) {
    access = to > time ? by : access;
    time = to > time ? to : time;
  }
  void fall(std::int64_t to, std::uint32_t by) {
    access = to < time ? by : access;
    time = to < time ? to : time;
  }
};

struct Written {
  std::uint32_t writer = kNone;
  std::uint32_t next = kNone;  // the value that a swap replaces it with
  bool needed = false;
  std::uint32_t found_by = kNone;  // the first access that observes it
  Bound first_return{kNever};      // among its readers
  Bound last_call{kEver};
};

// A chain of values, and the interval in which it must occupy the register.
struct Block {
  std::uint32_t head;
  Bound first_return{kNever};
  Bound last_call{kEver};

  bool lasts() const { return first_return.time < last_call.time; }
};

bool clash(const Block& a, const Block& b) {
  return a.first_return.time < b.last_call.time && b.first_return.time < a.last_call.time;
}

class Order {
 public:
  Order(std::span<const Access> accesses, std::uint32_t values, bool consecutive)
      : accesses_(accesses), values_(values), consecutive_(consecutive) {}

  ValueOrder check() {
    if (!find_writers()) return Inconclusive{};
    for (auto step : {&Order::mark_needed, &Order::link, &Order::build_blocks, &Order::check_disjoint}) {
      if (auto found = (this->*step)()) return with_witnesses(*std::move(found));
    }
    if (refusals_.empty()) return InOrder{};
    auto found = place_refusals();
    const auto* clash = base::get_if<Clash>(&found);
    return clash ? with_witnesses(*clash) : std::move(found);
  }

 private:
  using What = Access::What;
  using MaybeClash = std::optional<Clash>;

  static bool writes(const Access& access) { return access.what == What::write || access.what == What::swap; }

  bool find_writers() {
    for (std::uint32_t i = 0; i < accesses_.size(); ++i) {
      if (!writes(accesses_[i])) continue;
      Written& value = values_[accesses_[i].to];
      if (accesses_[i].to == 0 || value.writer != kNone) return false;
      value.writer = i;
    }
    return true;
  }

  // Marks the values that were certainly written. A write with an unknown outcome has happened if its value
  // was observed.
  MaybeClash mark_needed() {
    std::vector<std::uint32_t> open;
    const auto find = [&](std::uint32_t value, std::uint32_t by) -> MaybeClash {
      if (value != 0 && values_[value].writer == kNone) {
        // With consecutive values, the cause may be that the previous value never ended.
        const auto before = consecutive_ && value > 1 ? values_[value - 1].writer : kNone;
        return before == kNone || before == by ? Clash{{by}} : Clash{{by, before}};
      }
      Written& found = values_[value];
      found.found_by = found.found_by == kNone ? by : found.found_by;
      const bool was_needed = std::exchange(found.needed, true);
      if (value == 0) return std::nullopt;
      // The loop below visits every access with a known outcome anyway.
      if (const bool is_open = accesses_[found.writer].ret == kNever; is_open & !was_needed)
        open.push_back(found.writer);
      return std::nullopt;
    };
    for (std::uint32_t i = 0; i < accesses_.size(); ++i) {
      const Access& access = accesses_[i];
      if (access.ret == kNever) continue;
      if (access.what == What::refuse) refusals_.push_back(i);
      if (writes(access)) values_[access.to].needed = true;
      if (access.what == What::read || access.what == What::swap) {
        if (auto clash = find(access.from, i)) return clash;
      }
      if (access.what != What::read) continue;
      values_[access.from].first_return.fall(access.ret, i);
      values_[access.from].last_call.rise(access.call, i);
    }
    while (!open.empty()) {
      const auto writer = open.back();
      open.pop_back();
      if (accesses_[writer].what != What::swap) continue;
      if (auto clash = find(accesses_[writer].from, writer)) return clash;
    }
    return std::nullopt;
  }

  bool happened(std::uint32_t access) const {
    return accesses_[access].ret != kNever ||
           (writes(accesses_[access]) && values_[accesses_[access].to].needed);
  }

  MaybeClash link() {
    if (consecutive_) return link_consecutive();
    for (std::uint32_t i = 0; i < accesses_.size(); ++i) {
      const Access& access = accesses_[i];
      if (access.what != What::swap || !happened(i)) continue;
      Written& from = values_[access.from];
      if (from.next != kNone) return with_writers({i, values_[from.next].writer});
      from.next = access.to;
    }
    return std::nullopt;
  }

  MaybeClash link_consecutive() {
    std::uint32_t last = 0;
    for (std::uint32_t value = 1; value < values_.size(); ++value) {
      if (!values_[value].needed || values_[value].writer == kNone) continue;
      const Access& writer = accesses_[values_[value].writer];
      if (writer.what == What::swap && writer.from != last) {
        Clash found{{values_[value].writer}};
        if (last != 0) found.accesses.push_back(values_[last].writer);
        return found;
      }
      values_[last].next = value;
      last = value;
    }
    return std::nullopt;
  }

  // Builds each block from its first value, and finds accesses that are too late or too early within it.
  MaybeClash build_blocks() {
    std::size_t in_blocks = 0;
    for (std::uint32_t value = 0; value < values_.size(); ++value) {
      if (value != 0 && !is_head(value)) continue;
      Block block{value};
      if (value == 0) block.first_return.time = kEver;
      for (auto at = value; at != kNone; at = values_[at].next, ++in_blocks) {
        if (auto clash = add(block, at)) return clash;
      }
      blocks_.push_back(block);
    }
    std::size_t real = 1;
    for (std::uint32_t value = 1; value < values_.size(); ++value) real += is_real(value) ? 1 : 0;
    return in_blocks == real ? std::nullopt : MaybeClash(cycle());
  }

  bool is_real(std::uint32_t value) const { return values_[value].needed && values_[value].writer != kNone; }
  bool is_head(std::uint32_t value) const {
    return is_real(value) && !consecutive_ && accesses_[values_[value].writer].what == What::write;
  }

  MaybeClash add(Block& block, std::uint32_t at) {
    const Written& value = values_[at];
    const auto take = [&](Bound first_return, Bound last_call) -> MaybeClash {
      if (first_return.time < block.last_call.time) return too_late(block.last_call.access);
      block.first_return.fall(first_return.time, first_return.access);
      block.last_call.rise(last_call.time, last_call.access);
      return std::nullopt;
    };
    if (at != 0) {
      const Access& writer = accesses_[value.writer];
      if (auto clash = take({writer.ret, value.writer}, {writer.call, value.writer})) return clash;
    }
    return take(value.first_return, value.last_call);
  }

  // Pairs `late` with the nearest later access in its block that returned before `late` was called.
  Clash too_late(std::uint32_t late) const {
    const Access& access = accesses_[late];
    const bool reads = access.what == What::read;
    Clash found{{late}};
    for (auto at = reads ? access.from : access.to; at != kNone; at = values_[at].next) {
      const Written& value = values_[at];
      const bool is_own = at == (reads ? access.from : access.to);
      if (!is_own && accesses_[value.writer].ret < access.call) {
        found.accesses.push_back(value.writer);
        return found;
      }
      if ((!is_own || !reads) && value.first_return.time < access.call) {
        found.accesses.push_back(value.first_return.access);
        // No access lies between a writer and its reader.
        if (!is_own) found.accesses.push_back(value.writer);
        return found;
      }
    }
    return found;
  }

  // Returns swaps that form a cycle.
  Clash cycle() const {
    std::vector<bool> seen(values_.size());
    for (const Block& block : blocks_) {
      for (auto at = block.head; at != kNone; at = values_[at].next) seen[at] = true;
    }
    std::uint32_t first = 1;
    while (seen[first] || !is_real(first)) ++first;
    // Following the swaps backwards from an unreachable value leads into the cycle.
    for (std::size_t i = 0; i < values_.size(); ++i) first = accesses_[values_[first].writer].from;
    Clash found;
    for (auto at = first;;) {
      const auto writer = values_[at].writer;
      if (std::ranges::find(found.accesses, writer) == found.accesses.end()) found.accesses.push_back(writer);
      at = accesses_[writer].from;
      if (at == first) break;
    }
    return found;
  }

  // Checks that no two blocks overlap.
  MaybeClash check_disjoint() {
    std::vector<const Block*> lasting;
    for (const Block& block : blocks_) {
      if (block.lasts()) lasting.push_back(&block);
    }
    const auto by_return = [](const Block* block) { return block->first_return.time; };
    if (!std::ranges::is_sorted(lasting, {}, by_return)) std::ranges::sort(lasting, {}, by_return);
    for (std::size_t i = 1; i < lasting.size(); ++i) {
      if (clash(*lasting[i - 1], *lasting[i])) return two_at_once(*lasting[i], *lasting[i - 1]);
    }
    for (const Block& block : blocks_) {
      if (block.lasts()) continue;
      const auto next = std::ranges::lower_bound(lasting, block.last_call.time, {}, by_return);
      if (next != lasting.begin() && clash(**std::prev(next), block))
        return two_at_once(block, **std::prev(next));
    }
    return std::nullopt;
  }

  MaybeClash two_at_once(const Block& a, const Block& b) const {
    Clash found;
    for (const auto access :
         {a.last_call.access, b.last_call.access, b.first_return.access, a.first_return.access}) {
      if (access != kNone && std::ranges::find(found.accesses, access) == found.accesses.end())
        found.accesses.push_back(access);
    }
    return with_writers(std::move(found.accesses));
  }

  // Adds the writers of the values that the accesses observed.
  Clash with_writers(std::vector<std::uint32_t> accesses) const {
    for (std::size_t i = 0, count = accesses.size(); i < count; ++i) {
      const Access& access = accesses_[accesses[i]];
      const auto writer = writes(access) && access.what != What::swap ? kNone : values_[access.from].writer;
      if (writer != kNone && std::ranges::find(accesses, writer) == accesses.end())
        accesses.push_back(writer);
    }
    return {std::move(accesses)};
  }

  // For each write with an unknown outcome, adds the access that proves that it happened. An access with a
  // known outcome is moved to the front.
  Clash with_witnesses(Clash found) const {
    auto& accesses = found.accesses;
    for (std::size_t i = 0; i < accesses.size(); ++i) {
      const Access& access = accesses_[accesses[i]];
      if (access.ret != kNever || !writes(access)) continue;
      const auto witness = values_[access.to].found_by;
      if (witness != kNone && std::ranges::find(accesses, witness) == accesses.end())
        accesses.push_back(witness);
    }
    const auto known =
        std::ranges::find_if(accesses, [&](auto access) { return accesses_[access].ret != kNever; });
    if (known != accesses.end()) std::rotate(accesses.begin(), known, known + 1);
    return found;
  }

  // The period during which one value is in the register.
  struct Period {
    std::uint32_t value;
    std::int64_t from;                    // the earliest start found so far
    std::vector<std::uint32_t> refusals;  // the refusals of this value
  };

  // Places every value as early as possible. A value that would then cover a whole refusal is postponed.
  ValueOrder place_refusals() {
    auto periods = order_values_by_block();
    std::vector<std::uint32_t> place(values_.size(), kNone);
    for (std::uint32_t i = 0; i < periods.size(); ++i) place[periods[i].value] = i;
    for (const auto refusal : refusals_) {
      const auto at = place[accesses_[refusal].from];
      if (at == kNone) continue;
      if (auto clash = surely_there(refusal)) return *std::move(clash);
      periods[at].refusals.push_back(refusal);
    }
    std::size_t steps = 8 * (periods.size() + refusals_.size()) + 64;
    for (std::size_t i = 0; i < periods.size();) {
      if (steps-- == 0) return Inconclusive{};
      if (!move_up(periods, i)) return Inconclusive{};
      const auto later = postpone(periods, i);
      if (!later) {
        ++i;
      } else {
        periods[i].from = *later;
        // The previous value now lasts longer, and may cover one of its own refusals.
        i -= i > 0 ? 1 : 0;
      }
    }
    return InOrder{};
  }

  // Orders the blocks that span an interval by time, and places each other block as late as possible.
  std::vector<Period> order_values_by_block() const {
    std::vector<const Block*> lasting, others;
    for (const Block& block : blocks_)
      (block.lasts() || block.head == 0 ? lasting : others).push_back(&block);
    const auto by_return = [](const Block* block) { return block->first_return.time; };
    std::ranges::sort(lasting, {}, by_return);
    std::ranges::sort(others, {}, by_return);
    std::vector<Period> periods;
    const auto add = [&](const Block& block) {
      for (auto at = block.head; at != kNone; at = values_[at].next) periods.push_back({at, kEver, {}});
    };
    std::size_t next = 0;
    for (const Block* block : lasting) {
      while (next < others.size() && others[next]->first_return.time < block->last_call.time)
        add(*others[next++]);
      add(*block);
    }
    while (next < others.size()) add(*others[next++]);
    return periods;
  }

  // Moves a value to the earliest time that its predecessors allow. Returns false if that is too late for its
  // readers.
  bool move_up(std::vector<Period>& periods, std::size_t i) const {
    const Written& value = values_[periods[i].value];
    if (i > 0) {
      const Written& before = values_[periods[i - 1].value];
      periods[i].from = std::max({periods[i].from, periods[i - 1].from, before.last_call.time});
    }
    if (periods[i].value == 0) return periods[i].from == kEver;
    const Access& writer = accesses_[value.writer];
    periods[i].from = std::max(periods[i].from, writer.call);
    return periods[i].from <= std::min(writer.ret, value.first_return.time);
  }

  // Returns the time to which a refusal forces the value to be postponed, or nullopt if none does.
  std::optional<std::int64_t> postpone(const std::vector<Period>& periods, std::size_t i) const {
    auto gone = kNever;
    if (i + 1 < periods.size()) {
      const auto next = accesses_[values_[periods[i + 1].value].writer].call;
      gone = std::max({periods[i].from, values_[periods[i].value].last_call.time, next, periods[i + 1].from});
    }
    std::optional<std::int64_t> until;
    for (const auto refusal : periods[i].refusals) {
      const Access& access = accesses_[refusal];
      if (periods[i].from < access.call && gone > access.ret)
        until = std::max(until.value_or(kEver), access.call);
    }
    return until;
  }

  // Finds a contradiction if the value, or a later one, was observed before the refusal was called, and the
  // value, or an earlier one, was observed after the refusal returned.
  MaybeClash surely_there(std::uint32_t refusal) const {
    const Access& access = accesses_[refusal];
    const Written& value = values_[access.from];
    const bool was_there =
        access.from == 0 || std::min(accesses_[value.writer].ret, value.first_return.time) < access.call;
    Bound last = value.last_call;
    if (value.next != kNone)
      last.rise(accesses_[values_[value.next].writer].call, values_[value.next].writer);
    if (!was_there || last.time <= access.ret) return std::nullopt;
    Clash found{{refusal}};
    if (access.from != 0)
      found.accesses.push_back(accesses_[value.writer].ret < access.call ? value.writer
                                                                         : value.first_return.access);
    found.accesses.push_back(last.access);
    return with_writers(std::move(found.accesses));
  }

  std::span<const Access> accesses_;
  LargeArray<Written> values_;
  bool consecutive_;
  std::vector<std::uint32_t> refusals_;
  LargeArray<Block> blocks_;
};

}  // namespace

ValueOrder order_values(std::span<const Access> accesses, std::uint32_t values, bool consecutive) {
  return Order(accesses, values, consecutive).check();
}

}  // namespace check
