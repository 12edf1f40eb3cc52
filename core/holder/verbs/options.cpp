#include "core/holder/verbs/options.hpp"

#include "core/api/keys.hpp"
#include "core/api/namespace_prefix.hpp"

namespace holder {
namespace {

std::string names_of(const LockOptions& options) {
  if (!options.pattern.empty()) return options.pattern;
  std::string out;
  for (const auto& one : options.locks) out += (out.empty() ? "" : ",") + one.name;
  return out;
}

// Returns text such as ` of pool rigs with gpu=a100`.
std::string of_pool(const LockOptions& options) {
  const auto& labels = options.request.members->labels;
  return " of pool " + options.name + (labels.empty() ? "" : " with " + labels_text(labels));
}

}  // namespace

std::string Settings::full_name(const std::string& name) const {
  // For a key, the namespace follows the prefix that distinguishes keys from names.
  if (lock::is_scoped(name))
    return lock::scoped(lock::namespace_prefix(ns) + name.substr(lock::kKeyScope.size()));
  return lock::namespace_prefix(ns) + name;
}

std::string Settings::short_name(const std::string& full) const {
  const auto prefix = lock::namespace_prefix(ns);
  return full.starts_with(prefix) ? full.substr(prefix.size()) : full;
}

std::string labels_text(const lock::Labels& labels) {
  std::string text;
  for (const auto& [key, value] : labels)
    text.append(text.empty() ? "" : ",").append(key).append(value.empty() ? "" : "=").append(value);
  return text;
}

std::string LockOptions::title() const {
  if (is_for_members()) return (any == 1 ? "a member" : std::to_string(any) + " members") + of_pool(*this);
  return (any == 0 ? "" : any == 1 ? "any of " : "any " + std::to_string(any) + " of ") + names_of(*this);
}

std::string LockOptions::not_acquired() const {
  if (any == 0) return title() + " was not acquired";
  if (is_for_members())
    return any == 1 ? "no member" + of_pool(*this) + " was acquired" : title() + " were not acquired";
  const auto needed = any == 1 ? "" : " (" + std::to_string(any) + " are needed)";
  return "none of " + names_of(*this) + needed + " was acquired";
}

}  // namespace holder
