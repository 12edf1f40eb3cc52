#include "cli/lockctl/args/global.hpp"

namespace lockctl {

Origin Global::origin_of(const std::string& key) const {
  const auto found = origins.find(key);
  return found == origins.end() ? Origin{Origin::Kind::flag, "--" + key} : found->second;
}

}  // namespace lockctl
