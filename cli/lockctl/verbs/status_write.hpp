// lockctl status --set, --clear: writes a record.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockctl/args/global.hpp"
#include "core/api/types.hpp"

namespace lockctl {

struct SetStatus {
  std::string name;
  std::string state;
  std::optional<std::uint64_t> if_index;
  std::optional<std::int64_t> code;
  std::string value;
  std::optional<lock::Token> token;
  lock::Millis ttl{0};
};
struct ClearStatus {
  std::string name;
  std::optional<std::uint64_t> if_index;
};

// Both return the exit code.
int execute(const Global& global, const SetStatus& set);
int execute(const Global& global, const ClearStatus& clear);

}  // namespace lockctl
