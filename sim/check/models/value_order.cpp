#include "sim/check/models/value_order.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/check/util/large_array.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

constexpr std::uint32_t kNone = std::numeric_limits<std::uint32_t>::max();

// An access by its call or its return.
struct Bound {
  std::int64_t time;
  std::uint32_t access = kNone;

  // Without branches: the processor guesses half of these wrong.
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
  std::uint32_t next = kNone;  // by whoever swaps it away
  bool needed = false;
  std::uint32_t found_by = kNone;  // the first who needs it
  Bound first_return{kNever};      // of those who read it
  Bound last_call{kEver};
};

// Values that follow one another, and the time that they must be there.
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
  Order(std::span<const Access> accesses, std::uint32_t values, bool in_turn)
      : accesses_(accesses), values_(values), in_turn_(in_turn) {}

  ValueOrder judge() {
    if (!find_writers()) return CantTell{};
    for (auto step : {&Order::need, &Order::link, &Order::gather, &Order::set_apart}) {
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

  // What has no outcome has happened where somebody has found its value.
  MaybeClash need() {
    std::vector<std::uint32_t> open;
    const auto find = [&](std::uint32_t value, std::uint32_t by) -> MaybeClash {
      if (value != 0 && values_[value].writer == kNone) {
        // Where values follow one another it may be that the one before it never ended.
        const auto before = in_turn_ && value > 1 ? values_[value - 1].writer : kNone;
        return before == kNone || before == by ? Clash{{by}} : Clash{{by, before}};
      }
      Written& found = values_[value];
      found.found_by = found.found_by == kNone ? by : found.found_by;
      const bool was_needed = std::exchange(found.needed, true);
      if (value == 0) return std::nullopt;
      // Whoever has an outcome is looked at anyway.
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
    if (in_turn_) return link_in_turn();
    for (std::uint32_t i = 0; i < accesses_.size(); ++i) {
      const Access& access = accesses_[i];
      if (access.what != What::swap || !happened(i)) continue;
      Written& from = values_[access.from];
      if (from.next != kNone) return with_writers({i, values_[from.next].writer});
      from.next = access.to;
    }
    return std::nullopt;
  }

  MaybeClash link_in_turn() {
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

  // Each block from its first value on; who comes too late or too early within it.
  MaybeClash gather() {
    std::size_t gathered = 0;
    for (std::uint32_t value = 0; value < values_.size(); ++value) {
      if (value != 0 && !is_head(value)) continue;
      Block block{value};
      if (value == 0) block.first_return.time = kEver;
      for (auto at = value; at != kNone; at = values_[at].next, ++gathered) {
        if (auto clash = add(block, at)) return clash;
      }
      blocks_.push_back(block);
    }
    std::size_t real = 1;
    for (std::uint32_t value = 1; value < values_.size(); ++value) real += is_real(value) ? 1 : 0;
    return gathered == real ? std::nullopt : MaybeClash(circle());
  }

  bool is_real(std::uint32_t value) const { return values_[value].needed && values_[value].writer != kNone; }
  bool is_head(std::uint32_t value) const {
    return is_real(value) && !in_turn_ && accesses_[values_[value].writer].what == What::write;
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

  // The nearest behind it in the block that had returned when it was called.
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
        // Between a writer and who read him stands nothing.
        if (!is_own) found.accesses.push_back(value.writer);
        return found;
      }
    }
    return found;
  }

  // Values that come from one another.
  Clash circle() const {
    std::vector<bool> seen(values_.size());
    for (const Block& block : blocks_) {
      for (auto at = block.head; at != kNone; at = values_[at].next) seen[at] = true;
    }
    std::uint32_t first = 1;
    while (seen[first] || !is_real(first)) ++first;
    // Back along its swaps: whoever comes from nowhere ends in the circle.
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

  // No two blocks are there at once.
  MaybeClash set_apart() {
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
      const auto behind = std::ranges::lower_bound(lasting, block.last_call.time, {}, by_return);
      if (behind != lasting.begin() && clash(**std::prev(behind), block))
        return two_at_once(block, **std::prev(behind));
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

  // What was found was written first.
  Clash with_writers(std::vector<std::uint32_t> accesses) const {
    for (std::size_t i = 0, count = accesses.size(); i < count; ++i) {
      const Access& access = accesses_[accesses[i]];
      const auto writer = writes(access) && access.what != What::swap ? kNone : values_[access.from].writer;
      if (writer != kNone && std::ranges::find(accesses, writer) == accesses.end())
        accesses.push_back(writer);
    }
    return {std::move(accesses)};
  }

  // Of what has no outcome, who shows that it happened. One with an outcome comes first.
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

  // A value that is written at one moment and gone at the next.
  struct Stay {
    std::uint32_t value;
    std::int64_t from;                    // at the earliest, as things stand
    std::vector<std::uint32_t> refusals;  // of it
  };

  // Every value as early as it can be. Where a refusal then meets the value all the time, it must come later.
  ValueOrder place_refusals() {
    auto stays = line_up();
    std::vector<std::uint32_t> place(values_.size(), kNone);
    for (std::uint32_t i = 0; i < stays.size(); ++i) place[stays[i].value] = i;
    for (const auto refusal : refusals_) {
      const auto at = place[accesses_[refusal].from];
      if (at == kNone) continue;
      if (auto clash = surely_there(refusal)) return *std::move(clash);
      stays[at].refusals.push_back(refusal);
    }
    std::size_t steps = 8 * (stays.size() + refusals_.size()) + 64;
    for (std::size_t i = 0; i < stays.size();) {
      if (steps-- == 0) return CantTell{};
      if (!move_up(stays, i)) return CantTell{};
      const auto later = put_off(stays, i);
      if (!later) {
        ++i;
      } else {
        stays[i].from = *later;
        // Whoever was refused the value before may now have met it for too long.
        i -= i > 0 ? 1 : 0;
      }
    }
    return InOrder{};
  }

  // The blocks that last in their order, and each other one as late as it can be.
  std::vector<Stay> line_up() const {
    std::vector<const Block*> lasting, others;
    for (const Block& block : blocks_)
      (block.lasts() || block.head == 0 ? lasting : others).push_back(&block);
    const auto by_return = [](const Block* block) { return block->first_return.time; };
    std::ranges::sort(lasting, {}, by_return);
    std::ranges::sort(others, {}, by_return);
    std::vector<Stay> stays;
    const auto add = [&](const Block& block) {
      for (auto at = block.head; at != kNone; at = values_[at].next) stays.push_back({at, kEver, {}});
    };
    std::size_t next = 0;
    for (const Block* block : lasting) {
      while (next < others.size() && others[next]->first_return.time < block->last_call.time)
        add(*others[next++]);
      add(*block);
    }
    while (next < others.size()) add(*others[next++]);
    return stays;
  }

  // To the earliest moment that those before allow; false: too late for those who found it.
  bool move_up(std::vector<Stay>& stays, std::size_t i) const {
    const Written& value = values_[stays[i].value];
    if (i > 0) {
      const Written& before = values_[stays[i - 1].value];
      stays[i].from = std::max({stays[i].from, stays[i - 1].from, before.last_call.time});
    }
    if (stays[i].value == 0) return stays[i].from == kEver;
    const Access& writer = accesses_[value.writer];
    stays[i].from = std::max(stays[i].from, writer.call);
    return stays[i].from <= std::min(writer.ret, value.first_return.time);
  }

  // Until when a value must be put off, since somebody was refused it; nothing: all is well.
  std::optional<std::int64_t> put_off(const std::vector<Stay>& stays, std::size_t i) const {
    auto gone = kNever;
    if (i + 1 < stays.size()) {
      const auto next = accesses_[values_[stays[i + 1].value].writer].call;
      gone = std::max({stays[i].from, values_[stays[i].value].last_call.time, next, stays[i + 1].from});
    }
    std::optional<std::int64_t> until;
    for (const auto refusal : stays[i].refusals) {
      const Access& access = accesses_[refusal];
      if (stays[i].from < access.call && gone > access.ret)
        until = std::max(until.value_or(kEver), access.call);
    }
    return until;
  }

  // Somebody had found the value, or a later one, when it was called, and somebody found it, or an earlier
  // one, when it had returned.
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
  bool in_turn_;
  std::vector<std::uint32_t> refusals_;
  LargeArray<Block> blocks_;
};

}  // namespace

ValueOrder order_values(std::span<const Access> accesses, std::uint32_t values, bool in_turn) {
  return Order(accesses, values, in_turn).judge();
}

}  // namespace check
