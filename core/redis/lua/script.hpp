// Lua 5.1 for EVAL. A script has no access to the machine, and its resources are limited.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/redis/commands/commands.hpp"
#include "core/redis/lua/script_budget.hpp"

namespace redis {

// Returns the hexadecimal SHA-1 by which EVALSHA names a script.
std::string digest_of_script(const std::string& source);

struct ScriptOptions {
  bool is_read_only = false;  // EVAL_RO and EVALSHA_RO
  std::string digest = {};    // of the source, or empty if the caller does not know it
  // Called before the script runs, unless it is invalid.
  std::function<void()> on_compiled = [] {};
  // Returns the reply of PUBLISH.
  std::function<std::int64_t(const std::string& channel)> count_subscribers = [](const std::string&) {
    return 0;
  };
};

// The Lua state of one client, which caches its compiled scripts.
class ScriptEngine {
 public:
  explicit ScriptEngine(CpuClock& clock, ScriptLimits limits = {});
  ~ScriptEngine();
  ScriptEngine(const ScriptEngine&) = delete;
  ScriptEngine& operator=(const ScriptEngine&) = delete;

  // Throws TransactionBuffer::Missing if the script needs a key that has not been read, and LimitExceeded if
  // lockd stops it. The caller then discards the changes in `buffer`. They stay after an error of the script
  // itself.
  Reply run(const std::string& source, const Arguments& keys, const Arguments& arguments,
            TransactionBuffer& buffer, const Timing& timing, const ScriptOptions& options = {});
  // Returns the compile error, or nullopt if the script compiles.
  std::optional<Reply> check(const std::string& source);

  // These two require that no script is running. The next script creates a new state if there is none.
  std::size_t memory() const;
  void release_memory();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace redis
