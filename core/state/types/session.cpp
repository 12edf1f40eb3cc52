#include "core/state/types/session.hpp"

template struct base::VariantOperations<lock::Outcome>;

namespace lock {

void UsedNames::add(const KeyRange& names) {
  if (!is_known) return;
  if (!range) range = names;
  if (names.first < range->first) range->first = names.first;
  if (!range->end.empty() && (names.end.empty() || names.end > range->end)) range->end = names.end;
}

void UsedNames::add(const UsedNames& other) {
  if (!other.is_known) *this = {};
  if (other.range) add(*other.range);
}

}  // namespace lock
