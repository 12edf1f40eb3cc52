#include "sim/check/search/model_table.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "sim/check/models/model_kv.hpp"
#include "sim/check/models/model_lock.hpp"
#include "sim/check/models/model_register.hpp"
#include "sim/check/models/model_txn.hpp"

namespace check {

namespace {

template <class M, class... Args>
Judged search_with(std::span<const Item> items, const Budget& budget, const Args&... args) {
  const auto useful = M::useful(items);
  std::vector<Item> kept;
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < items.size(); ++i) {
    if (!useful[i]) continue;
    kept.push_back(items[i]);
    numbers.push_back(i);
  }
  M model(kept, args...);
  const Timeline timeline(kept, model.traits());
  Search<M> search(model, model.traits(), timeline, budget);
  Judged judged{search.run(), 0};
  judged.configurations = search.configurations();
  if (auto* unorderable = base::get_if<Unorderable>(&judged.found))
    unorderable->item = numbers[unorderable->item];
  return judged;
}

// Handles a name that is used only as a lock or only as a status record.
std::optional<Accesses> accesses_of_name(std::span<const Item> items) {
  auto accesses = accesses_of_lock(items);
  return accesses ? std::move(accesses) : accesses_of_record(items);
}

const ModelKind kModels[] = {
    {Model::lock, "lock", LockModel::fits,
     [](std::span<const Item> items, const Budget& budget) { return search_with<LockModel>(items, budget); },
     accesses_of_name},
    {Model::once, "once", LockModel::fits_job,
     [](std::span<const Item> items, const Budget& budget) { return search_with<LockModel>(items, budget); },
     nullptr},
    {Model::register_nil, "register", RegisterModel::fits,
     [](std::span<const Item> items, const Budget& budget) {
       return search_with<RegisterModel>(items, budget, Value());
     },
     [](std::span<const Item> items) { return accesses_of_register(items, Value()); }},
    {Model::register_zero, "register-zero", RegisterModel::fits,
     [](std::span<const Item> items, const Budget& budget) {
       return search_with<RegisterModel>(items, budget, Value("0"));
     },
     [](std::span<const Item> items) { return accesses_of_register(items, Value("0")); }},
    {Model::kv, "kv", KvModel::fits,
     [](std::span<const Item> items, const Budget& budget) { return search_with<KvModel>(items, budget); },
     accesses_of_text},
    {Model::txn, "txn", TxnModel::fits,
     [](std::span<const Item> items, const Budget& budget) { return search_with<TxnModel>(items, budget); },
     nullptr},
};

}  // namespace

std::span<const ModelKind> models() {
  return kModels;
}

const ModelKind& kind_of(Model model) {
  const auto* found = std::ranges::find(kModels, model, &ModelKind::model);
  CHECK(found != std::end(kModels));
  return *found;
}

}  // namespace check
