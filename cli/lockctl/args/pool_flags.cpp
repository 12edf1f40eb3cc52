#include "cli/lockctl/args/pool_flags.hpp"

#include "cli/common/join.hpp"
#include "cli/lockctl/args/lock_flags.hpp"
#include "cli/lockctl/args/values.hpp"
#include "core/state/parts/pool_table.hpp"

namespace lockctl {

std::string read_pool_name(const std::string& name, const Global& global) {
  if (name.find_first_of(",:") != std::string::npos)
    throw UsageError("invalid pool '" + name + "'; use the name of one pool, without `,` or `:`");
  check_name(name, global);
  return name;
}

lock::Labels read_labels(const std::vector<std::string>& values) {
  lock::Labels labels;
  for (const auto& list : values) {
    for (const auto& label : split_at_commas(list)) {
      // `gpu=$MODEL` with an unset variable must not select every GPU.
      if (label.ends_with('=')) throw UsageError("--label '" + label + "': missing value after `=`");
      const auto equals = label.find('=');
      const auto key = label.substr(0, equals);
      if (!labels.emplace(key, equals == std::string::npos ? "" : label.substr(equals + 1)).second)
        throw UsageError("--label: the key '" + key + "' appears twice; a label has one value");
      if (const auto refused = lock::refuse_labels(labels, lock::Tuning()))
        throw UsageError("--label '" + label + "': " + refused->text());
    }
  }
  return labels;
}

}  // namespace lockctl
