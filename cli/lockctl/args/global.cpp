#include "cli/lockctl/args/global.hpp"

#include "core/api/keys.hpp"
#include "core/api/namespace_prefix.hpp"

namespace lockctl {

std::string Global::full_name(const std::string& name) const {
  // For a key, the namespace follows the prefix that distinguishes keys from names.
  if (lock::is_scoped(name))
    return lock::scoped(lock::namespace_prefix(ns) + name.substr(lock::kKeyScope.size()));
  return lock::namespace_prefix(ns) + name;
}

std::string Global::short_name(const std::string& full) const {
  const auto prefix = lock::namespace_prefix(ns);
  return full.starts_with(prefix) ? full.substr(prefix.size()) : full;
}

Origin Global::origin_of(const std::string& key) const {
  const auto found = origins.find(key);
  return found == origins.end() ? Origin{Origin::Kind::flag, "--" + key} : found->second;
}

}  // namespace lockctl
