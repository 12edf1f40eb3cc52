#include "sim/check/search/frontier.hpp"

#include <bit>

namespace check {

namespace {

bool is_subset(RowView part, RowView whole) {
  return std::ranges::equal(part, whole, [](std::uint64_t a, std::uint64_t b) { return (a & ~b) == 0; });
}

std::uint32_t common_bits(RowView a, RowView b) {
  int count = 0;
  for (std::size_t i = 0; i < a.size(); ++i) count += std::popcount(a[i] & b[i]);
  return static_cast<std::uint32_t>(count);
}

}  // namespace

Frontier::Frontier(Shape shape, Excess excess, std::size_t variants_max)
    : shape_(std::move(shape)), excess_(excess), variants_max_(variants_max), key_(shape_.optional.size()) {}

RowView Frontier::row_of(const Layer& layer, std::uint32_t variant) const {
  return RowView(layer.cells).subspan(variant * key_.size(), key_.size());
}

std::uint32_t Frontier::cost_of(RowView row) const {
  return common_bits(row, shape_.optional) + 2 * common_bits(row, shape_.overwriting);
}

void Frontier::add(RowView row, bool is_unobserved) {
  Layer& layer = layers_.try_emplace(row[0], row.size()).first->second;
  for (std::size_t i = 0; i < row.size(); ++i) key_[i] = row[i] & ~shape_.optional[i];
  const auto [key, is_new] = layer.keys.insert(key_);
  if (is_new) layer.by_key.emplace_back();
  auto& kept = layer.by_key[key];
  if (std::ranges::any_of(kept, [&](std::uint32_t other) { return is_subset(row_of(layer, other), row); }))
    return;
  std::erase_if(kept, [&](std::uint32_t other) {
    return layer.variants[other].is_removed = is_subset(row, row_of(layer, other));
  });
  added_.assign(row.begin(), row.end());
  if (kept.size() == variants_max_) {
    if (!make_room(layer, kept)) return;
    is_unobserved &= excess_ == Excess::drop;
  }
  const auto number = static_cast<std::uint32_t>(layer.variants.size());
  const auto required = RowView(key_).subspan(shape_.first_bits);
  kept.push_back(number);
  layer.variants.push_back({cost_of(added_), is_unobserved});
  layer.cells.insert(layer.cells.end(), added_.begin(), added_.end());
  layer.waiting.emplace(common_bits(required, required), layer.variants.back().cost, number);
  ++variants_;
}

// Removes one of the kept variants in favor of `added_`. Returns false if `added_` is dropped instead.
bool Frontier::make_room(Layer& layer, std::vector<std::uint32_t>& kept) {
  is_exact_ = false;
  const auto removed = std::ranges::max_element(kept, {}, [&](std::uint32_t other) {
    return excess_ == Excess::drop ? layer.variants[other].cost : common_bits(added_, row_of(layer, other));
  });
  if (excess_ == Excess::merge) {
    std::ranges::transform(added_, row_of(layer, *removed), added_.begin(), std::bit_and());
  } else if (cost_of(added_) >= layer.variants[*removed].cost) {
    return false;
  }
  layer.variants[*removed].is_removed = true;
  kept.erase(removed);
  return true;
}

std::optional<bool> Frontier::take(Row& row) {
  for (; !layers_.empty(); layers_.erase(layers_.begin())) {
    Layer& layer = layers_.begin()->second;
    while (!layer.waiting.empty()) {
      const auto number = std::get<2>(layer.waiting.top());
      layer.waiting.pop();
      if (layer.variants[number].is_removed) continue;
      const auto taken = row_of(layer, number);
      row.assign(taken.begin(), taken.end());
      return layer.variants[number].is_unobserved;
    }
    variants_ -= layer.variants.size();
  }
  return std::nullopt;
}

}  // namespace check
