// The lifetime of a certificate or an access key, given as --days N or as --lasts DURATION.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "cli/lockctl/args/flags.hpp"

namespace lockctl {

class LifetimeFlags {
 public:
  // `about` describes --days.
  void declare(Flags& flags, const char* about);
  // Returns nullopt if neither flag is given. Throws UsageError.
  std::optional<std::chrono::milliseconds> read() const;
  // The same, but requires a whole number of days.
  std::chrono::days read_days(int otherwise) const;

 private:
  std::optional<std::uint32_t> days_;
  std::string lasts_;
};

}  // namespace lockctl
