// The standard streams of a caller that can make several attempts. Each attempt reads the same input, and
// only the output of a result reaches standard output.
#pragma once

#include <sys/types.h>

#include "core/base/result.hpp"

namespace lockctl {

class RetryStreams {
 public:
  // Fails if the input cannot be read twice. With `keeps_output`, standard output becomes a temporary file.
  base::Status begin(bool keeps_output);
  // The following do nothing before begin().
  void start_attempt();
  // Moves the output of the attempt to standard error.
  void discard_attempt() const;
  // Restores standard output, and prints what is left.
  void finish();

 private:
  void copy_output(off_t from, bool is_result) const;

  off_t input_start_ = -1;  // negative if the input has no position
  off_t attempt_start_ = 0;
  int standard_output_ = -1;
  int output_ = -1;  // the temporary file
};

}  // namespace lockctl
