// The limits on JSON input. They are checked on the text, before a parser allocates or recurses, so they also
// bound whatever later copies, prints, compares or destroys the value.
#pragma once

#include <cstddef>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

namespace bounded_json {

// Arrays and objects within each other.
inline constexpr std::size_t kDepthMax = 256;

// Values of one text, at any depth and containers included: in a request, in a file that raftsim reads, and
// in a text that this program wrote itself.
inline constexpr std::size_t kRequestValuesMax = 100'000;
inline constexpr std::size_t kFileValuesMax = 10'000'000;
inline constexpr std::size_t kOwnValuesMax = std::numeric_limits<std::size_t>::max();

struct LimitExceeded {
  std::size_t offset = 0;  // of the first byte past the limit
  std::string message;     // names the limit
};

// Returns nullopt if `text` is within the limits. Does not check the syntax. Takes linear time and no memory.
std::optional<LimitExceeded> check_limits(std::string_view text, std::size_t values_max);

}  // namespace bounded_json
