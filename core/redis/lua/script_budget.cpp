#include "core/redis/lua/script_budget.hpp"

#include <algorithm>
#include <cstdlib>
#include <lua5.1/lua.h>
#include <utility>

#include "core/redis/commands/transaction_buffer.hpp"

namespace redis {
namespace {

// Small, because one instruction can compare megabytes.
constexpr int kInstructionsPerHook = 16;

std::exception_ptr script_limit(const std::string& why) {
  return std::make_exception_ptr(
      LimitExceeded{error("Error running script: " + why + "; nothing was written")});
}

}  // namespace

lua_State* ScriptBudget::new_state() {
  lua_State* lua = lua_newstate(allocate, this);
  lua_sethook(lua, hook, LUA_MASKCALL | LUA_MASKCOUNT, kInstructionsPerHook);
  return lua;
}

ScriptBudget& ScriptBudget::of(lua_State* lua) {
  void* budget = nullptr;
  lua_getallocf(lua, &budget);
  return *static_cast<ScriptBudget*>(budget);
}

void ScriptBudget::begin_run(std::chrono::nanoseconds cpu_deadline) {
  const auto now = clock_.thread_time();
  is_running_ = true;
  instructions_left_ = limits_.instructions;
  cpu_deadline_ = std::min<std::chrono::nanoseconds>(cpu_deadline, now + limits_.time);
  cpu_allowed_ = cpu_deadline_ - now;
  next_cpu_reading_ = clock_.coarse_time() + cpu_allowed_;
}

std::exception_ptr ScriptBudget::end_run() {
  is_running_ = false;
  return std::exchange(stop_reason_, nullptr);
}

void ScriptBudget::check() {
  if (!may_continue()) std::rethrow_exception(stop_reason_);
}

void ScriptBudget::stop(const std::exception_ptr& reason) {
  record(reason);
  std::rethrow_exception(stop_reason_);
}

void ScriptBudget::record(const std::exception_ptr& reason) {
  if (!stop_reason_) stop_reason_ = reason;
}

bool ScriptBudget::may_continue() {
  if (stop_reason_) return false;
  if (!is_running_) return true;
  const auto now = clock_.coarse_time();
  if (now < next_cpu_reading_) return true;
  const auto left = cpu_deadline_ - clock_.thread_time();
  next_cpu_reading_ = now + left;
  if (left > left.zero()) return true;
  record(script_limit(cpu_allowed_ < limits_.time
                          ? "script took too long: the scripts of this command exceeded their CPU time limit"
                          : "script took too long: the limit is " + std::to_string(limits_.time.count()) +
                                " ms of CPU time"));
  return false;
}

void* ScriptBudget::allocate(void* budget, void* block, std::size_t old_size, std::size_t size) {
  auto& self = *static_cast<ScriptBudget*>(budget);
  if (size == 0) {
    std::free(block);
    self.bytes_used_ -= old_size;
    return nullptr;
  }
  // The time check reaches what no hook does: the compiler, and library functions that build a long string.
  if (size > old_size && !self.may_continue()) return nullptr;
  const auto total = self.bytes_used_ - old_size + size;
  void* moved = total <= self.limits_.bytes ? std::realloc(block, size) : nullptr;
  if (moved) {
    self.bytes_used_ = total;
  } else {
    self.record(
        script_limit("not enough memory: the limit is " + std::to_string(self.limits_.bytes) + " bytes"));
  }
  return moved;
}

void ScriptBudget::hook(lua_State* lua, lua_Debug* event) {
  auto& self = of(lua);
  if (event->event == LUA_HOOKCOUNT) self.instructions_left_ -= kInstructionsPerHook;
  if (self.is_running_ && self.instructions_left_ < 0) {
    stop_script(lua, "script took too long: the limit is " + std::to_string(self.limits_.instructions) +
                         " instructions");
  }
  self.check();
}

void stop_script(lua_State* lua, const std::string& why) {
  ScriptBudget::of(lua).stop(script_limit(why));
}

}  // namespace redis
