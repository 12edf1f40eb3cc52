// Reads the file in which each lockctl of the user's program reports its calls
// (cli/lockctl/output/call_log.hpp).
#pragma once

#include <cstdint>
#include <fstream>
#include <string>
#include <sys/types.h>
#include <vector>

#include "sim/client/work_spans.hpp"

namespace real {

struct CallEvent {
  enum class Kind : std::uint8_t { call, exit, request, work, work_end, downgrade, release };
  Kind kind = Kind::call;
  std::uint32_t client = 0;  // 0 if it is no copy
  pid_t pid = 0;             // of lockctl
  sim::Time at{0};
  std::string text = {};              // of a call
  int code = 0;                       // of an exit
  sim::WorkSpan work = {};            // without its place and times
  std::vector<pid_t> processes = {};  // that do the work, or that release
};

class CallLog {
 public:
  // Creates the file.
  explicit CallLog(std::string path);

  const std::string& path() const { return path_; }
  // Returns the events since the last call, in their order. The run has begun at `origin`.
  std::vector<CallEvent> read(base::Instant origin);

 private:
  std::string path_;
  std::fstream file_;
  std::string unread_;
};

}  // namespace real
