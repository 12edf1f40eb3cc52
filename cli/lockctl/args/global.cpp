#include "cli/lockctl/args/global.hpp"

#include "core/api/transaction.hpp"

namespace lockctl {
namespace {

std::string prefix_of(const std::string& ns) {
  return ns.empty() || ns.ends_with('/') ? ns : ns + "/";
}

}  // namespace

std::string Global::full_name(const std::string& name) const {
  // For a key, the namespace follows the prefix that distinguishes keys from names.
  if (lock::is_scoped(name)) return lock::scoped(prefix_of(ns) + name.substr(lock::kKeyScope.size()));
  return prefix_of(ns) + name;
}

std::string Global::short_name(const std::string& full) const {
  const auto prefix = prefix_of(ns);
  return full.starts_with(prefix) ? full.substr(prefix.size()) : full;
}

Origin Global::origin_of(const std::string& key) const {
  const auto found = origins.find(key);
  return found == origins.end() ? Origin{Origin::Kind::flag, "--" + key} : found->second;
}

}  // namespace lockctl
