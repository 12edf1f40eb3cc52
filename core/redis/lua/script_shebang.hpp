// The optional first line of a script, such as `#!lua flags=no-writes`.
#pragma once

#include <cstddef>
#include <string_view>

#include "core/redis/protocol/resp.hpp"

namespace redis {

struct Shebang {
  std::size_t bytes = 0;  // without the line end, so that the code keeps its line numbers; 0 if there is none
  bool no_writes = false;
};

// Returns Redis's error if the line is invalid.
base::Variant<Shebang, Reply> parse_shebang(std::string_view source);

}  // namespace redis
