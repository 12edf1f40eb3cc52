#include "net/pki/period.hpp"

#include <fmt/chrono.h>

namespace pki {

Time wall_now() {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
}

std::string timestamp_of(Time time) {
  return fmt::format("{:%FT%T}Z", fmt::gmtime(time.time_since_epoch().count()));
}

std::string date_of(Time time) {
  return timestamp_of(time).substr(0, 10);
}

}  // namespace pki
