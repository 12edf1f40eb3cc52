// Lua 5.1, as EVAL runs it: without a way to the machine it runs on, and with bounds on what it takes.
#pragma once

#include <memory>
#include <string>

#include "net/redis/commands/commands.hpp"
#include "net/redis/lua/script_budget.hpp"

namespace net::redis {

// SHA-1 in hexadecimal digits: what EVALSHA calls a script by.
std::string digest_of_script(const std::string& source);

// What the scripts of one client have in common, such as what they were compiled to.
class ScriptEngine {
 public:
  explicit ScriptEngine(ScriptLimits limits = {});
  ~ScriptEngine();
  ScriptEngine(const ScriptEngine&) = delete;
  ScriptEngine& operator=(const ScriptEngine&) = delete;

  // Throws TransactionBuffer::Missing if the script needs a key that has not been read, and LimitExceeded if
  // lockd stops it. The caller then discards the changes in `buffer`. They stay after an error of the script
  // itself.
  Reply run(const std::string& source, const Arguments& keys, const Arguments& arguments,
            TransactionBuffer& buffer, const Timing& timing);
  // What is wrong with it; nothing: it could be run.
  std::optional<Reply> check(const std::string& source);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace net::redis
