// The caller's rights on keys, for the subcommands that handle many.
#pragma once

#include <optional>
#include <vector>

#include "core/api/cluster.hpp"

namespace lockctl {

class KeyAccess {
 public:
  explicit KeyAccess(const lock::PolicyView& view);

  // Returns the parts of the range that the caller may see, in order. A single rule covers each of them.
  std::vector<lock::KeyRange> visible_parts(const lock::KeyRange& keys) const;
  std::optional<lock::Refused> refuse_write(const std::string& key) const;

 private:
  std::string account_;
  lock::Policy policy_;
};

}  // namespace lockctl
