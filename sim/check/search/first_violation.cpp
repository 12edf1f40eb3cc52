#include "sim/check/search/first_violation.hpp"

#include <algorithm>
#include <utility>

#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

// Numbers the replies from 1 in the order of their arrival.
class ReplyOrder {
 public:
  explicit ReplyOrder(std::span<const Item> items) : items_(items), numbers_(items.size()) {
    for (std::uint32_t i = 0; i < items.size(); ++i) {
      if (items[i].operation->end) replied_.push_back(i);
    }
    std::ranges::stable_sort(replied_, {}, [&](std::uint32_t i) {
      return std::pair(*items[i].operation->end, items[i].operation->start);
    });
    for (std::size_t i = 0; i < replied_.size(); ++i) numbers_[replied_[i]] = i + 1;
  }

  std::size_t size() const { return replied_.size(); }

  std::size_t last_of(const Unorderable& found) const {
    auto last = numbers_[found.item];
    for (const auto item : found.core) last = std::max(last, numbers_[item]);
    return last;
  }

  // The prefix of the last reply has all items.
  Prefix prefix(std::size_t reply) const {
    const auto now = reply == size() ? kNever : *items_[replied_[reply - 1]].operation->end;
    Prefix prefix;
    for (std::uint32_t i = 0; i < items_.size(); ++i) {
      auto item = items_[i];
      if (item.operation->start > now) continue;
      if (numbers_[i] == reply) prefix.last = static_cast<std::uint32_t>(prefix.items.size());
      prefix.originals.push_back(item.operation);
      if (numbers_[i] > reply) {
        Operation& open = prefix.open->emplace_back(*item.operation);
        open.end = std::nullopt;
        open.ret = std::nullopt;
        item.operation = &open;
      }
      prefix.items.push_back(item);
    }
    return prefix;
  }

 private:
  std::span<const Item> items_;
  std::vector<std::uint32_t> replied_;
  std::vector<std::size_t> numbers_;  // of each item; 0 if it has no reply
};

}  // namespace

FirstViolation first_violation(std::span<const Item> items, const Judged& whole, const CheckItems& check,
                               const Budget& budget) {
  const ReplyOrder replies(items);
  auto limited = at_most(budget, 100'000 + 2 * whole.configurations + 8 * items.size());
  limited.candidate = {};
  FirstViolation first{replies.prefix(replies.size()), base::get<Unorderable>(whole.found), true};
  // No violation was found up to the reply `low`, and one up to the reply `high`.
  std::size_t low = 0, high = replies.size();
  // The known violation is usually the first, so its last reply and a neighbor are tried before bisection.
  auto reply = replies.last_of(first.found);
  for (std::uint64_t tries = 0, work = 0; low + 1 < high; ++tries) {
    if (has_ended(budget) || work > 8 * limited.configurations) break;
    reply = tries < 2 ? std::clamp(reply, low + 1, high - 1) : low + (high - low) / 2;
    auto prefix = replies.prefix(reply);
    auto judged = check(prefix.items, limited);
    work += judged.configurations;
    if (auto* found = base::get_if<Unorderable>(&judged.found)) {
      first.prefix = std::move(prefix);
      first.found = std::move(*found);
      high = reply;
    } else {
      first.is_first = base::holds_alternative<Ordered>(judged.found);
      low = reply;
    }
  }
  first.is_first &= low + 1 == high;
  return first;
}

}  // namespace check
