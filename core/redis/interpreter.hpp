// Runs what MULTI may queue on a transaction buffer: data commands, scripts and PUBLISH. It does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/redis/lua/script.hpp"
#include "core/redis/lua/script_cache.hpp"
#include "core/redis/subscribers.hpp"

namespace redis {

class Interpreter {
 public:
  Interpreter(ScriptCache& scripts, const Subscribers& subscribers, CpuClock& clock, ScriptLimits limits = {})
      : scripts_(scripts), subscribers_(subscribers), engine_(clock, limits) {}

  // The scripts that this client loads belong to its account. An administrator may flush those of all.
  void set_account(const std::string& account, bool is_administrator) {
    account_ = account;
    is_administrator_ = is_administrator;
  }

  // Sets what the other servers have reported for the current command, and loads their scripts.
  void set_others(lock::RedisPortState others);
  const lock::RedisPortState& others() const { return others_; }

  // Returns the memory of the Lua state and of others().
  std::size_t memory() const { return engine_.memory() + others_bytes_; }
  void release_lua_state() { engine_.release_memory(); }
  // Returns true if the command seems to keep or end a lock.
  bool is_renewal_or_release(const Arguments& args) const;

  // Command names are in upper case.
  static std::vector<std::string> command_names();
  static bool knows(const std::string& name);
  // Returns the error if a known command has the wrong number of arguments. As in Redis, every other error
  // appears when the command runs, so MULTI queues it.
  static std::optional<Reply> check(const Arguments& args);

  // These two require a command that check() has accepted.
  static std::vector<std::string> keys_needed(const Arguments& args);
  Reply run(TransactionBuffer& buffer, const Arguments& args, const Timing& timing);

  // Handles SCRIPT.
  Reply script(const Arguments& args);

 private:
  Reply run_script(TransactionBuffer& buffer, const Arguments& args, const Timing& timing);

  ScriptCache& scripts_;
  const Subscribers& subscribers_;
  ScriptEngine engine_;
  std::string account_;
  bool is_administrator_ = true;
  lock::RedisPortState others_;
  std::size_t others_bytes_ = 0;
};

}  // namespace redis
