#include "cli/lockctl/renewer/script_mark.hpp"

#include <sys/resource.h>

namespace lockctl {

// A pid has at most 22 bits. The high bit keeps the limit as good as unlimited for a program that reads it.
ScriptMark mark_for(const cli::Process& script) {
  return ScriptMark{1} << 62 | script.started << 22 | static_cast<ScriptMark>(script.pid);
}

void set_mark(pid_t pid, ScriptMark mark) {
  rlimit limit{};
  if (::prlimit(pid, RLIMIT_LOCKS, nullptr, &limit) != 0) return;
  limit.rlim_cur = mark;
  ::prlimit(pid, RLIMIT_LOCKS, &limit, nullptr);
}

std::optional<ScriptMark> mark_of(pid_t pid) {
  rlimit limit{};
  if (::prlimit(pid, RLIMIT_LOCKS, nullptr, &limit) != 0) return std::nullopt;
  return limit.rlim_cur;
}

}  // namespace lockctl
