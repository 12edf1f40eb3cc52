// What one Lua state may consume, and how a script is stopped so that it cannot catch the stop.
//
// A stop is recorded here, outside Lua. `pcall` may swallow the exception that unwinds the script, but the
// next function call or allocation, and at the latest the next few instructions, fail again. The exception is
// not a Lua error, so no `xpcall` handler runs.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <string>

#include "core/redis/lua/cpu_clock.hpp"

struct lua_State;
struct lua_Debug;

namespace redis {

struct ScriptLimits {
  std::size_t bytes = 16u << 20;
  std::int64_t instructions = 5'000'000;
  // Processor time. The server's other Redis clients wait while a script runs.
  std::chrono::milliseconds time{200};
};

class ScriptBudget {
 public:
  ScriptBudget(CpuClock& clock, ScriptLimits limits) : clock_(clock), limits_(limits) {}
  ScriptBudget(const ScriptBudget&) = delete;
  ScriptBudget& operator=(const ScriptBudget&) = delete;

  // Returns a state that is charged to this budget. The caller closes it before it destroys the budget.
  lua_State* new_state();
  static ScriptBudget& of(lua_State* lua);
  std::size_t bytes_used() const { return bytes_used_; }

  // Starts a run, which ends at the thread time `cpu_deadline` even if its own time is not used up.
  void begin_run(std::chrono::nanoseconds cpu_deadline);
  // Returns the first reason for which the run was stopped, or null.
  std::exception_ptr end_run();

  // Unwinds the script if it is stopped or out of time. A C function calls this in each loop that can be
  // slow.
  void check();
  // Returns false where check() would throw.
  bool may_continue();
  [[noreturn]] void stop(const std::exception_ptr& reason);

 private:
  static void* allocate(void* budget, void* block, std::size_t old_size, std::size_t size);
  static void hook(lua_State* lua, lua_Debug* event);

  void record(const std::exception_ptr& reason);

  CpuClock& clock_;
  ScriptLimits limits_;
  std::size_t bytes_used_ = 0;
  bool is_running_ = false;
  std::int64_t instructions_left_ = 0;
  std::chrono::nanoseconds cpu_deadline_{};
  std::chrono::nanoseconds cpu_allowed_{};
  // Reading the processor time is a system call. The deadline cannot pass before this monotonic time.
  std::chrono::nanoseconds next_cpu_reading_{};
  std::exception_ptr stop_reason_;
};

// Stops the running script with LimitExceeded. `why` names the limit.
[[noreturn]] void stop_script(lua_State* lua, const std::string& why);

}  // namespace redis
