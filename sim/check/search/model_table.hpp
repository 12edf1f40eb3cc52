// The models that there are, a row each.
#pragma once

#include <optional>
#include <span>

#include "sim/check/models/accesses.hpp"
#include "sim/check/search/judge.hpp"

namespace check {

struct ModelKind {
  Model model;
  const char* name;
  // Whether the operation and its outcome belong to the model.
  bool (*fits)(const Operation& operation);
  Judged (*search)(std::span<const Item> items, const Budget& budget);
  // As a register, where the values tell the order; nullptr: never.
  std::optional<Accesses> (*accesses)(std::span<const Item> items);
};

std::span<const ModelKind> models();
const ModelKind& kind_of(Model model);

}  // namespace check
