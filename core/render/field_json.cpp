#include "core/render/field_json.hpp"

#include <algorithm>

namespace render {

JsonRule JsonFields::next_rule() {
  // The list reads "a, b, SINCE(2, c)". An item with an opening parenthesis begins a group and is no field.
  std::string_view name;
  do {
    name = names_.substr(0, names_.find(','));
    names_.remove_prefix(std::min(name.size() + 2, names_.size()));
  } while (name.find('(') != std::string_view::npos);
  if (name.ends_with(')')) name.remove_suffix(1);

  const auto* found = std::ranges::find(rules_, name, &JsonRule::field);
  JsonRule rule = found == rules_.end() ? JsonRule{name} : *found;
  if (rule.key.empty()) rule.key = name;
  return rule;
}

}  // namespace render
