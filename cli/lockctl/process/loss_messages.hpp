// The messages that tell a user what has happened to a lock under running work.
#pragma once

#include <optional>
#include <string>

#include "core/holder/lease.hpp"

namespace lockctl {

struct LossContext {
  std::string lock;
  std::string work;  // "command" or "script"
  base::Duration ttl;
  std::optional<base::Duration> max_hold;  // nullopt if the user did not set it on this command line
  bool continues;                          // The work is not killed.
};

std::string loss_message(const LossContext& context, const holder::Notice& notice);

}  // namespace lockctl
