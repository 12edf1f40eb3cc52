// How many requests a group gets, and for which names.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/api/command.hpp"
#include "core/base/time.hpp"

namespace host {

class Load {
 public:
  struct Measure {
    std::uint64_t rate = 0;  // requests a second
    std::string cut;         // as wire::GroupReport has it
  };

  explicit Load(base::Instant now) : since_(now) {}

  void count(const lock::Request& request);
  // Since the measure before; that one again where it is too recent to tell.
  const Measure& measure(base::Instant now);

 private:
  std::string find_cut();

  base::Instant since_;
  std::uint64_t requests_ = 0;
  // Every stride_-th request's, since since_.
  std::vector<std::string> sample_;
  std::uint64_t stride_ = 1;
  Measure last_;
};

}  // namespace host
