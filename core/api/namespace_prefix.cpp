#include "core/api/namespace_prefix.hpp"

#include "core/api/types.hpp"
#include "core/base/redact.hpp"

namespace lock {

std::string namespace_prefix(const std::string& ns) {
  return ns.empty() || ns.ends_with('/') ? ns : ns + "/";
}

base::Result<std::string> checked_namespace_prefix(const std::string& ns) {
  auto prefix = namespace_prefix(ns);
  if (const auto checked = check_name(prefix + "x"); !checked) return base::Error{checked.error()};
  // Other clients can see names.
  if (base::contains_access_key(ns))
    return base::Error{"the value contains an access key, which belongs in LOCKD_ACCESS_KEY"};
  return prefix;
}

}  // namespace lock
