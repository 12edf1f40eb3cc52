#include "sim/check/search/judge.hpp"

#include <algorithm>

#include "sim/check/search/model_table.hpp"
#include "sim/check/util/timestamps.hpp"

namespace check {

namespace {

// Whether one call that returns when another begins comes before it depends on whose they are (timeline.hpp).
// In order where all do, or out of order where none does: that settles it.
std::optional<Found> judge_by_values(std::span<const Item> items, Model model) {
  const auto& kind = kind_of(model);
  if (!kind.accesses || std::ranges::any_of(items, kind.weakened)) return std::nullopt;
  auto accesses = kind.accesses(items);
  if (!accesses) return std::nullopt;
  const auto unorderable = [](std::vector<std::uint32_t> core) {
    const auto first = core.front();
    return Found(Unorderable{first, std::move(core)});
  };
  if (!accesses->contradiction.empty()) return unorderable(std::move(accesses->contradiction));
  constexpr std::int64_t far = kNever / 4;
  for (auto& access : accesses->all) {
    if (access.call > far || access.call < -far || (access.ret > far && access.ret != kNever))
      return std::nullopt;
    access.call *= 2;
    if (access.ret != kNever) access.ret = std::max(access.call, access.ret * 2 - 1);
  }
  if (base::holds_alternative<InOrder>(order_values(accesses->all, accesses->values, accesses->consecutive)))
    return Ordered{};
  for (auto& access : accesses->all) {
    if (access.ret != kNever) access.ret += access.ret & 1;
  }
  const auto order = order_values(accesses->all, accesses->values, accesses->consecutive);
  const auto* clash = base::get_if<Clash>(&order);
  if (!clash) return std::nullopt;
  std::vector<std::uint32_t> core;
  const auto add = [&](std::uint32_t item) {
    if (item != Timeline::none && std::ranges::find(core, item) == core.end()) core.push_back(item);
  };
  for (const auto access : clash->accesses) add(accesses->items[access]);
  for (const auto access : clash->accesses) {
    if (access < accesses->shown_by.size()) add(accesses->shown_by[access]);
  }
  return unorderable(std::move(core));
}

}  // namespace

Judged judge(std::span<const Item> items, Model model, const Budget& budget) {
  if (auto found = judge_by_values(items, model)) return {*std::move(found), 0};
  return search(items, model, budget);
}

Judged search(std::span<const Item> items, Model model, const Budget& budget) {
  return kind_of(model).search(items, budget);
}

std::vector<Item> shrink(std::vector<Item> items, Model model, const Budget& whole) {
  const auto weakened = kind_of(model).weakened;
  const bool is_of_locks = model == Model::lock || model == Model::once;
  // A search visits at least one configuration for each item. Long histories of locks need no search.
  const std::uint64_t least = is_of_locks ? 0 : 8 * items.size();
  const std::uint64_t work_max = std::max<std::uint64_t>(1'000'000, 16 * least);
  const Budget budget{std::max<std::uint64_t>(4'000, least), std::min(whole.bytes, std::uint64_t{1} << 28),
                      whole.is_over};
  std::uint64_t work = 0;
  std::vector<std::size_t> firm;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (!(items[i].*weakened)) firm.push_back(i);
  }
  // Loosened first to last: what a grant led to goes before the grant, which says more to a reader.
  std::stable_partition(firm.begin(), firm.end(),
                        [&](std::size_t i) { return !outcome<Granted>(*items[i].operation); });
  for (std::size_t chunk = std::max<std::size_t>(1, firm.size() / 2);;
       chunk = std::max<std::size_t>(1, chunk / 2)) {
    bool loosened = false;
    for (std::size_t from = 0; from < firm.size() && work < work_max;) {
      if (has_ended(whole)) return items;
      const auto to = std::min(from + chunk, firm.size());
      for (auto i = from; i < to; ++i) items[firm[i]].*weakened = true;
      const auto judged = judge(items, model, budget);
      work += items.size() + judged.configurations;
      if (base::holds_alternative<Unorderable>(judged.found)) {
        firm.erase(firm.begin() + static_cast<std::ptrdiff_t>(from),
                   firm.begin() + static_cast<std::ptrdiff_t>(to));
        loosened = true;
      } else {
        for (auto i = from; i < to; ++i) items[firm[i]].*weakened = false;
        from = to;
      }
    }
    if (work >= work_max || (chunk == 1 && !loosened)) return items;
  }
}

}  // namespace check
