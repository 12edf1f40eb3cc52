// What the verbs for a lock, a hold or a record are given alike. All that reads throws UsageError.
#pragma once

#include <string>

#include "cli/lockctl/args/verb.hpp"
#include "core/api/command.hpp"

namespace lockctl {

void declare_name(Flags& flags, std::string& name);
// One name, and not a list of several.
std::string read_name(const std::string& name, const Global& global);
// A name as the servers take it, below the namespace.
void check_name(const std::string& name, const Global& global);

void declare_token(Flags& flags, std::string& token);
// `token` as given, else that of the hold which this process runs under: of `name`, or the innermost.
lock::Token read_token(const std::string& token, const std::string& name);

// `otherwise`: where -t was not given.
lock::Millis read_ttl(const std::string& ttl, const char* otherwise, lock::Millis at_most);
lock::Millis read_millis(const char* flag, const std::string& text, lock::Millis least, lock::Millis most);
// A text that others are to see.
void check_text(const char* flag, const std::string& text);

struct ConsistencyFlags {
  std::string consistency;
  bool stale = false;

  void declare(Flags& flags);
  lock::Consistency read() const;
};
// Behind the help of a verb that has them.
extern const char* const kConsistencyHelp;

}  // namespace lockctl
