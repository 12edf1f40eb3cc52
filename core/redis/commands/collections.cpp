#include "core/redis/commands/collections.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <tuple>
#include <utility>

#include "core/base/heap_bytes.hpp"

namespace redis {
namespace {

using Field = Hash::Item;
using Scored = SortedSet::Item;

// The result depends on the length alone, so that it is the same for a copy.
Footprint footprint_of_item(const std::string& text) {
  std::size_t length_bytes = 1;
  for (auto rest = text.size() >> 7; rest > 0; rest >>= 7) ++length_bytes;
  const bool is_on_heap = text.size() > std::string().capacity();
  return {sizeof(std::string) + (is_on_heap ? text.size() + base::kAllocationOverheadBytes : 0),
          length_bytes + text.size()};
}

Footprint footprint_of_item(const Field& field) {
  const auto name = footprint_of_item(field.first), text = footprint_of_item(field.second);
  return {name.memory + text.memory, name.stored + text.stored};
}

Footprint footprint_of_item(const Scored& scored) {
  const auto member = footprint_of_item(scored.first);
  return {member.memory + sizeof(double),
          member.stored + footprint_of_item(encode_score(scored.second)).stored};
}

// The memory that a container needs for each element besides the element itself.
template <class Items>
constexpr std::size_t kNodeBytes = base::kMapNodeBytes + sizeof(void*);  // with its place in a RankIndex
template <>
constexpr std::size_t kNodeBytes<std::map<std::string, std::string>> = base::kMapNodeBytes;
template <>
constexpr std::size_t kNodeBytes<std::deque<std::string>> = 0;

struct RanksBefore {
  bool operator()(const std::string* one, const std::string* other) const { return *one < *other; }
  bool operator()(const Scored* one, const Scored* other) const {
    return std::tie(one->second, one->first) < std::tie(other->second, other->first);
  }
};

// Moves the other elements over the first `most` that equal `item`, and returns the range that is left over.
template <class Iterator>
std::pair<Iterator, Iterator> squeeze_out(const Iterator& first, const Iterator& last,
                                          const std::string& item, std::size_t most) {
  auto end = first;
  for (; end != last && most > 0; ++end) most -= *end == item ? 1 : 0;
  return {std::remove(first, end, item), end};
}

}  // namespace

std::string encode_score(double score) {
  constexpr double kExact = 1e15;
  if (std::trunc(score) == score && std::fabs(score) < kExact)
    return std::to_string(static_cast<std::int64_t>(score));
  char text[32];
  return {text, std::to_chars(std::begin(text), std::end(text), score).ptr};
}

template <class Items>
void Collection<Items>::count(const Item& item) {
  const auto [memory, stored] = footprint_of_item(item);
  footprint_.memory += kNodeBytes<Items> + memory;
  footprint_.stored += stored;
}

template <class Items>
void Collection<Items>::discount(const Item& item) {
  const auto [memory, stored] = footprint_of_item(item);
  footprint_.memory -= kNodeBytes<Items> + memory;
  footprint_.stored -= stored;
}

template <class Item>
template <class Items>
const std::vector<const Item*>& RankIndex<Item>::of(const Items& items) {
  // Threads share the empty collection that stands for an absent key.
  if (items.empty()) return ranked_;
  changes_since_use_ = 0;
  if (!ranked_.empty()) return ranked_;
  ranked_.reserve(items.size());
  for (const auto& item : items) ranked_.push_back(&item);
  if (!std::ranges::is_sorted(ranked_, RanksBefore())) std::ranges::sort(ranked_, RanksBefore());
  return ranked_;
}

// Each change moves a part of the index, so after many changes it is cheaper to build it again.
template <class Item>
bool RankIndex<Item>::begin_change() {
  constexpr std::size_t kChangesMax = 256;
  if (++changes_since_use_ > kChangesMax) ranked_.clear();
  return !ranked_.empty();
}

template <class Item>
void RankIndex<Item>::add(const Item& item) {
  if (begin_change()) ranked_.insert(std::ranges::lower_bound(ranked_, &item, RanksBefore()), &item);
}

template <class Item>
void RankIndex<Item>::remove(const Item& item) {
  if (begin_change()) ranked_.erase(std::ranges::lower_bound(ranked_, &item, RanksBefore()));
}

List::List(std::initializer_list<std::string> items) {
  for (const auto& item : items) push(item, false);
}

void List::insert(std::size_t position, std::string item) {
  count(item);
  items_.insert(items_.begin() + static_cast<std::ptrdiff_t>(position), std::move(item));
}

void List::replace(std::size_t position, std::string item) {
  discount(items_[position]);
  count(item);
  items_[position].swap(item);
}

std::string List::pop(bool from_left) {
  auto item = std::move(from_left ? items_.front() : items_.back());
  from_left ? items_.pop_front() : items_.pop_back();
  discount(item);
  return item;
}

std::size_t List::remove(const std::string& item, std::size_t most, bool from_left) {
  const auto before = size();
  if (from_left) {
    const auto [first, last] = squeeze_out(items_.begin(), items_.end(), item, most);
    items_.erase(first, last);
  } else {
    const auto [first, last] = squeeze_out(items_.rbegin(), items_.rend(), item, most);
    items_.erase(last.base(), first.base());
  }
  for (auto left = size(); left < before; ++left) discount(item);
  return before - size();
}

Hash::Hash(std::initializer_list<Item> items) {
  for (const auto& [field, text] : items) set(field, text);
}

const std::string* Hash::find(const std::string& field) const {
  const auto at = items_.find(field);
  return at == items_.end() ? nullptr : &at->second;
}

// Here and below, the hint spares the search when a stored value is read, whose elements are in byte order.
bool Hash::set(std::string field, std::string text) {
  const auto before = size();
  const auto at = items_.try_emplace(items_.end(), std::move(field));
  if (size() == before) discount(*at);
  at->second.swap(text);
  count(*at);
  return size() > before;
}

bool Hash::erase(const std::string& field) {
  const auto at = items_.find(field);
  if (at == items_.end()) return false;
  discount(*at);
  items_.erase(at);
  return true;
}

Set::Set(std::initializer_list<std::string> members) {
  for (const auto& member : members) insert(member);
}

std::span<const Set::Item* const> Set::ranked() const {
  return index_.of(items_);
}

bool Set::insert(std::string member) {
  const auto before = size();
  const auto at = items_.insert(items_.end(), std::move(member));
  if (size() == before) return false;
  count(*at);
  index_.add(*at);
  return true;
}

bool Set::erase(const std::string& member) {
  const auto at = items_.find(member);
  if (at == items_.end()) return false;
  discount(*at);
  index_.remove(*at);
  items_.erase(at);
  return true;
}

SortedSet::SortedSet(std::initializer_list<Item> items) {
  for (const auto& [member, score] : items) set(member, score);
}

const double* SortedSet::find(const std::string& member) const {
  const auto at = items_.find(member);
  return at == items_.end() ? nullptr : &at->second;
}

std::span<const SortedSet::Item* const> SortedSet::ranked() const {
  return index_.of(items_);
}

std::size_t SortedSet::rank_of(const std::string& member) const {
  const auto all = ranked();
  const auto at = std::ranges::lower_bound(all, &*items_.find(member), RanksBefore());
  return static_cast<std::size_t>(at - all.begin());
}

void SortedSet::set(std::string member, double score) {
  const auto before = size();
  const auto at = items_.try_emplace(items_.end(), std::move(member));
  if (size() == before) {
    discount(*at);
    index_.remove(*at);
  }
  at->second = score + 0.0;
  count(*at);
  index_.add(*at);
}

bool SortedSet::erase(const std::string& member) {
  const auto at = items_.find(member);
  if (at == items_.end()) return false;
  discount(*at);
  index_.remove(*at);
  items_.erase(at);
  return true;
}

}  // namespace redis
